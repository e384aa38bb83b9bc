using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Flushing;

/// <summary>
/// The engine's background loop: flushes frozen memtables, oldest first, freezes aged ones, evicts idle series, and writes due checkpoints. Started by
/// <see cref="Start"/>, stopped and awaited by <see cref="DisposeAsync"/>.
/// </summary>
/// <remarks>
/// A failed flush is retried after a delay. The memtable and its WAL are kept until it succeeds, and the shard's writers get backpressure meanwhile.
/// </remarks>
internal sealed class FlushWorker : IAsyncDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan EvictionTick = TimeSpan.FromSeconds(1);

    // Longer than a request normally holds series handles before it appends; a slower request may have to retry.
    private static readonly TimeSpan EvictionGrace = TimeSpan.FromSeconds(2);

    // Flushing or evicting this many series leaves enough garbage to force a collection; otherwise the GC would wait until the heap has doubled.
    private const int MinSeriesToCollect = 25_000;

    // While new series are rejected, series without writes for this long are evicted. Most scrape intervals are shorter.
    private static readonly TimeSpan IdleUnderPressure = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan RetryAfterFailure = TimeSpan.FromSeconds(1);

    private readonly Shard[] _shards;
    private readonly ShardFlusher _flusher;
    private readonly Checkpointer _checkpointer;
    private readonly TimeSpan _memtableAge;
    private readonly bool _collectsGarbage;
    private readonly TimeProvider _time;
    private readonly StorageMetrics _metrics;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _signal;
    private readonly FlushRounds _rounds;
    private readonly BurstDetector _bursts;
    private readonly HeapWatch _heap;
    private readonly ITimer _timer;
    private Task _loop = Task.CompletedTask;
    private volatile Exception? _failure; // in the last round
    private volatile bool _isInBurst;
    private bool _isAfterBurst; // until a round has flushed everything
    private int _seriesSinceCollection; // series flushed or evicted since the last forced collection
    private long _seriesAtCollection; // series in memory at that collection, or at startup

    /// <summary>Creates a worker that is not running yet.</summary>
    /// <param name="shards">The shards to flush.</param>
    /// <param name="signal">Released when a memtable was frozen or a checkpoint is due.</param>
    /// <param name="flusher">Flushes one memtable at a time.</param>
    /// <param name="checkpointer">Writes checkpoints.</param>
    /// <param name="memtableAge">The age at which a memtable is frozen.</param>
    /// <param name="collectsGarbage">Whether garbage is collected after work on many series.</param>
    /// <param name="time">The clock.</param>
    /// <param name="metrics">Counts failures.</param>
    /// <param name="log">Logs failures.</param>
    public FlushWorker(
        Shard[] shards,
        SemaphoreSlim signal,
        ShardFlusher flusher,
        Checkpointer checkpointer,
        TimeSpan memtableAge,
        bool collectsGarbage,
        TimeProvider time,
        StorageMetrics metrics,
        ILogger log)
    {
        _shards = shards;
        _seriesAtCollection = SeriesCount;
        _signal = signal;
        _rounds = new FlushRounds(() => signal.Release());
        _flusher = flusher;
        _checkpointer = checkpointer;
        _memtableAge = memtableAge;
        _collectsGarbage = collectsGarbage;
        _time = time;
        _metrics = metrics;
        _log = log;
        _bursts = new BurstDetector(time, shards.SelectMany(shard => shard.Memtables.OldestFirst).Sum(memtable => memtable.SampleCount));
        _heap = new HeapWatch(time);
        _timer = time.CreateTimer(_ => Wake(), null, Tick, Tick);
    }

    /// <summary>Reports memory pressure from series; null if there is no limit.</summary>
    public SeriesAdmission? Admission { get; init; }

    /// <summary>Follows the rounds, for the size limit.</summary>
    public required SpaceBudget Space { private get; init; }

    /// <summary>Called when the writes of a burst are all in blocks. Set before <see cref="Start"/>.</summary>
    public Action OnBurstFlushed { private get; set; } = () => { };

    /// <summary>True from the first round of a burst until its writes are all in blocks.</summary>
    public bool IsInBurst => _isInBurst;

    /// <summary>True if the last round of flushes failed.</summary>
    public bool IsFailing => _failure is not null;

    /// <summary>Why the last round of flushes failed; null if it succeeded.</summary>
    public Exception? Failure => _failure;

    private long SeriesCount => _shards.Sum(shard => (long)shard.Series.Count);

    /// <summary>Starts the loop.</summary>
    public void Start() => _loop = Task.Run(RunAsync);

    /// <summary>Freezes the current memtables and waits until they are flushed, regardless of concurrent writes.</summary>
    /// <exception cref="UnavailableException">A flush failed and will be retried automatically, or the engine is closing.</exception>
    public async Task FlushAllAsync(CancellationToken cancellationToken)
    {
        var unfrozen = new Queue<Shard>(_shards);
        List<(Shard Shard, FrozenMemtable Memtable)> waiting = [];
        switch (await _rounds.WaitUntilAsync(IsFlushed, cancellationToken).ConfigureAwait(false))
        {
            case OperationCanceledException closing:
                throw new UnavailableException("The database is closing; unflushed samples remain in the WAL.", RetryAfterFailure, closing);
            case { } failure:
                throw new UnavailableException($"A flush failed and will be retried: {failure.Message}", RetryAfterFailure, failure);
        }

        // A shard with too many frozen memtables can freeze another one only after a round.
        bool IsFlushed()
        {
            while (unfrozen.Count > 0 && unfrozen.Peek().TryRotate(TimeSpan.Zero))
            {
                Shard shard = unfrozen.Dequeue();
                waiting.AddRange(shard.Memtables.Frozen.Select(frozen => (shard, frozen)));
            }

            return unfrozen.Count == 0 && !waiting.Exists(one => one.Shard.Memtables.Frozen.Contains(one.Memtable));
        }
    }

    /// <summary>Waits until no frozen memtable is left. If flushes fail, the failure is logged and the samples stay in the WAL.</summary>
    public Task DrainAsync() =>
        _rounds.WaitUntilAsync(() => IsFailing || Array.TrueForAll(_shards, shard => shard.Memtables.Frozen.IsEmpty), CancellationToken.None);

    /// <summary>Stops the loop and waits for the flush in progress.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(false);
        await _timer.DisposeAsync().ConfigureAwait(false); // after the loop, which sets it
        _flusher.Dispose();
        _stop.Dispose();
    }

    /// <summary>Checkpoints a shard for the next startup. Call only after the loop has ended.</summary>
    public Task SaveAsync(Shard shard) => Task.Run(() => _checkpointer.WriteAsync(shard, CancellationToken.None));

    private void Wake()
    {
        if (_signal.CurrentCount == 0)
        {
            _signal.Release();
        }
    }

    private async Task RunAsync()
    {
        await new BackgroundLoop("flush", TimeSpan.Zero, _time, new Backoff(RetryAfterFailure))
            .RunAsync(RunRoundAsync, ReportFailure, _stop.Token).ConfigureAwait(false);
        _rounds.Close(new OperationCanceledException("The database is closing."));
    }

    private async Task RunRoundAsync()
    {
        _isAfterBurst |= _bursts.HasEnded(_shards.Sum(shard => shard.Appended.Floats + shard.Appended.Others), SeriesCount);
        _isInBurst = _bursts.IsOngoing;
        Space.BeforeFlush();
        Exception? failure = await TryFlushAsync().ConfigureAwait(false);
        _failure = failure;
        _rounds.Finish(failure);
        await Space.AfterFlushAsync(failure, _stop.Token).ConfigureAwait(false);
        if (_isAfterBurst && failure is null)
        {
            _isAfterBurst = false;
            OnBurstFlushed();
            _isInBurst = false;
            await Task.WhenAll(_shards.Select(shard => shard.TrimWalAsync(_stop.Token))).ConfigureAwait(false);
        }

        foreach (Shard shard in _shards.Where(shard => shard.IsCheckpointDue))
        {
            await _checkpointer.WriteAsync(shard, _stop.Token).ConfigureAwait(false);
        }

        if (failure is null)
        {
            _timer.Change(Array.Exists(_shards, shard => shard.HasPendingEviction) ? EvictionTick : Tick, Tick);
            await _signal.WaitAsync(_stop.Token).ConfigureAwait(false);
        }
        else
        {
            await Task.Delay(RetryAfterFailure, _time, _stop.Token).ConfigureAwait(false);
        }
    }

    // Report every failure to the round's waiters, including a failure to start the thread.
    private async Task<Exception?> TryFlushAsync()
    {
        try
        {
            return await DedicatedThread.RunAsync(FlushAll).ConfigureAwait(false);
        }
        catch (Exception failure) when (!_stop.IsCancellationRequested)
        {
            ReportFailure(failure);
            return failure;
        }
    }

    // A failure in one shard does not block the others. A round flushes only the memtables that were frozen when it reached the shard.
    private Exception? FlushAll()
    {
        Exception? failure = null;
        if (_isAfterBurst)
        {
            // All before any flush, so that the writes meanwhile do not keep a block from being compacted.
            Array.ForEach(_shards, shard => shard.TryRotate(TimeSpan.Zero));
        }

        CollectBeforeFlush();
        foreach (Shard shard in _shards)
        {
            Exception? error = Try(() => FlushFrozen(shard));
            failure ??= error;
            error = Try(() => EvictIdleSeries(shard));
            failure ??= error;
        }

        CollectGarbage();
        return failure;
    }

    // Any exception can be retried: the memtable and its WAL remain, writers get backpressure once two memtables are waiting, and the failure is logged.
    private Exception? Try(Action work)
    {
        try
        {
            _stop.Token.ThrowIfCancellationRequested();
            work();
            return null;
        }
        catch (Exception failure) when (!_stop.IsCancellationRequested)
        {
            ReportFailure(failure);
            return failure;
        }
    }

    private void ReportFailure(Exception failure)
    {
        _metrics.FlushFailed();
        if (DirectoryMissingException.FindIn(failure) is { } gone)
        {
            StorageLog.DirectoryMissing(_log, gone.Message);
        }
        else
        {
            StorageLog.FlushFailed(_log, failure);
        }
    }

    private void FlushFrozen(Shard shard)
    {
        shard.TryRotate(_memtableAge);
        if (Admission?.HasRejectedWithin(IdleUnderPressure) == true)
        {
            shard.EndGeneration(IdleUnderPressure);
        }

        foreach (FrozenMemtable frozen in shard.Memtables.Frozen)
        {
            _seriesSinceCollection += _flusher.Flush(shard, frozen, _stop.Token);
        }
    }

    private void EvictIdleSeries(Shard shard)
    {
        long started = _time.GetTimestamp();
        int evicted = shard.EvictIdleSeries(EvictionGrace);
        if (evicted > 0)
        {
            StorageLog.SeriesEvicted(_log, evicted, shard.Index, shard.Series.Count, _time.GetElapsedTime(started).TotalMilliseconds);
        }

        _seriesSinceCollection += evicted;
    }

    // A non-compacting collection of compaction and request garbage frees memory for a large flush and for series created during it.
    private void CollectBeforeFlush()
    {
        int series = _shards.Where(shard => !shard.Memtables.Frozen.IsEmpty).Sum(shard => shard.Series.Count);
        if (_collectsGarbage && !IsFailing && series >= MinSeriesToCollect)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: true, compacting: false);
        }
    }

    // Wait until idle series are evicted, a few seconds after a flush: a compacting GC temporarily duplicates part of the heap, which should not coincide with
    // full memtables.
    private void CollectGarbage()
    {
        // Growing hash tables leave garbage too. Requiring twice the series bounds the number of these collections.
        long series = SeriesCount;
        bool isDue = _seriesSinceCollection >= MinSeriesToCollect || series >= (2 * _seriesAtCollection) + MinSeriesToCollect;
        if (_collectsGarbage && !Array.Exists(_shards, shard => shard.HasPendingEviction)
            && (isDue || _heap.IsCollectionDue(GC.GetGCMemoryInfo().TotalCommittedBytes, GC.GetTotalAllocatedBytes())))
        {
            (_seriesSinceCollection, _seriesAtCollection) = (0, series);
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            NativeHeap.Trim();
            _heap.OnCollected(GC.GetGCMemoryInfo().TotalCommittedBytes);
        }
    }
}
