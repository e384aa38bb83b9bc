using Tsdb.Codecs;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Blocks.Writing.Packs;

/// <summary>What a finished pack adds to the metadata of its block.</summary>
internal readonly record struct PackTotals(int SeriesCount, int FrameCount, long SampleCount, TimeRange Range);

/// <summary>Receives the bytes of one pack after another: a block, or memory.</summary>
internal interface IPackOutput
{
    /// <summary>Appends a frame of values, and returns its offset.</summary>
    long WriteFrame(ChunkCodec codec, ReadOnlySpan<byte> payload);

    /// <summary>Appends to the section of packed times, and returns the offset.</summary>
    uint WriteTimes(ReadOnlySpan<byte> bytes);

    /// <summary>Completes a pack.</summary>
    void WriteDirectory(ReadOnlySpan<byte> directory, PackTotals totals);
}
