using Tsdb.Codecs;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Writing.Columns;
using Tsdb.Storage.Blocks.Writing.Files;

namespace Tsdb.Storage.Blocks.Writing.Packs;

/// <summary>Writes the frames of a block's packs after those of its series, and buffers their two sections of the index. Not thread-safe.</summary>
internal sealed class BlockPackOutput(ChunkFrameWriter frames, ScratchSpace scratch) : IPackOutput
{
    private readonly ScratchFile _directories = scratch.Create();
    private readonly ScratchFile _times = scratch.Create();

    /// <summary>The sums over the finished packs.</summary>
    public PackTotals Totals { get; private set; } = new(0, 0, 0, TimeRange.None);

    /// <inheritdoc/>
    public long WriteFrame(ChunkCodec codec, ReadOnlySpan<byte> payload)
    {
        frames.Add(codec, payload);
        return frames.EndRow();
    }

    /// <inheritdoc/>
    public uint WriteTimes(ReadOnlySpan<byte> bytes)
    {
        long offset = _times.LengthBytes;
        _times.Write(bytes);
        return offset <= int.MaxValue ? (uint)offset : throw BlockFileWriter.TooLong(SectionType.PackedTimes, offset);
    }

    /// <inheritdoc/>
    public void WriteDirectory(ReadOnlySpan<byte> directory, PackTotals totals)
    {
        _directories.Write(directory);
        Totals = new PackTotals(
            checked(Totals.SeriesCount + totals.SeriesCount), Totals.FrameCount + totals.FrameCount, Totals.SampleCount + totals.SampleCount,
            Totals.Range.Hull(totals.Range));
    }

    /// <summary>Writes the sections.</summary>
    public void Write(BlockFileWriter index)
    {
        index.WriteSection(SectionType.Packs, [], _directories);
        index.WriteSection(SectionType.PackedTimes, [], _times);
    }
}
