using Tsdb.Model.Reading;

namespace Tsdb.Model.Rollups;

/// <summary>The query engine's interface to rollup storage. Safe for concurrent use.</summary>
internal interface IRollupSource
{
    /// <summary>Opens the rollups of the matching series. Returns null if rollups would not help and raw samples should be read.</summary>
    /// <param name="selection">The series, and the time range covered by all windows.</param>
    /// <param name="wish">The required alignment and columns.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    IRollupCursor? Select(SeriesSelection selection, RollupWish wish, CancellationToken cancellationToken);
}
