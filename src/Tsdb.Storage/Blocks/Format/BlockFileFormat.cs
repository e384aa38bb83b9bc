using Tsdb.Model.Files;


namespace Tsdb.Storage.Blocks.Format;

/// <summary>
/// The frame that <c>chunks.dat</c> and <c>index.dat</c> share: header, aligned sections, footer. Part of the file formats
/// (docs/formats/blocks.md#block).
/// </summary>
/// <remarks>
/// <code>
///  header, 64 bytes           magic u64 | version u32 | zero u32 | block id 16 bytes | zeros | CRC-32C of the bytes before, u32
///  section, 64-byte aligned   type u16 | version u16 | length u32 | CRC-32C of the payload u32 | zero u32 | payload
///  footer, 64-byte aligned    per section: type u16 | version u16 | CRC-32C u32 | payload offset u64 | payload length u64
///                             then: section count u32 | CRC-32C of the footer without this field u32 | file length u64 | magic u64
/// </code>
/// The section of <c>chunks.dat</c> may exceed 4 GiB: its header holds 0 as length and checksum, its frames have their own.
/// </remarks>
internal static class BlockFileFormat
{
    /// <summary>The first and last eight bytes of <c>chunks.dat</c>: "TSDBCHNK".</summary>
    public const ulong ChunksMagic = 0x4B4E4843_42445354;

    /// <summary>The first and last eight bytes of <c>index.dat</c>: "TSDBINDX".</summary>
    public const ulong IndexMagic = 0x58444E49_42445354;

    /// <summary>The version of the frame that is written, and the highest that is read.</summary>
    public const uint Version = 1;

    /// <summary>The layout version of all sections, except as specified by <see cref="VersionOf"/>.</summary>
    public const ushort SectionVersion = 1;

    /// <summary>The alignment of sections and the footer.</summary>
    public const int Alignment = 64;

    /// <summary>Bytes of the header.</summary>
    public const int HeaderBytes = 64;

    /// <summary>The offset of the block id in the header.</summary>
    public const int HeaderIdOffset = 16;

    /// <summary>The offset of the header's checksum.</summary>
    public const int HeaderChecksumOffset = 60;

    /// <summary>Bytes before a section's payload.</summary>
    public const int SectionHeaderBytes = 16;

    /// <summary>Bytes of one section in the footer.</summary>
    public const int FooterEntryBytes = 24;

    /// <summary>Bytes after the sections' entries in the footer.</summary>
    public const int FooterTailBytes = 24;

    /// <summary>A higher section count is treated as corruption.</summary>
    public const int MaxSections = 64;

    /// <summary>Returns true if all samples of a block and their labels can be read without the section.</summary>
    public static bool IsDispensable(SectionType type) => type is SectionType.Postings or SectionType.VirtualShards or >= SectionType.FirstOptional;

    /// <summary>Returns a section's layout version for a block format version. For the current format, this is the highest supported version.</summary>
    public static ushort VersionOf(SectionType type, int formatVersion) =>
        type == SectionType.TimestampColumns && formatVersion >= 2 ? (ushort)2 : SectionVersion;

    /// <summary>The checksum of a footer, which covers all of its bytes except the checksum field.</summary>
    public static uint FooterChecksum(ReadOnlySpan<byte> footer)
    {
        int at = footer.Length - FooterTailBytes + sizeof(uint);
        return Castagnoli.Append(Castagnoli.Compute(footer[..at]), footer[(at + sizeof(uint))..]);
    }
}
