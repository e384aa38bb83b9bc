using System.Collections.Immutable;
using Tsdb.Storage.Head.Memtable;

namespace Tsdb.Storage.Head.Shards;

/// <summary>The memtables of a shard at one moment. Immutable: the shard replaces the whole set, so a reader never sees a mix.</summary>
/// <param name="Active">Receives new samples.</param>
/// <param name="Frozen">Waiting to be flushed, oldest first.</param>
internal sealed record MemtableSet(ShardMemtable Active, ImmutableArray<FrozenMemtable> Frozen)
{
    /// <summary>Every memtable, oldest first.</summary>
    public IEnumerable<ShardMemtable> OldestFirst => Frozen.Select(frozen => frozen.Memtable).Append(Active);

    /// <summary>The time of the newest sample; <see cref="long.MinValue"/> if there is none.</summary>
    public long NewestNs => Frozen.Aggregate(Active.Range.MaxTimeNs, static (newestNs, frozen) => Math.Max(newestNs, frozen.Memtable.Range.MaxTimeNs));

    /// <summary>Returns false if a series has no float at or after a time. The caller holds the shard's lock.</summary>
    public bool HasFloatFrom(uint slot, long timeNs) => Any(slot, timeNs, static (memtable, own, fromNs) => memtable.HasFloatFrom(own, fromNs));

    /// <summary>Returns true if a series has an opaque value at a time. The caller holds the shard's lock.</summary>
    public bool HasOpaqueAt(uint slot, long timeNs) => Any(slot, timeNs, static (memtable, own, atNs) => memtable.HasOpaqueAt(own, atNs));

    /// <summary>The set with the active memtable frozen and a new one in its place.</summary>
    public MemtableSet Rotate(FrozenMemtable frozen, ShardMemtable active) => new(active, Frozen.Add(frozen));

    /// <summary>The set without a memtable that has been flushed.</summary>
    public MemtableSet Without(FrozenMemtable flushed) => this with { Frozen = Frozen.Remove(flushed) };

    private bool Any(uint slot, long timeNs, Func<ShardMemtable, uint, long, bool> holds)
    {
        foreach (FrozenMemtable frozen in Frozen)
        {
            if (holds(frozen.Memtable, slot, timeNs))
            {
                return true;
            }
        }

        return holds(Active, slot, timeNs);
    }
}
