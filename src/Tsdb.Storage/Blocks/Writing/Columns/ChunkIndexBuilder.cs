using Tsdb.Codecs.Bits;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Writing.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Writing.Columns;

/// <summary>Builds the chunk index section: the location and metadata of each series' chunks, in series order.</summary>
/// <remarks>
/// <code>
///  row count u32 | checkpoint interval u32 | chunk count u32 | zero u32 | per checkpoint: offset in the payload u32, chunks before it u32 | rows
///  row:    bytes of the rest, varint | chunk count, varint | offset of the first frame in chunks.dat, varint | entries
///  entry:  flags u8 (ChunkFlags) | codec u8 | zig-zag varint: timestamp column, minus that of the previous entry (0 for the first)
///          | payload length, varint | length of the start timestamps, varint, if flagged | statistics, if flagged
/// </code>
/// A row's frames are contiguous. Authoritative: docs/formats/blocks.md#chunk-index.
/// </remarks>
/// <param name="scratch">Buffers the rows until the section is written.</param>
internal sealed class ChunkIndexBuilder(ScratchSpace scratch)
{
    /// <summary>Rows between checkpoints. A lookup skips half of them on average.</summary>
    private const int CheckpointInterval = 16;

    private const int HeaderBytes = 16;
    private const int CheckpointBytes = 8;

    private readonly ScratchFile _rows = scratch.Create();
    private readonly PayloadBuilder _row = new();
    private readonly List<(uint Offset, uint ChunkCount)> _checkpoints = [];
    private int _rowCount;
    private int _rowChunkCount;
    private int _lastColumn;

    /// <summary>Chunks added.</summary>
    public int ChunkCount { get; private set; }

    /// <summary>Adds the next chunk of the current series.</summary>
    /// <param name="entry">The chunk.</param>
    /// <param name="column">The number of its timestamp column.</param>
    public void Add(in ChunkEntry entry, int column)
    {
        _rowChunkCount++;
        _row.WriteByte((byte)entry.Flags);
        _row.WriteByte((byte)entry.Codec);
        _row.WriteZigZag(column - _lastColumn);
        _row.WriteVarint((uint)entry.LengthBytes);
        _lastColumn = column;
        if (entry.Statistics is { } statistics)
        {
            ChunkStatisticsCodec.Write(_row, statistics);
        }

        ChunkCount++;
    }

    /// <summary>Completes the current series' row.</summary>
    /// <param name="offsetBytes">The offset of its first frame in <c>chunks.dat</c>.</param>
    public void EndRow(long offsetBytes)
    {
        if (_rowCount++ % CheckpointInterval == 0)
        {
            _checkpoints.Add(((uint)_rows.LengthBytes, (uint)(ChunkCount - _rowChunkCount)));
        }

        int prefixBytes = Varint.LengthOf((uint)_rowChunkCount) + Varint.LengthOf((ulong)offsetBytes);
        _rows.WriteVarint((uint)(prefixBytes + _row.LengthBytes));
        _rows.WriteVarint((uint)_rowChunkCount);
        _rows.WriteVarint((ulong)offsetBytes);
        _rows.Write(_row.Payload);
        _row.Clear();
        _rowChunkCount = 0;
        _lastColumn = 0;
    }

    /// <summary>Writes the section.</summary>
    public void Write(BlockFileWriter file)
    {
        var head = new PayloadBuilder();
        head.WriteUInt32((uint)_rowCount);
        head.WriteUInt32(CheckpointInterval);
        head.WriteUInt32((uint)ChunkCount);
        head.WriteUInt32(0);
        uint rowsOffset = (uint)(HeaderBytes + (_checkpoints.Count * CheckpointBytes));
        foreach ((uint offset, uint chunkCount) in _checkpoints)
        {
            head.WriteUInt32(rowsOffset + offset);
            head.WriteUInt32(chunkCount);
        }

        file.WriteSection(SectionType.ChunkIndex, head.Payload, _rows);
    }
}
