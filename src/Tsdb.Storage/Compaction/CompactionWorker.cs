using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Compaction;

/// <summary>
/// The background loop that compacts blocks and applies retention. It is the only component that removes blocks. Started by <see cref="Start"/>, stopped and
/// awaited by <see cref="DisposeAsync"/>.
/// </summary>
/// <remarks>A failed compaction is retried: its inputs remain until the MANIFEST lists its outputs.</remarks>
internal sealed class CompactionWorker : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryAfterFailure = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetrySettling = TimeSpan.FromSeconds(1);

    private readonly PublishedBlocks _published;
    private readonly TombstoneStore _tombstones;
    private readonly ObsoleteTombstones _obsolete;
    private readonly SequenceCounter _sequence;
    private readonly TimeProvider _time;
    private readonly StorageMetrics _metrics;
    private readonly ILogger _log;
    private readonly CompactionPlanner _planner;
    private readonly BlockExpiry _expiry;
    private readonly SizeLimitKeeper _size;
    private readonly CompactionThrottle _throttle;
    private readonly HiddenBlocks _hidden;
    private readonly IdleDecoders _idleDecoders;
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _exclusive = new(1, 1); // held while blocks are compacted or removed
    private PendingReplacement? _pending; // written but not yet committed to the MANIFEST; guarded by _turn
    private Task _loop = Task.CompletedTask;

    /// <summary>Creates a worker that is not running yet.</summary>
    /// <param name="published">The blocks.</param>
    /// <param name="shards">The shards, whose unflushed writes limit which blocks can be compacted.</param>
    /// <param name="masks">The samples that compaction drops.</param>
    /// <param name="deleted">The subset of those samples that was deleted.</param>
    /// <param name="tombstones">The tombstones, one of the sources of the masks.</param>
    /// <param name="obsolete">Drops tombstones that have been fully applied.</param>
    /// <param name="retention">The retention policy.</param>
    /// <param name="grace">The grace periods.</param>
    /// <param name="decider">Decides when expired data is removed.</param>
    /// <param name="maxBytes">The size limit; null for unlimited.</param>
    /// <param name="sequence">Used to detect ongoing writes.</param>
    /// <param name="time">The clock.</param>
    /// <param name="metrics">The metrics.</param>
    /// <param name="log">The logger.</param>
    public CompactionWorker(
        PublishedBlocks published,
        Shard[] shards,
        SampleMasks masks,
        DeletedSamples deleted,
        TombstoneStore tombstones,
        ObsoleteTombstones obsolete,
        RetentionPolicy retention,
        RetentionGrace grace,
        RetentionDecider decider,
        long? maxBytes,
        SequenceCounter sequence,
        TimeProvider time,
        StorageMetrics metrics,
        ILogger log)
    {
        _published = published;
        _tombstones = tombstones;
        _obsolete = obsolete;
        _sequence = sequence;
        _time = time;
        _metrics = metrics;
        _log = log;
        (Grace, Decider) = (grace, decider);
        _hidden = new HiddenBlocks(published, masks, deleted, tombstones, decider.Logged);
        CompactionPicker picker = Picker = new CompactionPicker(retention.Longest, maxBytes);
        if (published.Files.Tier is { } tier)
        {
            TierWindows = new TierWindows(tier.Options.After, picker.LongestTier, picker.MaxBytes, time);
            picker.IsLeftOut = TierWindows.Includes;
        }

        var backlog = new RollupBacklog(published, shards, retention, decider.Logged.Hold, sequence);
        _planner = new CompactionPlanner(published, shards, masks, _hidden, decider.Logged, backlog, picker, TierWindows, time, log);
        _expiry = new BlockExpiry(published, decider.Logged, grace.History.Clock, log);
        _size = new SizeLimitKeeper(decider.Space, decider, _expiry);
        decider.Space.OnFlushed = _size.Request;
        _throttle = new CompactionThrottle(sequence, time);
        _idleDecoders = new IdleDecoders(published.Samples, time);
    }

    /// <summary>What is due for the storage tier; null if there is none.</summary>
    public TierWindows? TierWindows { get; }

    /// <summary>The grace periods of shortened retentions.</summary>
    public RetentionGrace Grace { get; }

    /// <summary>Picks the compactions of local blocks.</summary>
    public CompactionPicker Picker { get; }

    /// <summary>Decides what retention removes.</summary>
    public RetentionDecider Decider { get; }

    /// <summary>Runs before each background round, to free the space of files that are no longer used.</summary>
    public Action CleanUp { private get; init; } = () => { };

    /// <summary>Starts the loop.</summary>
    public void Start() => _loop = Task.Run(RunAsync);

    /// <summary>Runs an unthrottled full compaction of all writes so far, and removes all samples deleted so far from the local blocks.</summary>
    /// <exception cref="UnavailableException">A compaction failed or the engine is closing. No data is lost.</exception>
    public Task SettleAsync(CancellationToken cancellationToken) =>
        RunUnthrottledAsync(
            stop =>
            {
                SequenceNumber last = _sequence.Last; // ignore later writes, or this might never finish
                Compact(() => _planner.NextToSettle(last), WithDeletedByNow(includesTiered: false), stop);
            },
            cancellationToken);

    /// <summary>Runs a background round now, unthrottled, as far as its compactions read at most a number of samples in total.</summary>
    /// <param name="maxSamples">The limit. Expired blocks are removed regardless.</param>
    /// <param name="sealsFlushed">True if the flushed blocks must not wait for further ones.</param>
    /// <exception cref="UnavailableException">A compaction failed. No data is lost.</exception>
    public Task CatchUpAsync(long maxSamples, bool sealsFlushed)
    {
        if (sealsFlushed)
        {
            Picker.SealsBefore = _sequence.Last.Value + 1;
            Picker.IsInBurst = () => false;
        }

        return _published.Samples.All.IsEmpty && _published.Rollups.Blocks.All.IsEmpty
            ? Task.CompletedTask
            : RunUnthrottledAsync(stop => Compact(Affordable(_planner.Next), Affordable(_planner.NextToReclaim), stop), CancellationToken.None);

        Func<PlannedCompaction?> Affordable(Func<PlannedCompaction?> next) => () =>
        {
            PlannedCompaction? compaction = next() is { } due && due.Job.SampleCount <= maxSamples ? due : null;
            maxSamples -= compaction?.Job.SampleCount ?? 0;
            return compaction;
        };
    }

    /// <summary>Reclaims the disk space of samples deleted so far, unthrottled, without combining blocks.</summary>
    /// <exception cref="UnavailableException">A block could not be written or the engine is closing. No data is lost.</exception>
    public Task ReclaimAsync(bool includesTiered, CancellationToken cancellationToken) => RunUnthrottledAsync(
        stop =>
        {
            Func<PlannedCompaction?> next = WithDeletedByNow(includesTiered);
            Drop(stop);
            Reclaim(next, stop);
        },
        cancellationToken);

    /// <summary>Ends the grace periods, and reclaims the disk space that the next background round would, unthrottled.</summary>
    /// <exception cref="UnavailableException">A block could not be written, the engine is closing, or retention is suspended.</exception>
    public async Task EndGraceAsync(CancellationToken cancellationToken)
    {
        if (Decider.IsSuspended)
        {
            throw new UnavailableException(
                "Retention deletes nothing, because the file SETTINGS was lost. Check the retention settings, stop the server, and run tsdb repair.",
                retryAfter: TimeSpan.FromMinutes(1));
        }

        await RunUnthrottledAsync(
            stop =>
            {
                Drop(stop);
                Reclaim(_planner.NextToReclaim, stop);
            },
            cancellationToken,
            endsGrace: true).ConfigureAwait(false);
    }

    /// <summary>Runs work while no block is compacted or removed and no tombstone is dropped. A compaction in flight finishes first, unthrottled.</summary>
    /// <param name="work">Receives an action that commits a replacement, and a token that is also canceled when the engine closes.</param>
    /// <param name="cancellationToken">Cancels the wait and the work.</param>
    public async Task<T> RunExclusivelyAsync<T>(Func<Action<PendingReplacement>, CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        _throttle.BeginUnthrottled();
        try
        {
            await _exclusive.WaitAsync(linked.Token).ConfigureAwait(false);
        }
        finally
        {
            _throttle.EndUnthrottled();
        }

        try
        {
            CommitPending();
            return await work(Commit, linked.Token).ConfigureAwait(false);
        }
        finally
        {
            _exclusive.Release();
        }
    }

    private Func<PlannedCompaction?> WithDeletedByNow(bool includesTiered)
    {
        SequenceNumber last = _tombstones.Last;
        return () => _planner.NextWithDeleted(last, includesTiered);
    }

    private async Task RunUnthrottledAsync(Action<CancellationToken> work, CancellationToken cancellationToken, bool endsGrace = false)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        _throttle.BeginUnthrottled(); // also unthrottles a compaction in flight
        try
        {
            await _exclusive.WaitAsync(linked.Token).ConfigureAwait(false);
            try
            {
                _planner.AvoidsTier = false;
                await (endsGrace ? DedicatedThread.RunAsync(Grace.End) : Task.CompletedTask).ConfigureAwait(false);
                Decider.Request();
                await Decider.DecideAsync(isOrdered: endsGrace, linked.Token).ConfigureAwait(false);
                await DedicatedThread.RunAsync(() => work(linked.Token)).ConfigureAwait(false);
            }
            finally
            {
                _exclusive.Release();
            }
        }
        catch (OperationCanceledException closing) when (!cancellationToken.IsCancellationRequested)
        {
            throw new UnavailableException("The database is closing; its blocks are unchanged.", RetrySettling, closing);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            ReportFailure(failure);
            throw new UnavailableException(
                $"Compaction failed and will be retried; no data is lost: {failure.Message}", RetrySettling, failure);
        }
        finally
        {
            _throttle.EndUnthrottled();
        }
    }

    /// <summary>Stops the worker, canceling any compaction in flight. Once this completes, the blocks may be released.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(false);
        await _exclusive.WaitAsync().ConfigureAwait(false); // waits for a manual compaction
        _pending?.Release();
        Grace.Close();
        _exclusive.Dispose();
        _stop.Dispose();
    }

    // Any failure is logged and retried; the inputs remain intact.
    private Task RunAsync() => Task.WhenAll(
        new BackgroundLoop("compaction", TimeSpan.Zero, _time, new Backoff(RetryAfterFailure)).RunAsync(RunRoundAsync, ReportFailure, _stop.Token),
        new BackgroundLoop("size_limit", TimeSpan.Zero, _time, new Backoff(RetrySettling))
            .RunAsync(() => _size.CheckWhenDueAsync(_exclusive, CommitPending, _stop.Token), _log, _stop.Token));

    private async Task RunRoundAsync()
    {
        if (Grace.IsUnsurveyed)
        {
            await DedicatedThread.RunAsync(Grace.Read).ConfigureAwait(false); // warns right after startup, without delaying it
        }

        await Task.Delay(Interval, _time, _stop.Token).ConfigureAwait(false);
        await _exclusive.WaitAsync(_stop.Token).ConfigureAwait(false);
        try
        {
            _idleDecoders.Release();
            CleanUp();
            await Decider.DecideAsync(isOrdered: false, _stop.Token).ConfigureAwait(false);
            await DedicatedThread.RunAsync(() => Compact(_planner.Next, _planner.NextToReclaim, _stop.Token)).ConfigureAwait(false);
        }
        catch (UnavailableException outage) when (_planner.AvoidsTier)
        {
            TierLog.Delayed(_log, outage.Message); // the next round continues without the tiered blocks
        }
        finally
        {
            _exclusive.Release();
        }
    }

    private void Compact(Func<PlannedCompaction?> next, Func<PlannedCompaction?> reclaim, CancellationToken cancellationToken)
    {
        Drop(cancellationToken);
        try
        {
            CompactAll(next, cancellationToken);
        }
        catch (IOException failure) when (_pending is null && Grace.IsDiskFull(failure))
        {
            Reclaim(reclaim, cancellationToken); // may need less space, and frees some
            throw;
        }

        Reclaim(reclaim, cancellationToken);
    }

    // Free disk space before using more: the disk may be full.
    private void Drop(CancellationToken cancellationToken)
    {
        _tombstones.Record(); // retries an earlier failed write
        CommitPending();
        try
        {
            CompactAll(_planner.NextToRollUp, cancellationToken);
        }
        finally
        {
            // A rollup that has no room must not keep the other days from expiring.
            if (_pending is null && !cancellationToken.IsCancellationRequested)
            {
                _expiry.DropExpired();
                _expiry.DropHidden(_hidden.FullyHidden());
            }
        }
    }

    private void Reclaim(Func<PlannedCompaction?> next, CancellationToken cancellationToken)
    {
        CompactAll(next, cancellationToken);
        _obsolete.Drop();
    }

    private void CompactAll(Func<PlannedCompaction?> next, CancellationToken cancellationToken)
    {
        while (next() is { } compaction)
        {
            try
            {
                _size.Run(compaction, Compact, cancellationToken);
                Grace.Review(); // a backlog of compactions must not delay the warning
            }
            catch (CorruptionException corruption)
            {
                _planner.Exclude(compaction, corruption);
            }
            catch (IOException failure) when (Grace.IsDiskFull(failure))
            {
                throw new IOException(_hidden.DescribeSpaceToRewrite(compaction.Inputs), failure);
            }
            catch (UnavailableException) when (compaction.Inputs.Any(input => input.IsTiered))
            {
                _planner.AvoidsTier = true;
                throw;
            }
        }
    }

    // The inputs need no references, because only this worker removes blocks.
    private void Compact(PlannedCompaction compaction, CancellationToken cancellationToken)
    {
        long started = _time.GetTimestamp();
        SequenceNumber deletionsThrough = _tombstones.Last; // read before the masks, which may include later deletions
        using var compactor = new BlockCompactor(compaction.Job, compaction.Inputs, compaction.Masks, deletionsThrough, _published.Files);
        _throttle.IsBehind = CompactionPicker.IsBacklog(compaction.Job);
        _throttle.Resume();
        while (compactor.Advance(cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (!_size.TryCheckDuring(compaction, cancellationToken))
            {
                return;
            }

            _throttle.PauseIfDue(cancellationToken);
        }

        _pending = new PendingReplacement(compaction.Set, compaction.Removed, compactor.TakeOutputs()) { ReleasesRemoved = true };
        (long readBytes, long writtenBytes, int outputs) = (compaction.Inputs.Sum(block => block.Meta.SizeBytes), _pending.SizeBytes, _pending.Added.Count);
        CommitPending();
        TimeSpan elapsed = _time.GetElapsedTime(started);
        _metrics.Compacted(compaction.Job.SampleCount, writtenBytes, elapsed);
        StorageLog.Compacted(
            _log, compaction.Job.RollUp is null ? "Compacted" : "Rolled up", compaction.Inputs.Count, outputs, compaction.Job.Level,
            compaction.Job.SampleCount, readBytes, writtenBytes, elapsed.TotalMilliseconds);
    }

    private void Commit(PendingReplacement replacement)
    {
        _pending = replacement;
        CommitPending();
    }

    private void CommitPending()
    {
        if (_pending is { } pending)
        {
            _published.Manifest.CommitReplacement(pending.Change);
            _pending = null;
            pending.Set.Replace(pending.Removed, pending.Added);
            pending.Set.RemoveExcluded(pending.Excluded); // afterwards, so that a reader finds the replacement or gets a warning
            foreach (ExcludedBlock excluded in pending.Excluded)
            {
                _published.Files.Delete(excluded.Id);
            }
        }
    }

    private void ReportFailure(Exception failure)
    {
        _metrics.CompactionFailed();
        Grace.EndIfDiskFull(failure);
        if (DirectoryMissingException.FindIn(failure) is { } gone)
        {
            StorageLog.DirectoryMissing(_log, gone.Message);
        }
        else
        {
            StorageLog.CompactionFailed(_log, failure);
        }
    }
}
