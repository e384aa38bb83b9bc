using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Metadata;

/// <summary>The persistent metric metadata of all tenants, by stored name. Thread-safe.</summary>
internal sealed class MetadataStore : IMetadataStore, IDisposable
{
    /// <summary>The memory limit, about 100,000 families. Needed because clients can send any number of names.</summary>
    private const long MaxBytes = 32L << 20;

    private readonly Lock _gate = new(); // guards the table
    private readonly MetadataTable _table = new(MaxBytes);
    private readonly MetadataLog _log;
    private readonly UnsavedChanges<MetadataEntry> _changes;
    private bool _hasRemoved; // the file still contains removed entries

    private MetadataStore(IFileSystem files, string directory)
    {
        _log = MetadataLog.Open(files, directory, _table);
        _changes = new UnsavedChanges<MetadataEntry>(_gate, Write, "metric metadata");
    }

    /// <summary>The number of unreadable bytes in the file. The lost families return when a client sends them again.</summary>
    public long CorruptBytes => _log.CorruptBytes;

    /// <summary>Grows with each change.</summary>
    public long Version => _changes.Version;

    /// <summary>Opens the store. The caller must hold the data directory lock.</summary>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public static MetadataStore Open(IFileSystem files, string directory) => new(files, directory);

    /// <inheritdoc/>
    public void Set(ReadOnlySpan<byte> family, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit)
    {
        lock (_gate)
        {
            if (_table.TrySet(family, type, help, unit, out MetadataEntry? entry))
            {
                _changes.Add(entry);
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask SaveAsync(CancellationToken cancellationToken) => _changes.SaveAsync(cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<MetricMetadata> List() => [.. Snapshot(tenant: null).Select(entry => Describe(entry, prefixBytes: 0))];

    /// <summary>Lists the metadata of one tenant, without the tenant prefix in the names.</summary>
    public IReadOnlyList<MetricMetadata> List(SeriesNamespace tenant) => [.. Snapshot(tenant.Tenant).Select(entry => Describe(entry, tenant.Prefix.Length))];

    /// <summary>Durably removes all metadata of a tenant.</summary>
    /// <exception cref="UnavailableException">The disk write failed.</exception>
    public void Remove(TenantId tenant)
    {
        lock (_gate)
        {
            if (_table.Remove(tenant))
            {
                _hasRemoved = true;
                _changes.Touch();
            }
        }

        _changes.Save();
    }

    /// <summary>Closes the file. No call may be in flight.</summary>
    public void Dispose() => _log.Dispose();

    private static string Text(ReadOnlySpan<byte> utf8) => System.Text.Encoding.UTF8.GetString(utf8);

    private static MetricMetadata Describe(MetadataEntry entry, int prefixBytes) =>
        new(Text(entry.Family.AsSpan(prefixBytes)), entry.Type, Text(entry.Help), Text(entry.Unit));

    private void Write(IReadOnlyList<MetadataEntry> changed)
    {
        if (Interlocked.Exchange(ref _hasRemoved, false))
        {
            _log.Rewrite(Snapshot(tenant: null));
        }
        else
        {
            _log.Write(changed, () => Snapshot(tenant: null));
        }
    }

    private MetadataEntry[] Snapshot(TenantId? tenant)
    {
        MetadataEntry[] entries;
        lock (_gate)
        {
            entries = [.. tenant is { } one ? _table.EntriesOf(one) : _table.Entries];
        }

        Array.Sort(entries, (left, right) => left.Family.AsSpan().SequenceCompareTo(right.Family));
        return entries;
    }
}
