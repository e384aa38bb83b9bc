namespace Tsdb.Storage.Head.Shards;

/// <summary>A rotation whose idle series have not been evicted yet.</summary>
/// <param name="Memtable">The frozen memtable, if any. Its series cannot be evicted until it is flushed.</param>
/// <param name="IdleBefore">Series last used before this generation of <see cref="SlotMarks"/> are idle.</param>
/// <param name="Since">The time of the rotation, as a timestamp of the shard's clock.</param>
/// <param name="IsByChurn">True if churn caused the rotation; inactive series are then evicted after a single rotation.</param>
internal readonly record struct Rotation(FrozenMemtable? Memtable, uint IdleBefore, long Since, bool IsByChurn);
