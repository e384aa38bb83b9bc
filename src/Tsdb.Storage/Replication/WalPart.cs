using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Replication;

/// <summary>One step of a WAL feed: either WAL records or a deletion.</summary>
/// <param name="Records">The records of each shard that has any; empty for a deletion.</param>
/// <param name="Deletion">The deletion; null for records.</param>
/// <param name="Positions">The resume position in each shard after this part is applied.</param>
internal readonly record struct WalPart(IReadOnlyList<ShardRecords> Records, Tombstone? Deletion, WalPosition[] Positions)
{
    /// <summary>
    /// The tombstones of the deletion's other selectors, which a replica must apply together with it.
    /// Each also follows as a part that <see cref="IsRepeated"/>.
    /// </summary>
    public IReadOnlyList<Tombstone> Companions { get; init; } = [];

    /// <summary>True if the deletion was one of the <see cref="Companions"/> of an earlier part of the same feed, so that only the positions are new.</summary>
    public bool IsRepeated { get; init; }
}
