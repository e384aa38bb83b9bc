using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Storage.Selecting;

/// <summary>Keeps the memtables of a shard from being freed while they are read.</summary>
internal static class HeldMemtables
{
    /// <summary>Acquires a shard's memtables, oldest first. The caller releases each.</summary>
    public static List<ShardMemtable> Hold(Shard shard)
    {
        while (true)
        {
            var held = new List<ShardMemtable>();
            bool complete = true;
            MemtableSet memtables = shard.Memtables;
            foreach (ShardMemtable memtable in memtables.OldestFirst)
            {
                if (!memtable.TryAcquire())
                {
                    complete = false;
                    break;
                }

                held.Add(memtable);
            }

            if (complete)
            {
                return held;
            }

            // A memtable was flushed and freed after the set was read. Retry with the shard's new set, unless the shard was closed.
            held.ForEach(memtable => memtable.Release());
            ObjectDisposedException.ThrowIf(shard.Memtables == memtables, shard);
        }
    }
}
