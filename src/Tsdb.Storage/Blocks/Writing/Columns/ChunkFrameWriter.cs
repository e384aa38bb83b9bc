using System.Buffers.Binary;
using Tsdb.Codecs;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Writing.Files;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Writing.Columns;

/// <summary>
/// Writes the frames of <c>chunks.dat</c>. The frames of a series are contiguous; timestamp columns are stored between series. Not thread-safe.
/// </summary>
/// <param name="file">The file, positioned in the chunks section.</param>
internal sealed class ChunkFrameWriter(BlockFileWriter file)
{
    private readonly PayloadBuilder _row = new(); // buffered so that the series' timestamp columns are written first

    /// <summary>Adds a frame to the current series.</summary>
    public void Add(ChunkCodec codec, ReadOnlySpan<byte> payload)
    {
        _row.WriteByte((byte)codec);
        _row.Write(payload);
        _row.WriteUInt32(ChunkFrame.ChecksumOf(codec, payload));
    }

    /// <summary>Writes a timestamp column and returns its frame offset.</summary>
    public long WriteTimestamps(ReadOnlySpan<byte> payload)
    {
        long offsetBytes = file.PositionBytes;
        Span<byte> checksum = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(checksum, Castagnoli.Compute(payload));
        file.Write(payload);
        file.Write(checksum);
        return offsetBytes;
    }

    /// <summary>Ends the current series and returns the offset of its first frame.</summary>
    public long EndRow()
    {
        long offsetBytes = file.PositionBytes;
        file.Write(_row.Payload);
        _row.Clear();
        return offsetBytes;
    }
}
