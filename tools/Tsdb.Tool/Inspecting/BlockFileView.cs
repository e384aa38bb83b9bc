using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Tool.Inspecting;

/// <summary>Shows one data file of a block: its sections, and which of its checksums match.</summary>
/// <param name="files">The disk; only read.</param>
/// <param name="report">The output.</param>
internal sealed class BlockFileView(IFileSystem files, InspectionReport report)
{
    private const string IntactText = "intact";
    private const string CorruptText = "corrupt";

    /// <summary>Shows a file and checks all of it.</summary>
    /// <param name="path">The file.</param>
    /// <param name="magic">What it must begin and end with.</param>
    /// <param name="id">The block it must belong to.</param>
    /// <param name="expected">Its digest in meta.json.</param>
    /// <returns>False if the header, the footer or a checksummed section is corrupt, which makes the file unreadable.</returns>
    public bool Show(string path, ulong magic, BlockId id, FileDigest expected)
    {
        bool isReadable = false;
        report.TryCheck(() =>
        {
            using var file = MappedFrame.Open(files, path);
            isReadable = Show(file.Frame, magic, id, expected);
        });
        return isReadable;
    }

    private bool Show(BlockFrame frame, ulong magic, BlockId id, FileDigest expected)
    {
        report.Heading($"{frame.Path}, {FieldText.Count(frame.LengthBytes, "byte", "bytes")}");
        bool lengthMatches = report.TryCheck(() => CheckLength(frame, expected));
        bool isHeaderIntact = report.TryCheck(() => frame.CheckHeader(magic, id));
        SectionEntry[] sections = [];
        bool isFooterIntact = report.TryCheck(() => sections = frame.ReadFooter(magic));
        using (PagedTable table = report.CreateTable("part", "type", "version", "offset", "length", "CRC-32C", "state"))
        {
            AddPart(table, isHeaderIntact, "header", "", "", "0", FieldText.Number(BlockFileFormat.HeaderBytes), "");
            bool areSectionsIntact = AddSections(table, frame, sections);
            AddFooter(table, isFooterIntact, frame, sections.Length);
            bool digestMatches = !lengthMatches || report.TryCheck(() => CheckDigest(frame, expected));
            AddPart(table, lengthMatches && digestMatches, "Merkle root", "", "", "0", FieldText.Number(frame.LengthBytes), "");
            return lengthMatches && isHeaderIntact && isFooterIntact && areSectionsIntact;
        }
    }

    private static void CheckLength(BlockFrame frame, FileDigest expected)
    {
        if (frame.LengthBytes != expected.LengthBytes)
        {
            throw new CorruptionException(
                frame.Path,
                Math.Min(frame.LengthBytes, expected.LengthBytes),
                $"it has {frame.LengthBytes} bytes, but {BlockNames.Meta} has {expected.LengthBytes}");
        }
    }

    private static void CheckDigest(BlockFrame frame, FileDigest expected)
    {
        FileDigest found = frame.Digest();
        if (found != expected)
        {
            throw new CorruptionException(frame.Path, 0, $"its Merkle root is {found.MerkleRoot}, but {BlockNames.Meta} has {expected.MerkleRoot}");
        }
    }

    private bool AddSections(PagedTable table, BlockFrame frame, SectionEntry[] sections)
    {
        bool areIntact = true;
        foreach (SectionEntry section in sections)
        {
            bool isIntact = report.TryCheck(() => frame.CheckSection(section));
            areIntact &= isIntact;
            bool isChunks = section.Type == SectionType.Chunks;
            AddPart(
                table,
                isIntact,
                isChunks ? "section, each chunk with its own CRC-32C" : "section",
                $"{(ushort)section.Type} {section.Type}",
                FieldText.Number(section.Version),
                FieldText.Number(section.OffsetBytes),
                FieldText.Number(section.LengthBytes),
                isChunks ? FieldText.None : FieldText.Checksum(section.Checksum));
        }

        return areIntact;
    }

    private static void AddFooter(PagedTable table, bool isIntact, BlockFrame frame, int sectionCount)
    {
        long lengthBytes = (sectionCount * BlockFileFormat.FooterEntryBytes) + BlockFileFormat.FooterTailBytes;
        AddPart(table, isIntact, "footer", "", "", FieldText.Number(frame.LengthBytes - lengthBytes), FieldText.Number(lengthBytes), "");
    }

    private static void AddPart(PagedTable table, bool isIntact, params string[] cells)
    {
        if (isIntact)
        {
            table.Add([.. cells, IntactText]);
        }
        else
        {
            table.AddCorrupt([.. cells, CorruptText]);
        }
    }
}
