using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Blocks.Lookup;

/// <summary>A posting list as stored in a block: ascending row numbers (see <see cref="Writing.Lookup.PostingsBuilder"/>).</summary>
/// <remarks>
/// <code>
///  reference u32: bit 31 set: the list is the one row in bits 0..30; else the offset of the list in the postings section
///  list:          varint 2 * count + 1, varint first: the rows first, first + 1, …
///                 varint 2 * count,     varint first, then count - 1 varints: gap to the previous row, minus 1
/// </code>
/// Series are sorted by labels, so the list of a metric name is one run. Authoritative: docs/formats.md#postings.
/// </remarks>
internal static class PostingList
{
    /// <summary>Marks a reference that stores its list's single row inline.</summary>
    public const uint InlineBit = 1u << 31;

    /// <summary>Returns the number of rows in a list.</summary>
    public static int CountOf(Section postings, uint reference) =>
        (reference & InlineBit) != 0 ? 1 : postings.CursorAt(reference).ReadCount(int.MaxValue) >> 1;

    /// <summary>Adds the rows of a list to a buffer; each is checked to be below <paramref name="rowCount"/>.</summary>
    public static void Read(Section postings, uint reference, int rowCount, PostingBuffer into)
    {
        if ((reference & InlineBit) != 0)
        {
            uint row = reference & ~InlineBit;
            postings.Require(row < (uint)rowCount, 0, "an inline posting references a nonexistent series");
            into.Add(row);
            return;
        }

        SectionCursor cursor = postings.CursorAt(reference);
        int header = cursor.ReadCount(int.MaxValue);
        int count = header >> 1;
        int first = cursor.ReadCount(rowCount - 1);
        bool isRun = (header & 1) != 0;
        cursor.Require(count >= 1 && count <= rowCount - first && (isRun || count - 1 <= cursor.Remaining), "a posting list has an invalid length");
        Span<uint> rows = into.GetSpan(count);
        if (isRun)
        {
            FillRun((uint)first, rows);
        }
        else
        {
            ReadGaps(ref cursor, (uint)first, rowCount, rows);
        }
    }

    private static void FillRun(uint first, Span<uint> rows)
    {
        for (int i = 0; i < rows.Length; i++)
        {
            rows[i] = first + (uint)i;
        }
    }

    private static void ReadGaps(ref SectionCursor cursor, uint first, int rowCount, Span<uint> rows)
    {
        uint row = first;
        rows[0] = row;
        for (int i = 1; i < rows.Length; i++)
        {
            row += (uint)cursor.ReadCount(rowCount - 2 - (int)row) + 1;
            rows[i] = row;
        }
    }
}
