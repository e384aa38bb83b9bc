using System.Collections.Concurrent;
using Tsdb.Model.Files;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Snapshots;
using Tsdb.Storage.State;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Storage.Replication;

/// <summary>The replication source of an open database: an initial snapshot, and the WAL from then on. Safe for concurrent use.</summary>
/// <param name="files">The file system.</param>
/// <param name="directory">The open data directory.</param>
/// <param name="shards">Its shards.</param>
/// <param name="sequence">The counter of their writes.</param>
/// <param name="tombstones">Its deletions.</param>
/// <param name="deleter">Deletes its samples.</param>
/// <param name="snapshots">Creates its snapshots.</param>
/// <param name="stateFiles">The checkpoints of its state.</param>
internal sealed class WalSource(
    IFileSystem files, DataDirectory directory, Shard[] shards, SequenceCounter sequence, TombstoneStore tombstones, SampleDeleter deleter,
    SnapshotWriter snapshots, StateCheckpoints stateFiles)
{
    /// <summary>The durable end of each shard's WAL.</summary>
    public WalPosition[] Ends => Array.ConvertAll(shards, shard => shard.LogReaders.Durable);

    /// <summary>The result of WAL recovery at startup.</summary>
    public required RecoveredWal Recovered { get; init; }

    /// <summary>For each sender, the holds that recovery took before it could release any WAL.</summary>
    public required ConcurrentQueue<List<IDisposable>> OpeningHolds { private get; init; }

    /// <summary>The number of the last write that has begun.</summary>
    public SequenceNumber LastSequence => sequence.Last;

    /// <inheritdoc cref="SnapshotWriter.Version"/>
    public ManifestVersion SnapshotVersion => snapshots.Version;

    /// <summary>The deletions that a block or the WAL still needs.</summary>
    public IReadOnlyList<Tombstone> Deletions => tombstones.All;

    /// <summary>Returns true if a reader has seen records that this WAL has lost, even if it has continued in a later segment.</summary>
    public bool Lacks(IReadOnlyList<WalPosition> positions) =>
        positions.Count == shards.Length && positions.Where((position, shard) => position.IsBeyond(EndOf(shard, position.Segment))).Any();

    /// <summary>Starts recording a replica's position in this WAL.</summary>
    public PositionMarkers MarkPositions(ulong firstId) => new(shards, firstId);

    /// <summary>Advances the WAL without a write, so that the next acknowledgment proves that this node is still the primary.</summary>
    public void AppendBarrier() => shards[0].Exclusively(() => shards[0].Mark(default, MarkPayload.Plain));

    /// <summary>Adds a record to each WAL. A reader leaves a flushed segment only for a record in the next.</summary>
    public void AppendBarriers() => Array.ForEach(shards, shard => shard.Exclusively(() => shard.Mark(default, MarkPayload.Plain)));

    /// <summary>Returns positions after every earlier write at which a feed can start: no deletion lies before some of them and after others.</summary>
    public Task<WalPosition[]> CutAsync(CancellationToken cancellationToken) => DedicatedThread.RunAsync(() =>
    {
        WalPosition[] ends = [];
        deleter.Exclusively(() =>
        {
            Task.WhenAll(shards.Select(shard => shard.WaitAsync(shard.LogPosition, Durability.Always, cancellationToken).AsTask())).GetAwaiter().GetResult();
            ends = Ends;
        });
        return ends;
    });

    /// <summary>Opens a feed of the WAL.</summary>
    /// <param name="from">The start position in each shard.</param>
    /// <exception cref="ArgumentException">The number of positions differs from the shard count.</exception>
    public WalFeed Read(IReadOnlyList<WalPosition> from) => new(files, directory, shards, tombstones, from);

    /// <summary>Like <see cref="Read"/>, for a sender that holds the samples of a part in memory.</summary>
    public WalFeed ReadSmallParts(IReadOnlyList<WalPosition> from) => new(files, directory, shards, tombstones, from) { PartBytes = 64 << 10 };

    /// <summary>Ends one of the <see cref="OpeningHolds"/>, once its sender holds the WAL itself.</summary>
    public void EndOpeningHold()
    {
        if (OpeningHolds.TryDequeue(out List<IDisposable>? holds))
        {
            holds.ForEach(hold => hold.Dispose());
        }
    }

    /// <summary>Retains the WAL from the given positions until the holds are disposed. Segments that are already deleted are not reported.</summary>
    /// <param name="from">A position in each shard; null retains the whole WAL.</param>
    /// <exception cref="ArgumentException">The number of positions differs from the shard count.</exception>
    public IReadOnlyList<IDisposable> Hold(IReadOnlyList<WalPosition>? from)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(from?.Count ?? shards.Length, shards.Length, nameof(from));
        return Array.ConvertAll(shards, shard => shard.LogReaders.Hold(from?[shard.Index].Segment ?? 0));
    }

    /// <summary>Creates a snapshot. Call <see cref="Hold"/> first, so that the WAL after the snapshot outlasts its transfer.</summary>
    /// <returns>The snapshot's directory, and its end position in each shard's WAL.</returns>
    /// <exception cref="Model.Errors.UnavailableException">The disk is full or failed; no files are left behind.</exception>
    public async Task<(string Folder, WalPosition[] Ends)> SnapshotAsync(CancellationToken cancellationToken)
    {
        await DedicatedThread.RunAsync(() => stateFiles.Write(alsoUnchanged: true)).ConfigureAwait(false);

        // The shards are sealed before the call first yields. A deletion between two seals would be replayed after writes that followed it.
        Task<Snapshot>? creating = null;
        deleter.Exclusively(() => creating = snapshots.CreateAsync(withMemory: true, isForTransfer: true, cancellationToken));
        Snapshot snapshot = await creating!.ConfigureAwait(false);
        return (snapshot.DirectoryPath, [.. snapshot.EndSegments.Select((next, shard) => EndOf(shard, next - 1))]);
    }

    // The durable end of a shard's records up to and including a segment.
    private WalPosition EndOf(int shard, long segment) =>
        shards[shard].LogReaders.Durable is var durable && durable.Segment <= segment ? durable
        : WalSegmentReader.RecordedLength(files, directory.WalOf(shard), segment) is > 0 and var lengthBytes ? new WalPosition(segment, lengthBytes)
        : new WalPosition(segment + 1, 0);
}
