namespace Tsdb.Storage.Manifests;

/// <summary>The MANIFEST state of one shard. In an edit, values lower than the current ones are ignored.</summary>
/// <param name="Shard">The shard's index.</param>
/// <param name="FirstSegmentKept">The first WAL segment with unflushed samples.</param>
/// <param name="NextSlot">The first unallocated series slot.</param>
internal readonly record struct ShardEdit(int Shard, long FirstSegmentKept, uint NextSlot);
