using Tsdb.Client.Transport;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Records;

namespace Tsdb.Client.Writing;

/// <summary>The bounded queue between the writing threads and the one sender, and the callers that wait for it to drain. Thread-safe.</summary>
/// <param name="options">The settings.</param>
/// <param name="connection">Explains why samples are not acknowledged.</param>
internal sealed class SampleBuffer(TsdbClientOptions options, Connection connection) : IDisposable
{
    private const long LineBytesPerSample = 64; // the size of a record is unbounded, so a count alone would not limit the memory

    private readonly object _gate = new(); // guards all fields; a monitor, because writers wait on it for space
    private readonly SemaphoreSlim _due = new(0, 1);
    private readonly int _maxBatchSamples = Math.Max(options.MaxBufferedSamples / 2, 1); // so that writers can continue while one is sent
    private readonly long _maxLineBytes = Math.Max(options.MaxBufferedSamples * LineBytesPerSample, 2L * options.MaxBatchBytes);
    private readonly SeriesCache _series = new(options.Database);
    private readonly Queue<Batch> _full = [];
    private readonly Stack<Batch> _spare = [];
    private readonly List<Waiter> _waiters = [];
    private Batch _open = new(options.MaxBatchBytes);
    private long _written; // all counts are since the start
    private long _completed; // acknowledged or rejected
    private long _requested; // to be sent without waiting for a full batch
    private long _lineBytes; // of the unacknowledged records
    private long? _sendingSince; // when the batch in flight was taken
    private PartialWriteException? _unreported;
    private bool _isClosed;

    /// <summary>The number of unacknowledged samples and records.</summary>
    public long Count
    {
        get
        {
            lock (_gate)
            {
                return _written - _completed;
            }
        }
    }

    private TimeSpan Stalled => _sendingSince is { } since ? options.TimeProvider.GetElapsedTime(since) : TimeSpan.Zero;

    public void Add(string metric, ReadOnlySpan<(string Name, string Value)> labels, long timestampNs, double value)
    {
        lock (_gate)
        {
            WaitForSpace();
            Append(_series.Get(metric, labels), timestampNs, value);
        }
    }

    public void Add(LabelSet labels, long timestampNs, double value)
    {
        lock (_gate)
        {
            WaitForSpace();
            Append(_series.Get(labels), timestampNs, value);
        }
    }

    public void Add(string database, RecordLine line)
    {
        ReadOnlySpan<byte> text = line.Text;
        lock (_gate)
        {
            WaitForSpace();
            while (!_open.TryAdd(database, text, line)) // an empty batch accepts any record
            {
                CloseFullBatch();
            }

            _lineBytes += text.Length;
            CountWrite();
        }
    }

    /// <summary>Rejects further samples.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Waits until the samples added so far are acknowledged or rejected.</summary>
    /// <param name="timeout">How long one batch may be unacknowledged.</param>
    /// <param name="minWait">How long to wait even if it has been, so that the sender can notice a server that has just returned.</param>
    /// <param name="reports">Whether to return the rejections that no call has returned yet. Concurrent calls all get those of their samples.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">The timeout passed.</exception>
    public async Task<PartialWriteException?> DrainAsync(TimeSpan timeout, TimeSpan minWait, bool reports, CancellationToken cancellationToken)
    {
        Waiter waiter;
        lock (_gate)
        {
            waiter = new Waiter(_written, reports) { Rejected = reports ? TakeUnreported() : null };
            if (_completed == _written)
            {
                return waiter.Rejected;
            }

            _waiters.Add(waiter);
            _requested = _written;
            Wake();
        }

        try
        {
            for (; !waiter.Done.Task.IsCompleted; minWait = TimeSpan.Zero)
            {
                Task waiting = waiter.Done.Task.WaitAsync(TimeLeft(waiter, timeout, minWait), options.TimeProvider, cancellationToken);
                await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancellationToken.ThrowIfCancellationRequested();
            }

            return await waiter.Done.Task.ConfigureAwait(false) ? waiter.Rejected : throw new ObjectDisposedException(typeof(ITsdb).FullName);
        }
        catch
        {
            lock (_gate)
            {
                _waiters.Remove(waiter);
                _unreported = PartialWriteException.Combine(waiter.Rejected, _unreported);
            }

            throw;
        }
    }

    /// <summary>Waits for the samples so far, but only briefly for a server that has stalled.</summary>
    /// <exception cref="TsdbException">Samples are unacknowledged, or were rejected.</exception>
    public async Task DrainAtExitAsync()
    {
        try
        {
            if (await DrainAsync(options.StallTimeout, options.StallTimeout, reports: true, CancellationToken.None).ConfigureAwait(false) is { } rejected)
            {
                throw rejected;
            }
        }
        catch (UnavailableException stalled)
        {
            throw new UnavailableException($"{DescribeBacklog()}.", TimeSpan.Zero, stalled); // its message promises a retry
        }
    }

