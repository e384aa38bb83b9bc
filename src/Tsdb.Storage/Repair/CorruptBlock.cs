using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Repair;

/// <summary>A live block that is known to be corrupt.</summary>
/// <param name="Id">The block.</param>
/// <param name="Description">What is corrupt, as a sentence for the operator.</param>
/// <param name="IsHealable">False if no extract can replace it: its time range is unknown, or it holds rollups, which every node computes on its own.</param>
internal sealed record CorruptBlock(BlockId Id, string Description, bool IsHealable);
