using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Writing.Columns;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>The chunk index of a block (see <see cref="ChunkIndexBuilder"/>). Safe for concurrent use.</summary>
internal sealed class ChunkIndex
{
    private const int CheckpointsOffset = 16;
    private const int CheckpointBytes = 8;

    private readonly Section _section;
    private readonly TimestampColumns _columns;
    private readonly int _checkpointInterval;

    /// <summary>Wraps the section and validates its header.</summary>
    public ChunkIndex(Section section, TimestampColumns columns)
    {
        _section = section;
        _columns = columns;
        uint count = section.UInt32At(0);
        uint interval = section.UInt32At(4);
        uint chunkCount = section.UInt32At(8);
        bool fits = count < int.MaxValue && chunkCount < int.MaxValue && interval is > 0 and <= ushort.MaxValue
            && CheckpointsOffset + (((long)count + interval - 1) / interval * CheckpointBytes) <= section.LengthBytes;
        section.Require(fits, 0, "the counts do not match the section length");
        RowCount = (int)count;
        ChunkCount = (int)chunkCount;
        _checkpointInterval = (int)interval;
    }

    /// <summary>The number of series.</summary>
    public int RowCount { get; }

    /// <summary>The number of chunks; ordinals start at 0.</summary>
    public int ChunkCount { get; }

    /// <summary>Returns a reader over the chunks of a row, which must be less than <see cref="RowCount"/>.</summary>
    public ChunkEntryReader EntriesOf(int row)
    {
        int checkpointOffset = CheckpointsOffset + (row / _checkpointInterval * CheckpointBytes);
        SectionCursor cursor = _section.CursorAt(_section.UInt32At(checkpointOffset));
        long ordinal = _section.UInt32At(checkpointOffset + sizeof(uint));
        int skipped = row % _checkpointInterval;
        cursor.ReadBytes(SkipShortRows(_section.Bytes[cursor.Position..], ref skipped, ref ordinal));
        for (; skipped > 0; skipped--)
        {
            int lengthBytes = cursor.ReadCount(cursor.Remaining);
            int start = cursor.Position;
            ordinal += cursor.ReadCount(lengthBytes);
            cursor.ReadBytes(lengthBytes - (cursor.Position - start));
        }

        cursor.ReadCount(cursor.Remaining);
        int count = cursor.ReadCount(cursor.Remaining);
        cursor.Require(ordinal + count <= ChunkCount, "a series has more chunks than the block");
        return new ChunkEntryReader(_columns, cursor, (int)ordinal, count);
    }

    // Fast path: skips rows whose length and chunk count take 1 byte each, and returns the bytes skipped. The cursor handles the rest.
    private static int SkipShortRows(ReadOnlySpan<byte> rows, ref int skipped, ref long ordinal)
    {
        int position = 0, chunks = 0, left = skipped;
        for (; left > 0 && position + 1 < rows.Length; left--)
        {
            (int lengthBytes, int count) = (rows[position], rows[position + 1]);
            if (lengthBytes >= 0x80 || count >= lengthBytes)
            {
                break;
            }

            chunks += count;
            position += 1 + lengthBytes;
        }

        (skipped, ordinal) = (left, ordinal + chunks);
        return position;
    }
}