    /// <summary>Waits until a batch is due. The sender passes it to <see cref="Complete"/> before it takes the next.</summary>
    public async Task<Batch> TakeAsync(CancellationToken cancellationToken)
    {
        Batch? batch;
        for (bool hasExpired = false; (batch = TryTake(hasExpired)) is null;)
        {
            using var interval = new CancellationTokenSource(options.FlushInterval, options.TimeProvider);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(interval.Token, cancellationToken);
            await _due.WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            hasExpired = interval.IsCancellationRequested;
        }

        return batch;
    }

    /// <summary>Records the outcome of the batch in flight.</summary>
    public void Complete(Batch batch, PartialWriteException? rejected)
    {
        lock (_gate)
        {
            (_completed, _lineBytes, _sendingSince) = (_completed + batch.Count, _lineBytes - batch.LineBytes, null);
            batch.Clear();
            _spare.Push(batch);
            _unreported = _waiters.Exists(waiter => waiter.Reports) ? _unreported : PartialWriteException.Combine(_unreported, rejected);
            foreach (Waiter waiter in _waiters)
            {
                waiter.Rejected = waiter.Reports ? PartialWriteException.Combine(waiter.Rejected, rejected) : null;
            }

            _waiters.RemoveAll(waiter => waiter.Target <= _completed && waiter.Done.TrySetResult(true));
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Returns and clears the rejections that no call has returned yet.</summary>
    public PartialWriteException? TakeUnreported()
    {
        lock (_gate)
        {
            (PartialWriteException? taken, _unreported) = (_unreported, null);
            return taken;
        }
    }

    /// <summary>Describes the samples that are still unacknowledged; null if there are none.</summary>
    public string? DescribeBacklog()
    {
        lock (_gate)
        {
            return _written == _completed ? null : $"{_written - _completed} samples are unacknowledged ({connection.WriteFailure ?? "no response yet"})";
        }
    }

    /// <summary>Ends all waits. Call after the sender has stopped.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _waiters.ForEach(waiter => waiter.Done.TrySetResult(false));
            _due.Dispose();
        }
    }

    private TimeSpan TimeLeft(Waiter waiter, TimeSpan timeout, TimeSpan minWait)
    {
        lock (_gate)
        {
            var left = TimeSpan.FromTicks(Math.Max((timeout - Stalled).Ticks, minWait.Ticks));
            return left > TimeSpan.Zero || waiter.Done.Task.IsCompleted
                ? TimeSpan.FromTicks(Math.Max(left.Ticks, 0))
                : throw new UnavailableException($"{DescribeBacklog()}. They stay buffered and are retried.", options.StallTimeout);
        }
    }

    private Batch? TryTake(bool hasExpired)
    {
        lock (_gate)
        {
            if (_full.Count == 0 && _open.Count > 0 && (hasExpired || _completed < _requested))
            {
                CloseBatch();
            }

            _sendingSince = _full.TryDequeue(out Batch? batch) ? options.TimeProvider.GetTimestamp() : null;
            return batch;
        }
    }

    private void WaitForSpace()
    {
        // The sender may not have started on a batch, for example if writers occupy the whole thread pool, so the wait has its own limit too.
        for (bool isSignaled = true; (_written - _completed >= options.MaxBufferedSamples || _lineBytes >= _maxLineBytes) && !_isClosed;)
        {
            TimeSpan left = options.StallTimeout - Stalled;
            isSignaled = isSignaled && left > TimeSpan.Zero ? Monitor.Wait(_gate, left) : throw new UnavailableException(
                $"The write buffer is full, and the sample was not accepted (setting {nameof(options.MaxBufferedSamples)}): {DescribeBacklog()}.",
                options.StallTimeout);
        }

        ObjectDisposedException.ThrowIf(_isClosed, typeof(ITsdb));
    }

    private void Append(EncodedSeries series, long timestampNs, double value)
    {
        while (!_open.Samples.TryAdd(series, timestampNs, value)) // an empty batch accepts any sample
        {
            CloseFullBatch();
        }

        CountWrite();
    }

    private void CountWrite()
    {
        _written++;
        if (_open.Count == _maxBatchSamples || _open.LineBytes >= options.MaxBatchBytes)
        {
            CloseFullBatch();
        }
    }

    private void CloseFullBatch()
    {
        CloseBatch();
        Wake();
    }

    private void CloseBatch()
    {
        _full.Enqueue(_open);
        _open = _spare.TryPop(out Batch? spare) ? spare : new Batch(options.MaxBatchBytes);
    }

    private void Wake()
    {
        if (_due.CurrentCount == 0)
        {
            _due.Release();
        }
    }

    /// <summary>A caller that waits until a number of samples is completed.</summary>
    private sealed class Waiter(long target, bool reports)
    {
        public long Target => target;

        public bool Reports => reports;

        /// <summary>The result is false if the buffer was disposed first.</summary>
        public TaskCompletionSource<bool> Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public PartialWriteException? Rejected { get; set; }
    }
}
