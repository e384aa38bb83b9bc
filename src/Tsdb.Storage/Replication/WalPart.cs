using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Replication;

/// <summary>A step of what happened to a database: records of its shards' logs, or a deletion.</summary>
/// <param name="Records">Those of each shard that has any; none for a deletion.</param>
/// <param name="Deletion">The deletion; null for records.</param>
/// <param name="Places">Of each shard's log, where to go on reading once this part was applied.</param>
internal readonly record struct WalPart(IReadOnlyList<ShardRecords> Records, Tombstone? Deletion, LogPlace[] Places);
