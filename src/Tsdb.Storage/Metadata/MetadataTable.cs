using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using System.Text.Unicode;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Metadata;

/// <summary>The metadata in memory: one entry a family, up to a number of bytes. Not thread-safe: <see cref="MetadataStore"/> guards it.</summary>
/// <param name="maxBytes">Most memory the default tenant's entries take; families beyond it are left out.</param>
internal sealed class MetadataTable(long maxBytes)
{
    /// <summary>A longer name is not kept.</summary>
    public const int MaxFamilyBytes = 16 << 10;

    /// <summary>A longer help text or unit is cut.</summary>
    public const int MaxTextBytes = 4 << 10;

    /// <summary>Any other tenant gets this part of that memory, as there may be many.</summary>
    private const int TenantDivisor = 8;

    private readonly Dictionary<TenantId, Part> _parts = [];

    /// <summary>All entries, in no order.</summary>
    public IEnumerable<MetadataEntry> Entries => _parts.Values.SelectMany(part => part.Entries.Values);

    /// <summary>Those of one tenant.</summary>
    public IEnumerable<MetadataEntry> EntriesOf(TenantId tenant) => _parts.TryGetValue(tenant, out Part? part) ? part.Entries.Values : [];

    /// <summary>Forgets the entries of a tenant; false when it had none.</summary>
    public bool Remove(TenantId tenant) => _parts.Remove(tenant);

    /// <summary>Sets a family's metadata. False when nothing changed: it said so before, is not valid, or there is no room.</summary>
    /// <param name="family">The family's name.</param>
    /// <param name="type">What kind of metric it is.</param>
    /// <param name="help">What it means.</param>
    /// <param name="unit">The unit of its values.</param>
    /// <param name="entry">The new entry.</param>
    public bool TrySet(
        ReadOnlySpan<byte> family, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit, [NotNullWhen(true)] out MetadataEntry? entry)
    {
        entry = null;
        help = Cut(help);
        unit = Cut(unit);
        TenantId tenant = TenantLabels.OwnerOfName(family);
        Part part = CollectionsMarshal.GetValueRefOrAddDefault(_parts, tenant, out _) ??= new Part();
        part.Entries.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(family, out MetadataEntry? known);
        if (known?.Says(type, help, unit) == true || family.IsEmpty || family.Length > MaxFamilyBytes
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

    private static ReadOnlySpan<byte> Cut(ReadOnlySpan<byte> text)
    {
        if (text.Length <= MaxTextBytes)
        {
            return text;
        }

        int length = MaxTextBytes;
        while (length > 0 && (text[length] & 0xC0) == 0x80)
        {
            length--; // not within a character
        }

        return text[..length];
    }

    private sealed class Part
    {
        public Dictionary<byte[], MetadataEntry> Entries { get; } = new(BytesComparer.Instance);

        public long SizeBytes { get; set; }
    }
}
