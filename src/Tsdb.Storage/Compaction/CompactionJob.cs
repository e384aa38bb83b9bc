using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Rollups;

namespace Tsdb.Storage.Compaction;

/// <summary>The inputs and outputs of a compaction.</summary>
/// <param name="Inputs">The blocks, in ascending order of their last write. For duplicate timestamps, the later block wins.</param>
/// <param name="Windows">The time range of each output block, ascending. Empty windows are skipped; samples outside all windows are dropped.</param>
/// <param name="Level">The level of the blocks to write.</param>
internal sealed record CompactionJob(IReadOnlyList<BlockMeta> Inputs, IReadOnlyList<TimeRange> Windows, int Level)
{
    /// <summary>The rollup plan; null for a plain compaction.</summary>
    public RollupPlan? RollUp { get; init; }

    /// <summary>The rules by which all samples of the inputs are rolled up.</summary>
    public IReadOnlyList<string> RolledUp { get; init; } = [];

    /// <summary>The maximum number of samples to read.</summary>
    public long SampleCount => Inputs.Sum(input => input.SampleCount);
}
