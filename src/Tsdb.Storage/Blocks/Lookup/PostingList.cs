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
/// Series are sorted by labels, so the list of a metric name is one run. Authoritative: docs/formats/blocks.md#postings.
/// </remarks>
internal static class PostingList
{
    /// <summary>Marks a reference that stores its list's single row inline.</summary>
    public const uint InlineBit = 1u << 31;

    /// <summary>The cost of starting a piece, in units of one decoded gap.</summary>
    private const int PieceCost = 32;

    /// <summary>Returns the number of rows in a list.</summary>
    public static int CountOf(Section postings, uint reference) =>
        (reference & InlineBit) != 0 ? 1 : postings.CursorAt(reference).ReadCount(int.MaxValue) >> 1;

    /// <summary>Adds the rows of a list to a buffer; each is checked to be below <paramref name="rowCount"/>.</summary>
    public static void Read(Section postings, uint reference, int rowCount, PostingBuffer into)
    {
        PostingWalk walk = Walk(postings, reference, rowCount);
        Read(postings, ref walk, rowCount, from: 0, into.GetSpan(walk.Left));
    }

    /// <summary>Starts reading a list piece by piece.</summary>
    public static PostingWalk Walk(Section postings, uint reference, int rowCount)
    {
        if ((reference & InlineBit) != 0)
        {
            uint row = reference & ~InlineBit;
            postings.Require(row < (uint)rowCount, 0, "an inline posting references a nonexistent series");
            return new PostingWalk { Left = 1, Next = row, RunLength = 1 };
        }

        SectionCursor cursor = postings.CursorAt(reference);
        int header = cursor.ReadCount(int.MaxValue);
        int count = header >> 1;
        int first = cursor.ReadCount(rowCount - 1);
        bool isRun = (header & 1) != 0;
        cursor.Require(count >= 1 && count <= rowCount - first && (isRun || count - 1 <= cursor.Remaining), "a posting list has an invalid length");
        return new PostingWalk { Left = count, Next = (uint)first, RunLength = isRun ? count : 1, Position = (uint)cursor.Position };
    }

    /// <summary>The cost of looking up a number of rows in a list. A run is not stored, so it is skipped for free; gaps must be decoded.</summary>
    public static long CostOfWalk(in PostingWalk walk, int rowCount) =>
        PieceCost + (walk.RunLength == walk.Left ? Math.Min(walk.Left / 8, rowCount * 8L) : walk.Left);

    /// <summary>Reads the next rows that are at least <paramref name="from"/>, and returns their number. It is 0 only at the end of the list.</summary>
    public static int Read(Section postings, ref PostingWalk walk, int rowCount, uint from, Span<uint> rows)
    {
        int count = walk.TakeRun(from, rows);
        walk.Cost += PieceCost;
        var cursor = new SectionCursor(postings, (int)walk.Position);
        while (count < rows.Length && walk.Left > 0)
        {
            count += ReadGaps(ref cursor, ref walk, rowCount, from, rows[count..]);
            if (count < rows.Length && walk.Left > 0)
            {
                // Rows are sorted by labels, so common labels have long stretches of zero gaps. Look no further than this piece needs.
                long wanted = Math.Max((long)from - walk.Next, 0) + rows.Length - count;
                ReadOnlySpan<byte> gaps = postings.Bytes.Slice(cursor.Position, (int)Math.Min(wanted, Math.Min(walk.Left, cursor.Remaining)));
                walk.RunLength = gaps.IndexOfAnyExcept((byte)0) is >= 0 and var length ? length : gaps.Length;
                cursor.ReadBytes(walk.RunLength);
                cursor.Require(walk.Next + walk.RunLength <= rowCount, "a posting list references a nonexistent series");
                count += walk.TakeRun(from, rows[count..]);
            }
        }

        walk.Position = (uint)cursor.Position;
        return count;
    }

    // Decodes at least one gap. Stops when the rows are full, the list ends, or several zero gaps in a row suggest a run.
    private static int ReadGaps(ref SectionCursor gaps, ref PostingWalk walk, int rowCount, uint from, Span<uint> rows)
    {
        const int ZerosBeforeRun = 4;
        SectionCursor cursor = gaps; // a local stays in registers
        (uint next, int left) = (walk.Next, walk.Left);
        int count = 0;
        for (int zeros = 0; left > 0 && count < rows.Length && zeros < ZerosBeforeRun; left--)
        {
            int gap = cursor.ReadCount(rowCount - 1 - (int)next);
            uint row = next + (uint)gap;
            rows[count] = row;
            count += row >= from ? 1 : 0;
            zeros = gap == 0 ? zeros + 1 : 0;
            next = row + 1;
        }

        gaps = cursor;
        walk.Cost += walk.Left - left;
        (walk.Next, walk.Left) = (next, left);
        return count;
    }
}
