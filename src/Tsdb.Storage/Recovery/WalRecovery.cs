using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Files;
using Tsdb.Storage.Flushing;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Records;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;
using Tsdb.Storage.Wal.Writing;

namespace Tsdb.Storage.Recovery;

/// <summary>Replays the WALs of a data directory in parallel and starts the shards, resharding if the shard count changed. Single use.</summary>
/// <param name="directory">The data directory.</param>
/// <param name="shardCount">The target shard count.</param>
/// <param name="published">The live blocks.</param>
/// <param name="tombstones">The deletions, applied in sequence order between the WAL records.</param>
/// <param name="sequence">Advanced past every write found.</param>
/// <param name="services">The shards' dependencies.</param>
/// <param name="walOptions">Settings for the new WAL writers.</param>
/// <param name="walMetrics">WAL metrics.</param>
/// <param name="view">Receives replay progress.</param>
/// <param name="log">Logs the findings.</param>
internal sealed class WalRecovery(
    DataDirectory directory,
    int shardCount,
    PublishedBlocks published,
    TombstoneStore tombstones,
    SequenceCounter sequence,
    ShardServices services,
    WalOptions walOptions,
    WalMetrics walMetrics,
    RecoveryView view,
    ILogger log)
{
    private readonly IFileSystem _files = published.Files.Files;
    private readonly MemtableFlusher _flusher = new(published.Files);

    /// <summary>The last write in any WAL, checkpoint or block, before the recovery added its own.</summary>
    public SequenceNumber LastWrite { get; private set; }

    /// <summary>Receives the corruption that replay finds.</summary>
    public required LossTracker Losses { private get; init; }

    /// <summary>Receives the state records.</summary>
    public required StateLog State { private get; init; }

    /// <summary>Written before resharding deletes the WAL.</summary>
    public required StateCheckpoints StateFiles { private get; init; }

    /// <summary>Each list receives a hold on the whole WAL of each shard.</summary>
    public required IEnumerable<List<IDisposable>> Holds { private get; init; }

    /// <summary>Samples read from checkpoints and WALs.</summary>
    public long SampleCount { get; private set; }

    /// <summary>The replay result of each shard.</summary>
    public IReadOnlyList<WalReplayResult> Replayed { get; private set; } = [];

    /// <summary>Replays the WALs.</summary>
    /// <returns>The shards, ready for writes.</returns>
    public Shard[] Recover(CancellationToken cancellationToken)
    {
        RecoveredShard[] recovered = Replay(out WalReplayResult[] logs, out InterruptedWrites interrupted, cancellationToken);
        Replayed = logs;
        Losses.Add(logs.SelectMany(replayed => replayed.Quarantined));
        foreach (int shard in Enumerable.Range(0, logs.Length).Where(shard => logs[shard].Quarantined.Count > 0 || logs.Length != shardCount))
        {
            CheckFile.Delete(_files, directory.WalEndOf(shard)); // its position may be written again
        }

        bool keepsShards = recovered.Length == shardCount;
        Shard[] shards = keepsShards ? StartAll(shardCount, shard => StartShard(shard, recovered[shard], logs[shard])) : Reshard(recovered, logs);
        interrupted.Complete(shards, keepsSequences: keepsShards);
        if (keepsShards)
        {
            CompleteMarks(shards, logs);
        }

        return shards;
    }

    // A crash may have lost the markers of the last deletions from some or all WALs, and replicas need them.
    private void CompleteMarks(Shard[] shards, WalReplayResult[] logs)
    {
        foreach (Tombstone deletion in tombstones.All.Where(deletion => deletion.Sequence > LastWrite))
        {
            Array.ForEach(shards, shard => shard.Exclusively(() => shard.Mark(deletion.Sequence, MarkPayload.Plain)));
        }

        if (shards.Length > 1 && Array.Exists(logs, log => log.HasDeletions))
        {
            SequenceNumber start = sequence.Next();
            Array.ForEach(shards, shard => shard.Exclusively(() => shard.Mark(start, MarkPayload.Reopened)));
        }
    }

    private RecoveredShard[] Replay(out WalReplayResult[] logs, out InterruptedWrites interrupted, CancellationToken cancellationToken)
    {
        var checkpoints = new CheckpointLoader(_files, walMetrics, log);
        ManifestState state = published.Manifest.State;
        var recovered = new RecoveredShard[state.ShardCount];
        var results = new WalReplayResult[state.ShardCount];
        var written = new SequenceNumber[state.ShardCount]; // the last write in each checkpoint
        var intents = new ReplayedIntents[state.ShardCount];
        long sampleCount = 0;
        RecoveryWorkers.ForEach(state.ShardCount, shard =>
        {
            (ShardReplayer replayer, long tailSegment) = checkpoints.Load(
                directory.WalOf(shard),
                shard,
                FirstSegmentOf(shard),
                () => new ShardReplayer(services.NewMemtable, (full, series) => Spill(shard, full, series)) { Deletions = tombstones.All, State = State },
                cancellationToken);
            view.Expect(Measure(shard, tailSegment).TailBytes);
            results[shard] = ReplayLog(shard, tailSegment, replayer, cancellationToken);
            WalExtent extent = Measure(shard, tailSegment); // measured again: replay truncated the bytes after the last record
            recovered[shard] = replayer.Finish(published.Manifest.State.NextSlotOf(shard), extent);
            Interlocked.Add(ref sampleCount, replayer.SampleCount);
            sequence.Observe(replayer.CheckpointSequence);
            written[shard] = replayer.CheckpointSequence;
            intents[shard] = replayer.Intents;
            sequence.Observe(results[shard].HighestSequence);
        }, cancellationToken);
        SampleCount = sampleCount;
        logs = results;
        interrupted = new InterruptedWrites(intents, state.LastSequence, tombstones.All);
        LastWrite = results.Select(result => result.HighestSequence).Concat(written).Append(state.LastSequence).Max();
        return recovered;
    }

    private WalExtent Measure(int shard, long tailSegment) =>
        WalExtent.Measure(_files, directory.WalOf(shard), FirstSegmentOf(shard), tailSegment);

    private WalReplayResult ReplayLog(int shard, long firstSegment, ShardReplayer replayer, CancellationToken cancellationToken) => WalReplay.Run(
        _files,
        directory.WalOf(shard),
        shard,
        firstSegment,
        replayer,
        log,
        walMetrics,
        knownSlots: replayer.CheckpointSlots,
        onReplayed: view.Advance,
        durableEnd: CheckFile.TryRead(_files, directory.WalEndOf(shard)),
        cancellationToken: cancellationToken);

    private void Spill(int shard, FrozenMemtable full, SeriesTable series)
    {
        IReadOnlyList<Block> written = _flusher.Flush(full, series, deletionsThrough: default, CancellationToken.None);
        published.Manifest.CommitFlush(shard, full.FirstSegmentKept, series.NextSlot, written);
        published.Samples.Add(written);
        full.Memtable.Release();
    }

    private static Shard[] StartAll(int count, Func<int, Shard> start)
    {
        var shards = new List<Shard>(count);
        try
        {
            for (int shard = 0; shard < count; shard++)
            {
                shards.Add(start(shard));
            }

            return [.. shards];
        }
        catch
        {
            // Each started shard owns a thread and a timer.
            Task.WhenAll(shards.Select(shard => shard.DisposeAsync().AsTask())).GetAwaiter().GetResult();
            throw;
        }
    }

    // Flush everything under the old shard count; then one edit commits the new count and releases all old WALs.
    private Shard[] Reshard(RecoveredShard[] recovered, WalReplayResult[] logs)
    {
        ManifestState old = published.Manifest.State;
        StorageLog.Resharding(log, old.ShardCount, shardCount);
        uint nextSlot = 0;
        for (int i = 0; i < recovered.Length; i++)
        {
            RecoveredShard shard = recovered[i];
            var last = new FrozenMemtable(shard.Memtable, shard.MinSequence, shard.MaxSequence, old.FirstSegmentOf(i));
            foreach (FrozenMemtable full in shard.Frozen.Append(last))
            {
                Spill(i, full, shard.Series);
            }

            nextSlot = Math.Max(nextSlot, shard.Series.NextSlot);
        }

        StateFiles.Write();
        long firstSegment = logs.Max(replayed => replayed.LastSegment) + 1;
        published.Manifest.Commit(new ManifestEdit
        {
            ShardCount = shardCount,
            Shards = [.. Enumerable.Range(0, shardCount).Select(shard => new ShardEdit(shard, firstSegment, nextSlot))],
        });
        foreach (string name in _files.DirectoryExists(directory.Wal) ? _files.List(directory.Wal).Where(DataDirectory.IsWalShard) : [])
        {
            _files.DeleteDirectory(Path.Combine(directory.Wal, name));
        }

        return StartAll(shardCount, shard =>
        {
            var empty = new ShardReplayer(services.NewMemtable, (_, _) => { });
            WalReplayResult replayed = ReplayLog(shard, firstSegment, empty, CancellationToken.None);
            return StartShard(shard, empty.Finish(nextSlot, new WalExtent(firstSegment, firstSegment, 0, 0)), replayed);
        });
    }

    private Shard StartShard(int index, RecoveredShard recovered, WalReplayResult replayed)
    {
        // The check file also proves that the directory has had an inventory.
        CheckFile? check = Losses.HasInventory ? new CheckFile(_files, directory.WalEndOf(index)) : null;
        if (check is not null && CheckFile.TryRead(_files, directory.WalEndOf(index)) is null)
        {
            CheckFile.Write(_files, directory.WalEndOf(index), default);
        }

        WalWriter wal = WalWriter.Open(_files, directory.WalOf(index), index, replayed, walOptions, services.Time, log, walMetrics, check);
        foreach (List<IDisposable> holds in Holds)
        {
            holds.Add(wal.Readers.Hold(segment: 0));
        }

        if (!_files.FileExists(directory.DirectoryIdFile)) // other nodes may still need flushed segments: the next flush releases them
        {
            wal.Release(FirstSegmentOf(index)); // segments left by a crash between the MANIFEST commit and their deletion
        }

        return new Shard(index, recovered, wal, sequence, services);
    }

    private long FirstSegmentOf(int shard) => Math.Max(1, published.Manifest.State.FirstSegmentOf(shard));
}
