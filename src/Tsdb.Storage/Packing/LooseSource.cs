using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Packing;

/// <summary>Adds the chunks of one kind that a series may have in a range, with masks applied.</summary>
/// <returns>False if the series is known to have no opaque values.</returns>
internal delegate bool ChunkFinder(uint series, SampleKind kind, TimeRange range, List<ChunkSlice> into);

/// <summary>A memtable, or the part of a block, in which each series has chunks of its own.</summary>
/// <param name="Index">Its labels.</param>
/// <param name="Find">Its chunks.</param>
internal sealed record LooseSource(ILabelIndex Index, ChunkFinder Find)
{
    /// <summary>Prepares to read some series that are scattered in memory; null if that gains nothing.</summary>
    public Action<ReadOnlySpan<uint>>? Prefetch { get; init; }
}
