using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Rollups;

/// <summary>The location of a series' rollups in a block.</summary>
/// <param name="Block">The block.</param>
/// <param name="First">The row of the first column; the others follow.</param>
/// <param name="Hidden">The start times of the intervals that contain deleted samples; null if none.</param>
internal readonly record struct RollupRows(Block Block, uint First, HiddenTimes? Hidden);
