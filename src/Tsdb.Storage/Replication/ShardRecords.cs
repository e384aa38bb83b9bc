namespace Tsdb.Storage.Replication;

/// <summary>Records from one shard's WAL.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Bytes">Whole records in WAL format; valid until the next part is read.</param>
internal readonly record struct ShardRecords(int Shard, ReadOnlyMemory<byte> Bytes);
