using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Storage.Replication;

/// <summary>The result of WAL recovery, from which a cluster member determines whether it lost data.</summary>
/// <param name="Shards">The replay result of each shard, before any change of the shard count.</param>
/// <param name="MissingBlocks">The number of missing blocks that were dropped from a rebuilt MANIFEST.</param>
internal sealed record RecoveredWal(IReadOnlyList<WalReplayResult> Shards, int MissingBlocks)
{
    /// <summary>The end of each shard's intact records.</summary>
    public WalPosition[] Ends => [.. Shards.Select(shard => shard.End)];

    /// <inheritdoc cref="StateFiles.LossTracker.StateDamage"/>
    public string? StateLoss { get; init; }

    /// <inheritdoc cref="StateFiles.LossTracker.Replicated"/>
    public (int Earlier, int Now) LostFiles { get; init; }

    /// <summary>Describes the data that recovery had to skip; null if there was none.</summary>
    public string? Loss => Shards.SelectMany(shard => shard.Quarantined).FirstOrDefault() is { } range
        ? $"the WAL segment {range.Path} is corrupt at byte {range.OffsetBytes}: {range.Reason}"
        : MissingBlocks > 0 ? $"{MissingBlocks} blocks are missing" : StateLoss;

    /// <summary>Like <see cref="Loss"/>, but ignores a WAL that only ends too early.</summary>
    public string? LossBeforeEnd => (this with { Shards = [.. Shards.Where(shard => !shard.IsIntactBeforeEnd)] }).Loss;
}
