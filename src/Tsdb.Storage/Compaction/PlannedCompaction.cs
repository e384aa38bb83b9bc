using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Masking;

namespace Tsdb.Storage.Compaction;

/// <summary>A compaction job with its blocks and masks.</summary>
/// <param name="Job">The job.</param>
/// <param name="Inputs">Its blocks, in its order.</param>
/// <param name="Masks">The samples to drop.</param>
/// <param name="Removed">The blocks that the outputs replace: the inputs, or none for a rollup.</param>
/// <param name="Set">The set that receives the outputs.</param>
internal sealed record PlannedCompaction(CompactionJob Job, IReadOnlyList<Block> Inputs, SampleMasks Masks, IReadOnlyList<Block> Removed, BlockSet Set);
