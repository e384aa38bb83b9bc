using System.Runtime.CompilerServices;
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
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ChunkEntryReader EntriesOf(int row)
    {
        (int position, int ordinal, int count) = Find(row);
        return new ChunkEntryReader(_columns, new SectionCursor(_section, position), ordinal, count);
    }

    private (int Position, int Ordinal, int Count) Find(int row)
    {
        (int checkpoint, int skipped) = Math.DivRem(row, _checkpointInterval);
        int checkpointOffset = CheckpointsOffset + (checkpoint * CheckpointBytes);
        SectionCursor cursor = _section.CursorAt(_section.UInt32At(checkpointOffset));
        long ordinal = _section.UInt32At(checkpointOffset + sizeof(uint));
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
        return (cursor.Position, (int)ordinal, count);
    }
}
