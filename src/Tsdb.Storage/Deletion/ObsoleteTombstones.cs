using System.Collections.Immutable;
using Tsdb.Model.Files;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Deletion;

/// <summary>Drops tombstones that no longer hide anything in a block or in the WAL to be replayed, once all replicas have read them.</summary>
/// <remarks>A rebuilt MANIFEST lists whatever is on the disk, so replaced blocks and flushed segments count until their deletion is durable.</remarks>
/// <param name="tombstones">The tombstone store.</param>
/// <param name="deleted">Reports which tombstones affect a block.</param>
/// <param name="shards">All shards.</param>
/// <param name="published">The blocks. None may be removed during a call.</param>
/// <param name="directory">The data directory.</param>
internal sealed class ObsoleteTombstones(TombstoneStore tombstones, DeletedSamples deleted, Shard[] shards, PublishedBlocks published, DataDirectory directory)
{
    private readonly IFileSystem _files = published.Files.Files;

    /// <summary>Drops the tombstones that are obsolete now.</summary>
    /// <exception cref="IOException">The disk write failed; no tombstone was dropped.</exception>
    public void Drop()
    {
        ImmutableArray<Tombstone> all = tombstones.All;
        if (all.IsEmpty || published.Sets.Any(set => set.Excluded.Count > 0))
        {
            return; // the contents of an unreadable block are unknown, and it may be repaired
        }

        // Check the WAL before the blocks, so that data flushed concurrently is seen in at least one of them.
        SequenceNumber? oldest = shards.SelectMany(shard => new[] { shard.OldestLogged, shard.LogReaders.LastBeforeHolds, LastBeforeFlushed(shard) }).Min();
        Block[] live = [.. published.Sets.SelectMany(set => set.All)];
        HashSet<SequenceNumber> needed = [.. live.SelectMany(deleted.TombstonesOf).Select(tombstone => tombstone.Sequence)];
        Tombstone[] obsolete = [.. all.Where(tombstone => !needed.Contains(tombstone.Sequence) && !(oldest < tombstone.Sequence))];
        if (obsolete.Length > 0 && !BlockDirectories.List(_files, directory).Except(live.Select(block => block.Meta.Id)).Any())
        {
            Array.ForEach([directory.Blocks, .. shards.Select(shard => directory.WalOf(shard.Index))], _files.SyncDirectory);
            tombstones.Remove(obsolete);
        }
    }

    private SequenceNumber? LastBeforeFlushed(Shard shard) =>
        WalSegmentName.List(_files, directory.WalOf(shard.Index)) is [var first, ..] && first < published.Manifest.State.FirstSegmentOf(shard.Index)
            ? shard.LogReaders.LastBefore(first)
            : null;
}
