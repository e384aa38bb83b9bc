using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Flushing;

/// <summary>
/// The engine's background loop: flushes frozen memtables, oldest first, freezes those that have become old, lets idle series leave memory, and writes
/// checkpoints that are due.
/// Started by <see cref="Start"/>, stopped and awaited by <see cref="DisposeAsync"/>.
/// </summary>
/// <remarks>
/// A flush that fails is tried again after a pause: the memtable and its log stay until it succeeds, and writers of that shard are held back meanwhile.
/// </remarks>
internal sealed class FlushWorker : IAsyncDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan TickWhileIdleWait = TimeSpan.FromSeconds(1);

    // Longer than a request keeps handles before it appends; one that takes longer may have to write again.
    private static readonly TimeSpan ForgetGrace = TimeSpan.FromSeconds(2);

    // Series of which so many were worked on leave garbage worth collecting: by itself the collector would come only when the heap has grown by as much again.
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
    private readonly ITimer _timer;
    private Task _loop = Task.CompletedTask;
    private volatile bool _isFailing; // in the last round
    private int _seriesWorkedOn; // since garbage was collected: flushed, or gone from memory

    /// <summary>Creates a worker that is not running yet.</summary>
    /// <param name="shards">Whose memtables it flushes.</param>
    /// <param name="signal">Released when a memtable was frozen or a checkpoint is due.</param>
    /// <param name="flusher">Flushes them one by one.</param>
    /// <param name="checkpointer">Writes checkpoints.</param>
    /// <param name="memtableAge">How old a memtable may become before it is frozen.</param>
    /// <param name="collectsGarbage">Whether garbage is collected after work on many series.</param>
    /// <param name="time">The clock.</param>
    /// <param name="metrics">Where failures are counted.</param>
    /// <param name="log">Where they are told.</param>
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
        _signal = signal;
        _rounds = new FlushRounds(() => signal.Release());
        _flusher = flusher;
        _checkpointer = checkpointer;
        _memtableAge = memtableAge;
        _collectsGarbage = collectsGarbage;
        _time = time;
        _metrics = metrics;
        _log = log;
        _timer = time.CreateTimer(_ => signal.Release(), null, Tick, Tick);
    }

    /// <summary>Reports whether memory for series is short; null where there is no limit.</summary>
    public SeriesAdmission? Admission { get; init; }

    /// <summary>True if the last round of flushes failed.</summary>
    public bool IsFailing => _isFailing;

    /// <summary>Starts the loop.</summary>
    public void Start() => _loop = Task.Run(RunAsync);

    /// <summary>Freezes what is in memory now and waits until all of it is in blocks, whatever is written meanwhile.</summary>
    /// <exception cref="UnavailableException">A flush failed, and will be tried again by itself; or the engine is closing.</exception>
    public async Task FlushAllAsync(CancellationToken cancellationToken)
    {
        var unfrozen = new Queue<Shard>(_shards);
        List<(Shard Shard, FrozenMemtable Memtable)> waiting = [];
        switch (await _rounds.WaitUntilAsync(IsFlushed, cancellationToken).ConfigureAwait(false))
        {
            case OperationCanceledException closing:
                throw new UnavailableException("The database is closing; what is not in blocks stays in the log.", RetryAfterFailure, closing);
            case { } failure:
                throw new UnavailableException($"A flush failed and will be tried again: {failure.Message}", RetryAfterFailure, failure);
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

    /// <summary>Waits until no frozen memtable is left, unless flushes fail: then the failure is logged, and the samples stay in the WAL.</summary>
    public Task DrainAsync() =>
        _rounds.WaitUntilAsync(() => _isFailing || Array.TrueForAll(_shards, shard => shard.Memtables.Frozen.IsEmpty), CancellationToken.None);

    /// <summary>Stops after the flush under way, and waits for that.</summary>
    public async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync().ConfigureAwait(false);
        await _stop.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(false);
        _flusher.Dispose();
        _stop.Dispose();
    }

    /// <summary>Saves a shard's memory in a checkpoint, for the next start. Only once the loop has ended.</summary>
    public Task SaveAsync(Shard shard) => Task.Run(() => _checkpointer.WriteAsync(shard, CancellationToken.None));

    private async Task RunAsync()
    {
        await BackgroundLoop.RunAsync(RunRoundAsync, Tell, RetryAfterFailure, _time, _stop.Token).ConfigureAwait(false);
        _rounds.Close(new OperationCanceledException("The database is closing."));
    }

    private async Task RunRoundAsync()
    {
        Exception? failure = await TryFlushAsync().ConfigureAwait(false);
        _isFailing = failure is not null;
        _rounds.Finish(failure);
        foreach (Shard shard in _shards.Where(shard => shard.IsCheckpointDue))
        {
            await _checkpointer.WriteAsync(shard, _stop.Token).ConfigureAwait(false);
        }

        if (failure is null)
        {
            _timer.Change(Array.Exists(_shards, shard => shard.HasIdleWaiting) ? TickWhileIdleWait : Tick, Tick);
            await _signal.WaitAsync(_stop.Token).ConfigureAwait(false);
        }
        else
        {
            await Task.Delay(RetryAfterFailure, _time, _stop.Token).ConfigureAwait(false);
        }
    }

    // Those who wait for the round hear of whatever ended it, be it that there was no thread for it.
    private async Task<Exception?> TryFlushAsync()
    {
        try
        {
            return await OwnThread.RunAsync(FlushAll).ConfigureAwait(false);
        }
        catch (Exception failure) when (!_stop.IsCancellationRequested)
        {
            Tell(failure);
            return failure;
        }
    }

    // One shard's trouble holds back no other, and one round flushes only what was frozen when it reached the shard.
    private Exception? FlushAll()
    {
        Exception? failure = null;
        MakeRoom();
        foreach (Shard shard in _shards)
        {
            Exception? trouble = Try(() => FlushFrozen(shard));
            failure ??= trouble;
            trouble = Try(() => ForgetIdleSeries(shard));
            failure ??= trouble;
        }

        CollectGarbage();
        return failure;
    }

    // Whatever it was: the memtable and its log are still there, writers are held back once two of them wait, and the log tells.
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
            Tell(failure);
            return failure;
        }
    }

    private void Tell(Exception failure)
    {
        _metrics.FlushFailed();
        if (FolderGoneException.Behind(failure) is { } gone)
        {
            StorageLog.FolderGone(_log, gone.Message);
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
            _seriesWorkedOn += _flusher.Flush(shard, frozen, _stop.Token);
        }
    }

    private void ForgetIdleSeries(Shard shard)
    {
        long started = _time.GetTimestamp();
        int forgotten = shard.ForgetIdleSeries(ForgetGrace);
        if (forgotten > 0)
        {
            StorageLog.Forgotten(_log, forgotten, shard.Index, shard.Series.Count, _time.GetElapsedTime(started).TotalMilliseconds);
        }

        _seriesWorkedOn += forgotten;
    }

    // The garbage that merges and requests left makes room for a flush of many series, and for series that come meanwhile; nothing is moved for that.
    private void MakeRoom()
    {
        int series = _shards.Where(shard => !shard.Memtables.Frozen.IsEmpty).Sum(shard => shard.Series.Count);
        if (_collectsGarbage && !_isFailing && series >= MinSeriesToCollect)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: true, compacting: false);
        }
    }

    // Not before idle series have left, too, a few seconds after a flush: while the collector compacts, part of the heap is in memory twice, and that
    // should not come on top of memtables.
    private void CollectGarbage()
    {
        if (_collectsGarbage && _seriesWorkedOn >= MinSeriesToCollect && !Array.Exists(_shards, shard => shard.HasIdleWaiting))
        {
            _seriesWorkedOn = 0;
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            NativeHeap.Trim();
        }
    }
}
