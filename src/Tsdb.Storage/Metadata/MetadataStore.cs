using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Metadata;

/// <summary>Metric metadata of all tenants, under the names as stored, in memory and in the data folder. Safe for concurrent use.</summary>
internal sealed class MetadataStore : IMetadataStore, IDisposable
{
    /// <summary>Most memory the entries take: some 100,000 families. Senders can invent names without end, so there must be one.</summary>
    private const long MaxBytes = 32L << 20;

    private readonly Lock _gate = new(); // guards the table
    private readonly MetadataTable _table = new(MaxBytes);
    private readonly MetadataLog _log;
    private readonly UnsavedChanges<MetadataEntry> _changes;
    private bool _hasForgotten; // the file has entries that are gone

    private MetadataStore(IFileSystem files, string folder)
    {
        _log = MetadataLog.Open(files, folder, _table);
        _changes = new UnsavedChanges<MetadataEntry>(_gate, Write, "metric metadata");
    }

    /// <summary>Bytes of the file that could not be read: the families in them are known again once a sender tells of them.</summary>
    public long DamagedBytes => _log.DamagedBytes;

    /// <summary>Grows with each change.</summary>
    public long Version => _changes.Version;

    /// <summary>Opens the metadata of a data folder whose lock the caller holds.</summary>
    /// <exception cref="DataFolderException">The file is of a newer version.</exception>
    public static MetadataStore Open(IFileSystem files, string folder) => new(files, folder);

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

    /// <summary>That of one tenant, under the names as it wrote them.</summary>
    public IReadOnlyList<MetricMetadata> List(TenantLabels tenant) => [.. Snapshot(tenant.Tenant).Select(entry => Describe(entry, tenant.Prefix.Length))];

    /// <summary>Forgets all of a tenant's; it is gone for good when this returns.</summary>
    /// <exception cref="UnavailableException">The disk refuses.</exception>
    public void Forget(TenantId tenant)
    {
        lock (_gate)
        {
            if (_table.Remove(tenant))
            {
                _hasForgotten = true;
                _changes.Touch();
            }
        }

        _changes.Save();
    }

    /// <summary>Closes the file. No call may be under way.</summary>
    public void Dispose() => _log.Dispose();

    private static string Text(ReadOnlySpan<byte> utf8) => System.Text.Encoding.UTF8.GetString(utf8);

    private static MetricMetadata Describe(MetadataEntry entry, int prefixBytes) =>
        new(Text(entry.Family.AsSpan(prefixBytes)), entry.Type, Text(entry.Help), Text(entry.Unit));

    private void Write(IReadOnlyList<MetadataEntry> changed)
    {
        if (Interlocked.Exchange(ref _hasForgotten, false))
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
