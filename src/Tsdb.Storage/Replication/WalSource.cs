using Tsdb.Model.Files;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Exemplars;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Snapshots;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Replication;

/// <summary>Gives an open database to others that follow it: a snapshot to begin with, and what happens from then on. Safe for concurrent use.</summary>
/// <param name="files">The disk.</param>
/// <param name="folder">The open data folder.</param>
/// <param name="shards">Its shards.</param>
/// <param name="tombstones">Its deletions.</param>
/// <param name="deleter">Deletes its samples.</param>
/// <param name="snapshots">Makes snapshots of it.</param>
/// <param name="exemplars">Its exemplars.</param>
internal sealed class WalSource(
    IFileSystem files, DataFolder folder, Shard[] shards, TombstoneStore tombstones, SampleDeleter deleter, SnapshotWriter snapshots, ExemplarStore exemplars)
{
    /// <summary>How far each shard's log is on disk.</summary>
    public LogPlace[] Ends => Array.ConvertAll(shards, shard => shard.LogReaders.Durable);

    /// <summary>What the directory held when it was opened.</summary>
    public required RecoveredWal Recovered { get; init; }

    /// <summary>The exemplars, which are in no log.</summary>
    public ExemplarStore Exemplars => exemplars;

    /// <summary>The deletions that a block or the log still needs.</summary>
    public IReadOnlyList<Tombstone> Deletions => tombstones.All;

    /// <summary>Starts recording a replica's position in this WAL.</summary>
    public PositionMarks MarkPositions(ulong firstId) => new(shards, firstId);

    /// <summary>Advances the WAL without a write, so that replicas acknowledge what is sent beside the WAL.</summary>
    public void AppendBarrier() => shards[0].Exclusively(() => shards[0].Mark(default, MarkPayload.Plain));

    /// <summary>Begins to read the logs.</summary>
    /// <param name="from">The first record wanted of each shard.</param>
    /// <exception cref="ArgumentException">There are not as many places as shards.</exception>
    public WalFeed Read(IReadOnlyList<LogPlace> from) => new(files, folder, shards, tombstones, from);

    /// <summary>Keeps what somebody needs who comes back to read from some places, until the holds are disposed. What is gone already stays gone.</summary>
    /// <param name="from">A place in each shard's log; null keeps all there is.</param>
    /// <exception cref="ArgumentException">There are not as many places as shards.</exception>
    public IReadOnlyList<IDisposable> Hold(IReadOnlyList<LogPlace>? from)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(from?.Count ?? shards.Length, shards.Length, nameof(from));
        return Array.ConvertAll(shards, shard => shard.LogReaders.Hold(from?[shard.Index].Segment ?? 0));
    }

    /// <summary>Makes a snapshot. Call <see cref="Hold"/> before, so that what comes after it is still there when it was copied.</summary>
    /// <returns>The snapshot's folder, and where its end is in each shard's log.</returns>
    /// <exception cref="Model.Errors.UnavailableException">The disk is full or refuses; nothing is left behind.</exception>
    public async Task<(string Folder, LogPlace[] Ends)> SnapshotAsync(CancellationToken cancellationToken)
    {
        // The shards are sealed before the call first yields. A deletion between two of them would be replayed after writes that followed it.
        Task<Snapshot>? creating = null;
        deleter.Exclusively(() => creating = snapshots.CreateAsync(withMemory: true, cancellationToken));
        Snapshot snapshot = await creating!.ConfigureAwait(false);
        return (snapshot.Folder, [.. snapshot.EndSegments.Select(segment => new LogPlace(segment, 0))]);
    }
}
