using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Changes;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Exemplars;
using Tsdb.Storage.Files;
using Tsdb.Storage.Flushing;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Metadata;
using Tsdb.Storage.Packing;
using Tsdb.Storage.Recovery;
using Tsdb.Storage.Repair;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Rollups;
using Tsdb.Storage.Schema;
using Tsdb.Storage.Selecting;
using Tsdb.Storage.Snapshots;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Statistics;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Tenants;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Tiering;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Replay;
using Tsdb.Storage.Wal.Writing;

namespace Tsdb.Storage;

/// <summary>Opens a data directory, replays its WAL, and wires up the engine. Single use.</summary>
/// <param name="directory">The data directory.</param>
/// <param name="options">Validated settings.</param>
/// <param name="services">File system, clock, random source and logging.</param>
/// <param name="view">Serves queries during recovery.</param>
internal sealed class EngineOpener(DataDirectory directory, StorageOptions options, StorageServices services, RecoveryView view)
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(2);

    private readonly ILogger _log = new SafeLogger(services.Logging.CreateLogger("Tsdb.Storage"));
    private readonly List<IDisposable> _opened = []; // in disposal order: last opened first
    private readonly ChangeJournal _changes = new();
    private readonly StateLog _state = new();
    private readonly ConcurrentQueue<List<IDisposable>> _holds = [];

    /// <summary>For an engine that only reads: the files behind its image, which it then owns.</summary>
    public IDisposable? Capture { private get; init; }

    private bool IsNode => services.Files.DirectoryExists(directory.Cluster);

    /// <summary>Opens the directory and starts the engine.</summary>
    public async Task<StorageEngine> OpenAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return await DedicatedThread.RunAsync(() => Open(cancellationToken)).ConfigureAwait(false);
    }

    private StorageEngine Open(CancellationToken cancellationToken)
    {
        if (services.Files is PhysicalFileSystem && MappedPageGuard.UnavailableReason is { } reason)
        {
            StorageLog.PagesUnguarded(_log, reason);
        }

        try
        {
            return OpenParts(services.Time.GetTimestamp(), cancellationToken);
        }
        catch
        {
            view.StopServing();
            _opened.ForEach(part => part.Dispose());
            throw;
        }
    }

    private StorageEngine OpenParts(long started, CancellationToken cancellationToken)
    {
        services.Files.CreatePrivateDirectory(directory.Path);
        LockedDirectory files = Own(DirectoryLock.TryAcquire(services.Files, directory, options.AllowUnlockedFolder, _log)
            ?? throw DirectoryLock.InUse(directory));
        OwnEntries.CloseToOthers(services.Files, directory);
        LossTracker losses = Own(new LossTracker(files, directory, services.Time, _log));
        TombstoneStore tombstones = Own(OpenTombstones(files));
        ManifestKeeper manifest = Own(new ManifestKeeper(
            ManifestRecovery.Open(files, directory, _log, out ManifestRebuild? rebuild), tombstones, new PendingBlocks(files, directory)));
        new SeparateVolumes(files, directory).Record();
        (bool areLabels, bool isUnified) = Initialize(files, manifest);
        losses.Open();
        var deleted = new DeletedSamples(tombstones);
        var clock = new RetentionClock(services.Time, files, directory.Path, _log);
        var retention = new RetentionPolicy(options.Retention, options.RetentionRules, clock);
        var periods = new GracePeriods(options.RetentionGrace, options.Tier?.Grace, options.Tier?.After);
        var history = new RetentionHistory(files, directory.Path, periods, clock, services.Time, _log);
        var sequence = new SequenceCounter();
        var logged = new LoggedRetention(_state, sequence, history, new RollupHold(options.RollupRules));
        var tenantRetention = new TenantRetention(history, _changes);
        var policies = new PolicyRetention(options.PolicyEnforcement, history, _changes, _log) { IsUnified = isUnified };
        PublishedBlocks published = Own(
            OpenBlocks(files, manifest, new SampleMasks([deleted, tenantRetention, policies]), new SampleMasks([deleted, logged.WithRollups])));
        RequireTierFor(published.Samples);
        SnapshotNames.DeleteUnfinished(files, directory, _log);
        var masks = new SampleMasks([deleted, tenantRetention, policies, new RetentionOrigin(retention)]);
        var removable = new SampleMasks([deleted, logged]);
        sequence.Observe(manifest.State.LastSequence);
        sequence.Observe(tombstones.Last);
        sequence.Observe(options.Tier is null ? default : TierRecovery.FirstSequenceAt(services.Time.GetUtcNow()));

        // A block may be the only record of a deletion's sequence number, and would ignore a new deletion that reused it.
        sequence.Observe(published.Sets
            .SelectMany(set => set.All.Select(block => block.Meta).Concat(set.Excluded.Select(block => block.Meta)))
            .Max(meta => meta?.DeletionsThrough) ?? default);
        WalMetrics walMetrics = Own(new WalMetrics());
        StateFormat[] formats = [SchemaFile.Format, DatabaseFile.FormatOf(areLabels), MetadataFile.Format, ExemplarFile.Format, StateFormat.General];
        var stateFiles = new StateCheckpoints(_state, formats, files, directory, _log);
        stateFiles.Load(losses.Salvage);
        var exemplars = new ExemplarStore(_state, options.MaxExemplars, () => retention.OldestKeptTimestampNs, () => history.OldestKeptNs);

        using ITimer progressTimer = services.Time.CreateTimer(_ => LogProgress(started), null, ProgressInterval, ProgressInterval);
        var inBlocks = new SealedSeriesSource(published.Samples, masks, retention, published.Rollups, new WalHorizon(directory, files, manifest.State), view);
        view.StartServing(new TenantSeriesSource(inBlocks, tenantRetention));
        SemaphoreSlim work = Own(new SemaphoreSlim(0)); // released when a shard froze a memtable or needs a checkpoint
        (Shard[] shards, WalShare share, IReadOnlyList<WalReplayResult> replayed) =
            RecoverShards(published, losses, stateFiles, tombstones, sequence, work, walMetrics, started, cancellationToken);
        SchemaStore schema = OpenSchema(files, policies, losses);
        published.Files.Packer!.Catalogs = () => schema.State;
        stateFiles.TryWrite();
        clock.Initialize(NewestSampleNs(published.Samples, shards));
        StartRetention(history, published, new ScopeData(published, shards, share), isUnified);
        logged.Start();

        var changes = new EngineChanges(_changes, retention, clock, tenantRetention, policies, published.Rollups);
        var unlimited = new RetentionPolicy(null, [], clock);
        var stored = new EngineSeriesSource(shards, published.Samples, new SampleMasks([deleted]), unlimited, published.Rollups);
        var retained = new EngineSeriesSource(shards, published.Samples, removable, unlimited, published.Rollups);
        var epochs = new WriteEpochs();
        var series = new EngineSeriesSource(shards, published.Samples, masks, retention, published.Rollups)
        {
            Changes = changes,
            Retained = retained,
            Epochs = epochs,
            Rows = new RowSelector(published.Files.Packer),
        };
        var deletedSeries = new DeletedSeries(shards, series, tombstones.All);
        var statistics = new StatisticsReader(shards, published, tombstones, deletedSeries, new BlockShares(published, masks, tombstones, services.Time))
        {
            DeletedCounts = new DeletedCounts(shards, deletedSeries, services.Time),
        };
        StorageMetrics metrics = Own(new StorageMetrics(statistics.Read, statistics.ReadCorruption));
        if (rebuild is not null)
        {
            metrics.ManifestRebuilt();
        }

        metrics.ObserveLostFiles(() => losses.Count);
        metrics.ObserveDisks(() => DiskSpace.Of(services.Files, directory));
        metrics.TombstonesRepaired(tombstones.Corruptions.Count);
        var checkpointer = new Checkpointer(directory, files, tombstones, stateFiles, services.Time, walMetrics, _log);
        var flusher = new ShardFlusher(published, tombstones, checkpointer, services.Time, metrics, _log);
        var obsolete = new ObsoleteTombstones(tombstones, deleted, shards, published, directory);
        var snapshots = new SnapshotWriter(directory, published, shards, stateFiles, sequence, services.Time, _log);
        SeriesAdmission? admission = options.NewSeriesHeapLimit is not { } limit ? null : new SeriesAdmission(limit, services.Time, _log)
        {
            Guest = options.IsHeapLimitSet ? null : (MemoryBudget.Guest.ProcessBytes, () => shards.Sum(shard => (long)shard.Series.Count)),
        };
        var synthetic = new SyntheticFilter(published.Samples, new SampleMasks([deleted]));
        var appender = new EngineAppender(
            shards, epochs, () => _state.EndOf(StateKind.Schema), () => retention.OldestKeptTimestampNs, manifest.Require, _changes, synthetic.Apply,
            new WalWaits(shards, services.Time))
        {
            Admission = admission,
            IsReadOnly = Capture is not null,
        };
        _state.Start(appender, new StateOverflow(files, directory.Path));
        metrics.ObserveRejectedWrites(() => admission?.Rejections ?? 0);
        var space = new SpaceBudget(services.Files, directory, published, shards, share, () => OwnEntries.StateOf(files, directory));
        var flushing = new FlushWorker(shards, work, flusher, checkpointer, options.MemtableAge, options.CollectGarbage, services.Time, metrics, _log)
        {
            Admission = admission,
            Space = space,
        };
        var grace = new RetentionGrace(
            history, new GraceSurvey(history, published, shards, deleted, stored, space), files,
            () => shards.Select(shard => shard.WalOutage?.Cause).Append(flushing.Failure), services.Time, _log);
        grace.Save();
        metrics.ObserveRetentionGrace(() => grace.Last.Samples, () => grace.Last.Deadline);
        var decider = new RetentionDecider(logged, grace, options.RetentionSettings, published, space, appender, sequence, services.Time, _log)
        {
            ReadCommitted = options.ReadCommittedRetention,
            AreSettingsLost = losses.IsLost(StateFileTable.Settings.Name),
        };
        var compaction = new CompactionWorker(
            published, shards, removable, deleted, tombstones, obsolete, retention, grace, decider, options.RetentionBytes, sequence,
            services.Time, metrics, _log)
        {
            CleanUp = snapshots.Transfers.DeleteReleased,
        };
        compaction.Picker.IsInBurst = () => flushing.IsInBurst;
        flushing.OnBurstFlushed = () => compaction.Picker.SealsBefore = sequence.Last.Value + 1;
        var digester = new ContentDigester(series, published.Samples, shards, masks, retention, tenantRetention, policies, logged);
        var deleter = new SampleDeleter(shards, stored, deletedSeries, deleted, tombstones, sequence, _changes);
        var recovered = new RecoveredWal(replayed, rebuild?.Gone.Count ?? 0) { StateLoss = losses.StateDamage, LostFiles = losses.Replicated };
        TierHolder? holder = published.Files.Tier is null ? null : Own(new TierHolder(published.Files, directory, manifest, services.Time, _log));
        TierWorker? tiering = holder is null ? null : new TierWorker(published, shards, compaction, deleted, holder, services.Time, _log)
        {
            Transfer = new TierTransfer(published, shards, retained, compaction, deleter, deleted, sequence, holder),
            Recovery = new TierRecovery(published, flushing, compaction, deleter, deleted, retention, sequence, holder, _log),
        };
        return new StorageEngine(
            new StoredData(
                appender, series, _state, new MetadataStore(_state), exemplars, new DatabaseList(_state, areLabels, isUnified), schema, tenantRetention,
                policies, losses, new RetentionChanger(retention, compaction, _changes))
            {
                Periods = retention,
                Rows = new RowOwner(shards, published.Samples, series, tenantRetention, appender),
            },
            shards,
            flushing,
            compaction,
            tiering,
            deleter,
            snapshots,
            new WalSource(files, directory, shards, sequence, tombstones, deleter, snapshots, stateFiles) { Recovered = recovered, OpeningHolds = _holds },
            new RepairTools(published, shards, removable, flushing, compaction, digester, tombstones, detector => options.ScrubBytesPerSecond > 0
                ? new BackgroundScrub(published, compaction, detector, options.ScrubBytesPerSecond, options.ScrubInterval, services.Time, metrics, _log)
                : null),
            statistics,
            new ClosingMaintenance(shards, flushing, compaction, directory, services.Files, options.MemtableAge, services.Time),
            files,
            Capture is null ? _opened : [.. _opened, Capture]);
    }

    private T Own<T>(T part)
        where T : IDisposable
    {
        _opened.Insert(0, part);
        return part;
    }

    // Returns how databases are stored. That is decided before the first MANIFEST commit, after which the directory no longer counts as new.
    private (bool AreLabels, bool IsUnified) Initialize(IFileSystem files, ManifestKeeper manifest)
    {
        if (manifest.State.ShardCount == 0)
        {
            // A MANIFEST that was rebuilt without a WAL has no shard count either, but its blocks were written in the directory's own mode.
            if (options.LabelsDatabasesWhenNew && manifest.State.Blocks.IsEmpty)
            {
                DatabaseFile.CreateLabeled(files, directory.Path, options.UnifiesDefaultWhenNew);
            }

            files.SyncAncestors(directory.Path);
            manifest.Commit(new ManifestEdit { ShardCount = options.ShardCount });
        }

        bool areLabels = DatabaseFile.AreLabelsIn(files, directory.Path);
        return (areLabels, areLabels && UnifiedFile.IsIn(files, directory.Path));
    }

    private SchemaStore OpenSchema(IFileSystem files, PolicyRetention policies, LossTracker losses)
    {
        if (!IsNode) // a node's state must equal its primary's, from which it also restores a lost file
        {
            SeparationMarkers.Complete(_state, directory);
        }

        // The lost edits may have extended a retention policy, so none is enforced until an operator has checked them.
        var registrar = new FieldRegistrar(options.MaxFields, services.Time, _log);
        return new SchemaStore(_state, registrar, state => policies.Set(losses.IsSchemaLost ? SchemaState.Empty : state, isLocal: true))
        {
            LossWarning = losses.CatalogWarning,
            MayLackMarkers = losses.CatalogWarning is not null || SeparationMarkers.WasSchemaLost(files, directory),
        };
    }

    private PublishedBlocks OpenBlocks(IFileSystem files, ManifestKeeper manifest, SampleMasks rollupMasks, SampleMasks removableRollups)
    {
        StorageTier? tier = options.Tier is { } settings ? Own(new StorageTier(settings, services.Files, directory, services.Time, _log)) : null;
        tier?.Cache.DeleteFile();
        var blockFiles = new BlockFiles(directory, files, services.Time, services.Random, _log, options.Budget.MemoryBytes)
        {
            Tier = tier,
            SealsFieldValues = options.SealsFieldValues,
            Packer = new TablePacker(options.Packing),
        };
        BlockSet samples = BlockRecovery.Open(directory, manifest.State.Blocks, blockFiles, _log);
        BlockSet rollups = samples.Split(block => block.RollupNs > 0);
        samples.OnChanged = _changes.Record;
        rollups.OnChanged = _ => _changes.Record(TimeRange.All); // rollups also affect how the days around them are read
        var set = new RollupSet(options.RollupRules, rollups, rollupMasks) { Removable = removableRollups, OnHidden = () => _changes.Record(TimeRange.All) };
        return new PublishedBlocks(blockFiles, manifest, samples, set);
    }

    private void StartRetention(RetentionHistory history, PublishedBlocks published, ScopeData data, bool isUnified)
    {
        long formerBytes = options.StoredRetentionBytes ?? options.RetentionSettings.MaxBytes;
        history.PresumeSizeLimit(mayBeOlder: !isUnified, data.MayHaveHad(formerBytes) ? formerBytes : long.MaxValue);
        history.Set(options.RetentionSettings);
        foreach (long resolutionNs in published.Rollups.Blocks.All.Select(block => block.Meta.RollupNs).Except(published.Rollups.Periods.Keys))
        {
            history.Set(new RollupScope(resolutionNs), RetentionLimit.Unlimited);
        }

        history.Start(data.Exists);
        published.Rollups.HideExpired(history.Clock);
    }

    private void RequireTierFor(BlockSet blocks)
    {
        if (options.Tier is null && blocks.All.Count(block => block.IsTiered) is > 0 and int count)
        {
            string reason = Capture is null
                ? $"blocks in a storage tier: start the server with --storage-tier-url. {directory.TierFile} has the address that was last used."
                : "blocks in a storage tier, which ReadOnly cannot read. Query the server instead.";
            throw new DataFolderException(directory.Path, $"The data directory {directory.Path} has {count} {reason}");
        }
    }

    private (Shard[] Shards, WalShare Share, IReadOnlyList<WalReplayResult> Replayed) RecoverShards(
        PublishedBlocks published,
        LossTracker losses,
        StateCheckpoints stateFiles,
        TombstoneStore tombstones,
        SequenceCounter sequence,
        SemaphoreSlim work,
        WalMetrics walMetrics,
        long started,
        CancellationToken cancellationToken)
    {
        StorageOptions effective = options.ForExistingShards(published.Manifest.State.ShardCount, IsNode);
        var share = new WalShare(effective.ShardCount, options.RetentionSettings.MaxBytes);
        var walOptions = new WalOptions
        {
            SegmentBytes = effective.WalSegmentBytes,
            PreallocationBytes = (int)(Math.Min(effective.WalSegmentBytes, share.Bytes) / 16),
            RecyclesSegments = share.Bytes >= 8 * effective.WalSegmentBytes, // otherwise the spare files would displace much history
            SyncInterval = effective.WalSyncInterval,
        };
        var shardServices = new ShardServices(
            services.Time, () => new ShardMemtable(effective.MemtableLimit), () => work.Release(), effective.CheckpointInterval, share);
        for (int i = 0; i < options.OpeningHolds; i++)
        {
            _holds.Enqueue([]);
        }

        var recovery = new WalRecovery(directory, effective.ShardCount, published, tombstones, sequence, shardServices, walOptions, walMetrics, view, _log)
        {
            Losses = losses,
            State = _state,
            StateFiles = stateFiles,
            Holds = _holds,
        };
        Shard[] shards = recovery.Recover(cancellationToken);
        ulong lastWrite = Math.Max(recovery.LastWrite.Value, tombstones.Last.Value);
        Lineage.TryAddRun(published.Files.Files, directory, lastWrite, services.Time.GetUtcNow());
        published.Samples.LossWarning = losses.SampleWarning;
        published.Samples.LostRange = losses.IsWalLost ? new TimeRange(long.MinValue, Timestamps.FromDateTimeOffset(services.Time.GetUtcNow())) : null;
        UnlistedBlocks.Remove(directory, published, _log);
        long series = shards.Sum(shard => (long)shard.Series.Count);
        TimeSpan elapsed = services.Time.GetElapsedTime(started);
        StorageLog.Opened(_log, directory.Path, published.Samples.All.Length, series, recovery.SampleCount, elapsed.TotalMilliseconds);
        return (shards, share, recovery.Replayed);
    }

    private static long? NewestSampleNs(BlockSet blocks, Shard[] shards) => blocks.All.Select(block => block.Meta.Range)
        .Concat(shards.SelectMany(shard => shard.Memtables.OldestFirst).Select(memtable => memtable.Range))
        .Where(range => !range.IsEmpty)
        .Max(range => (long?)range.MaxTimeNs);

    private void LogProgress(long started)
    {
        double bytesPerSecond = view.ReplayedBytes / services.Time.GetElapsedTime(started).TotalSeconds;
        StorageLog.Replaying(_log, directory.Path, view, bytesPerSecond / (1 << 20));
    }

    private TombstoneStore OpenTombstones(IFileSystem files)
    {
        var tombstones = TombstoneStore.Open(files, directory.Path);
        if (tombstones.TornBytes > 0)
        {
            StorageLog.TombstonesTorn(_log, directory.Path, tombstones.TornBytes);
        }

        foreach (CorruptionException corruption in tombstones.Corruptions)
        {
            StorageLog.TombstonesRepaired(_log, corruption.Message);
        }

        return tombstones;
    }
}
