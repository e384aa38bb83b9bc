using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Lookup;
using Tsdb.Storage.Blocks.Writing.Files;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>Builds the postings section; see <see cref="PostingList"/>. Not thread-safe.</summary>
/// <param name="scratch">Buffers the lists until the section is written.</param>
internal sealed class PostingsBuilder(ScratchSpace scratch)
{
    private readonly ScratchFile _lists = scratch.Create();

    /// <summary>Adds a list and returns the reference to it.</summary>
    /// <param name="runs">Runs of series.</param>
    /// <param name="holders">The indexes of the runs that have the current key, ascending; at least one.</param>
    public uint Add(IReadOnlyList<RunListReader> runs, ReadOnlySpan<int> holders)
    {
        uint first = runs[holders[0]].FirstRow;
        uint last = runs[holders[^1]].LastRow;
        long count = 0;
        foreach (int holder in holders)
        {
            count += runs[holder].RowCount;
        }

        if (count == 1)
        {
            return first | PostingList.InlineBit;
        }

        long reference = _lists.LengthBytes;
        if (reference >= PostingList.InlineBit)
        {
            throw BlockFileWriter.TooLong(SectionType.Postings, reference);
        }

        bool isRun = last - first == count - 1;
        _lists.WriteVarint(((ulong)count << 1) | (isRun ? 1UL : 0));
        _lists.WriteVarint(first);
        for (int i = 0; i < holders.Length && !isRun; i++)
        {
            RunListReader rows = runs[holders[i]];
            if (i > 0)
            {
                _lists.WriteVarint(rows.FirstRow - runs[holders[i - 1]].LastRow - 1);
            }

            rows.CopyGaps(_lists);
        }

        return (uint)reference;
    }

    /// <summary>Writes the section.</summary>
    public void Write(BlockFileWriter file) => file.WriteSection(SectionType.Postings, [], _lists);
}
