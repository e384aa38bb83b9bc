using System.Text.Unicode;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Records;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Metadata;

/// <summary>The metric metadata of all tenants, by stored name, within a size limit. Thread-safe.</summary>
internal sealed class MetadataStore(StateLog state)
{
    /// <summary>Families with longer names are dropped.</summary>
    public const int MaxFamilyBytes = 16 << 10;

    /// <summary>Longer help texts and units are truncated.</summary>
    public const int MaxTextBytes = 4 << 10;

    private const long MaxDefaultBytes = 32L << 20; // about 100,000 families; clients can send any number of names
    private const long MaxTenantBytes = 4L << 20; // less, because there may be many

    private readonly StateTable _table = state.TableOf(StateKind.Metadata);
    private readonly PayloadBuilder _value = new(); // guarded by the state's lock

    /// <summary>Grows with each change.</summary>
    public long Version => _table.Version;

    /// <inheritdoc cref="IMetadataStore.Set"/>
    public void Set(ReadOnlySpan<byte> family, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit)
    {
        help = Truncate(help);
        unit = Truncate(unit);
        TenantId tenant = SeriesNamespace.OwnerOfName(family);
        lock (state.Gate)
        {
            _value.Clear();
            MetadataFile.Write(family[..Math.Min(family.Length, MaxFamilyBytes)], type, help, unit, _value);
            StateRecord? known = _table.Find(tenant, family);
            if (_value.Payload.SequenceEqual(known?.Value) || family.Length is 0 or > MaxFamilyBytes
                || !Utf8.IsValid(family) || !Utf8.IsValid(help) || !Utf8.IsValid(unit))
            {
                return;
            }

            StateRecord record = MetadataFile.RecordOf(family, _value.Payload);
            if (_table.SizeOf(tenant) + StateTable.SizeOf(record) - StateTable.SizeOf(known) <= (tenant == TenantId.Default ? MaxDefaultBytes : MaxTenantBytes))
            {
                state.Write(record);
            }
        }
    }

    /// <inheritdoc cref="IMetadataStore.SaveAsync"/>
    public ValueTask SaveAsync(CancellationToken cancellationToken) => state.SaveAsync(StateKind.Metadata, cancellationToken);

    /// <summary>Lists the metadata of one tenant, without the tenant prefix in the names.</summary>
    public IReadOnlyList<MetricMetadata> List(SeriesNamespace tenant)
    {
        StateRecord[] records = state.Read(StateKind.Metadata, table => table.Of(tenant.Tenant).ToArray());
        Array.Sort(records, (left, right) => left.Key.AsSpan().SequenceCompareTo(right.Key));
        return [.. records.Select(MetadataFile.Read).Select(metadata => metadata with { Family = tenant.AsWritten(metadata.Family) })];
    }

    private static ReadOnlySpan<byte> Truncate(ReadOnlySpan<byte> text)
    {
        int length = Math.Min(text.Length, MaxTextBytes);
        while (length > 0 && length < text.Length && (text[length] & 0xC0) == 0x80)
        {
            length--; // back up to a character boundary
        }

        return text[..length];
    }
}
