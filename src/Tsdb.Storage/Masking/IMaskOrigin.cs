using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;

namespace Tsdb.Storage.Masking;

/// <summary>
/// A source of masks, which hide samples that are still stored. Subsequent selections skip those samples, and compaction drops them. Safe for concurrent use.
/// </summary>
/// <remarks>Called for each source of each selection. Return null as early as possible if nothing is masked, so that reading has no overhead.</remarks>
internal interface IMaskOrigin
{
    /// <summary>Returns the mask of a block that the caller holds, or null.</summary>
    ISeriesMask? MaskOf(Block block);

    /// <summary>Returns the mask of a shard's in-memory samples, or null.</summary>
    /// <param name="series">The shard's series.</param>
    /// <param name="held">The time range of those samples.</param>
    ISeriesMask? MaskOf(SeriesTable series, TimeRange held);
}
