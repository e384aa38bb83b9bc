using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Manifests;

/// <summary>A change of the live blocks other than a flush.</summary>
/// <param name="Removed">The blocks to remove.</param>
/// <param name="Added">The blocks that have their remaining samples.</param>
/// <param name="Released">Those of the removed blocks that were compacted, have expired or were deleted. Only these may leave a storage tier.</param>
internal sealed record BlockReplacement(IReadOnlyList<BlockId> Removed, IReadOnlyList<BlockMeta> Added, IReadOnlyList<BlockMeta> Released);
