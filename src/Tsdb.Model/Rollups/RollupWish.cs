namespace Tsdb.Model.Rollups;

/// <summary>A reader's rollup requirements.</summary>
/// <param name="EdgeNs">Every window begins and ends at a multiple of this many nanoseconds since the Unix epoch; at least 1.</param>
/// <param name="Columns">The columns to read.</param>
internal readonly record struct RollupWish(long EdgeNs, RollupColumns Columns);
