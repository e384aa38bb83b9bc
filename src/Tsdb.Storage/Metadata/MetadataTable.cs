using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using System.Text.Unicode;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Metadata;

/// <summary>The in-memory metadata: one entry per family, up to a size limit. Not thread-safe: <see cref="MetadataStore"/> guards it.</summary>
/// <param name="maxBytes">The memory limit of the default tenant; families beyond it are dropped.</param>
internal sealed class MetadataTable(long maxBytes)
{
    /// <summary>Families with longer names are dropped.</summary>
    public const int MaxFamilyBytes = 16 << 10;

    /// <summary>Longer help texts and units are truncated.</summary>
    public const int MaxTextBytes = 4 << 10;

    /// <summary>Other tenants get 1/8 of the limit each, because there may be many.</summary>
    private const int TenantDivisor = 8;

    private readonly Dictionary<TenantId, Part> _parts = [];

    /// <summary>All entries, in no order.</summary>
    public IEnumerable<MetadataEntry> Entries => _parts.Values.SelectMany(part => part.Entries.Values);

    public IEnumerable<MetadataEntry> EntriesOf(TenantId tenant) => _parts.TryGetValue(tenant, out Part? part) ? part.Entries.Values : [];

    /// <summary>Removes the entries of a tenant. Returns false if it had none.</summary>
    public bool Remove(TenantId tenant) => _parts.Remove(tenant);

    /// <summary>Sets a family's metadata. Returns false if it is unchanged, invalid, or over the memory limit.</summary>
    /// <param name="family">The family's name.</param>
    /// <param name="type">The metric type.</param>
    /// <param name="help">The help text.</param>
    /// <param name="unit">The unit of its values.</param>
    /// <param name="entry">The new entry.</param>
    public bool TrySet(
        ReadOnlySpan<byte> family, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit, [NotNullWhen(true)] out MetadataEntry? entry)
    {
        entry = null;
        help = Truncate(help);
        unit = Truncate(unit);
        TenantId tenant = SeriesNamespace.OwnerOfName(family);
        Part part = CollectionsMarshal.GetValueRefOrAddDefault(_parts, tenant, out _) ??= new Part();
        part.Entries.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(family, out MetadataEntry? known);
        if (known?.Matches(type, help, unit) == true || family.IsEmpty || family.Length > MaxFamilyBytes
            || !Utf8.IsValid(family) || !Utf8.IsValid(help) || !Utf8.IsValid(unit))
        {
            return false;
        }

        entry = new MetadataEntry(known?.Family ?? family.ToArray(), type, help.ToArray(), unit.ToArray());
        long sizeBytes = part.SizeBytes + entry.SizeBytes - (known?.SizeBytes ?? 0);
        if (sizeBytes > (tenant == TenantId.Default ? maxBytes : maxBytes / TenantDivisor))
        {
            entry = null;
            return false;
        }

        part.SizeBytes = sizeBytes;
        part.Entries[entry.Family] = entry;
        return true;
    }

    private static ReadOnlySpan<byte> Truncate(ReadOnlySpan<byte> text)
    {
        if (text.Length <= MaxTextBytes)
        {
            return text;
        }

        int length = MaxTextBytes;
        while (length > 0 && (text[length] & 0xC0) == 0x80)
        {
            length--; // back up to a character boundary
        }

        return text[..length];
    }

    private sealed class Part
    {
        public Dictionary<byte[], MetadataEntry> Entries { get; } = new(BytesComparer.Instance);

        public long SizeBytes { get; set; }
    }
}
