using System.Collections.Immutable;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Deletion;

/// <summary>Drops tombstones that no longer hide anything in a block or in the WAL to be replayed, once all replicas have read them.</summary>
/// <param name="tombstones">The tombstone store.</param>
/// <param name="deleted">Reports which tombstones affect a block.</param>
/// <param name="shards">All shards.</param>
/// <param name="sets">All blocks, including rollups. None may be removed during a call.</param>
internal sealed class ObsoleteTombstones(TombstoneStore tombstones, DeletedSamples deleted, Shard[] shards, params BlockSet[] sets)
{
    /// <summary>Drops the tombstones that are obsolete now.</summary>
    /// <exception cref="IOException">The disk write failed; no tombstone was dropped.</exception>
    public void Drop()
    {
        ImmutableArray<Tombstone> all = tombstones.All;
        if (all.IsEmpty || Array.Exists(sets, set => set.Excluded.Count > 0))
        {
            return; // the contents of an unreadable block are unknown, and it may be repaired
        }

        // Check the WAL before the blocks, so that data flushed concurrently is seen in at least one of them.
        SequenceNumber?[] logged = [.. shards.Select(shard => shard.OldestLogged), .. shards.Select(shard => shard.LogReaders.LastBeforeHolds)];
        HashSet<SequenceNumber> needed = [.. sets.SelectMany(set => set.All).SelectMany(deleted.TombstonesOf).Select(tombstone => tombstone.Sequence)];
        Tombstone[] obsolete = [.. all.Where(tombstone => !needed.Contains(tombstone.Sequence) && !logged.Any(oldest => oldest < tombstone.Sequence))];
        if (obsolete.Length > 0)
        {
            tombstones.Remove(obsolete);
        }
    }
}
