using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Storage.Replication;

/// <summary>What a data directory held when it was opened, from which a cluster member learns whether it lost data.</summary>
/// <param name="Shards">The replay of each shard's WAL, before any change of the shard count.</param>
/// <param name="MissingBlocks">Blocks that a rebuilt MANIFEST no longer lists because they are gone.</param>
internal sealed record RecoveredWal(IReadOnlyList<WalReplayResult> Shards, int MissingBlocks)
{
    /// <summary>Where each shard's intact records ended.</summary>
    public LogPlace[] Ends => [.. Shards.Select(shard => shard.End)];

    /// <summary>Describes the data that recovery had to skip; null if there was none.</summary>
    public string? Loss => Shards.SelectMany(shard => shard.Quarantined).FirstOrDefault() is { } range
        ? $"the WAL segment {range.Path} is corrupt at byte {range.OffsetBytes}: {range.Reason}"
        : MissingBlocks > 0 ? $"{MissingBlocks} blocks are missing" : null;
}
