namespace Tsdb.Storage.Repair;

/// <summary>The corrupt chunks that a scrub found in a block.</summary>
/// <param name="Slice">The smallest slice that covers them.</param>
/// <param name="SampleCount">The number of samples in them.</param>
internal sealed record CorruptChunks(DataSlice Slice, long SampleCount);
