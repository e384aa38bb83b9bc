using System.Diagnostics.Metrics;
using Tsdb.Model.Errors;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Sending;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Threads;

namespace Tsdb.Embedded.Forwarding;

/// <summary>Keeps a copy of the database on a central server. It alternates between the WAL and the backlog, with one request in flight. Thread-safe.</summary>
internal sealed class Forwarder : IAsyncDisposable
{
    private const string LimitedError = "the target's tenant has reached its series limit: raise that there, and the rejected values are sent again";

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1); // the writes of this time share a request
    private static readonly TimeSpan MaxDrain = TimeSpan.FromSeconds(5); // what is left is sent in the next run

    private readonly StorageEngine _storage;
    private readonly TimeProvider _time;
    private readonly TargetClient _client;
    private readonly TargetLink _link;
    private readonly ForwardState _state;
    private readonly LiveSender _live;
    private readonly BacklogSender _backlog;
    private readonly CancellationTokenSource _stopping = new(); // needs no disposal: it has no timer or wait handle
    private readonly Lock _gate = new(); // guards the next two fields
    private TaskCompletionSource? _requested; // by callers whose writes the next read will find
    private TaskCompletionSource _wake = NewSignal();
    private readonly List<TaskCompletionSource> _awaited = []; // by callers whose writes a read has begun to take
    private readonly Task _loop;
    private Task _sync = Task.CompletedTask;
    private long _readAt;
    private volatile bool _isDraining;
    private volatile bool _isResendRequested;

    /// <summary>Starts forwarding, and ends the hold that the engine took for it.</summary>
    public Forwarder(ForwardOptions options, StorageEngine storage, DatabaseResolver databases, string directory, bool storesStrings, StorageServices services)
    {
        (_storage, _time) = (storage, services.Time);
        var log = new SafeLogger(services.Logging.CreateLogger("Tsdb.Forwarding"));
        _state = new ForwardState(options, storage, databases, services.Files, directory, _time, log);
        storage.Log.EndOpeningHold();
        Cycles = new CycleGuard(options, services.Files, _time, services.Random);
        _client = new TargetClient(options, _state.Receipts, Cycles, services.Files, _time);
        _link = new TargetLink(_client, _state, _time, services.Random);
        _backlog = new BacklogSender(storage, Data, _state, _link, _time);
        _live = new LiveSender(storage.Log, Data, _state, _link, _time) { StoresStrings = storesStrings, OnDeferred = _backlog.OnDeferred };
        var loop = new BackgroundLoop("forwarding", TimeSpan.Zero, _time, new Backoff(Tick, TimeSpan.FromMinutes(1)));
        using (ExecutionContext.SuppressFlow()) // the requests belong to no trace of the caller that opened the database
        {
            _loop = Task.Run(() => loop.RunAsync(RunRoundAsync, _state.Report.Restart, _stopping.Token));
        }
    }

    public ForwardingStatus Status
    {
        get
        {
            bool isBehind = _isResendRequested || _live.HasNewWrites; // read first, since they end only after their ranges have become owed
            SendPosition position = _state.Progress.Position;
            ForwardingStatus status = _state.Report.Status;
            if (_state.Rejected.IsLimited)
            {
                long sinceNs = Math.Min(position.SentBeforeNs, _state.Rejected.WithheldSinceNs);
                return status with { LastError = status.LastError ?? LimitedError, OldestUnsentWrite = Timestamps.ToDateTimeOffset(sinceNs) };
            }

            isBehind |= position.Wal is null || !position.Owed.IsEmpty;
            return status with { OldestUnsentWrite = isBehind ? Timestamps.ToDateTimeOffset(position.SentBeforeNs) : null };
        }
    }

    public ForwardedData Data => _state.Data;

    public CycleGuard Cycles { get; }

    public void Observe(Meter meter)
    {
        meter.CreateObservableGauge("forward_up", () => Status.IsHealthy ? 1 : 0, description: "0 while requests fail, or the series limit rejects values.");
        meter.CreateObservableGauge("forward_backlog", () => Math.Max(0, -SecondsTo(Status.OldestUnsentWrite) ?? 0), "s", "Age of the oldest unsent write.");
        meter.CreateObservableGauge("forward_expiry", () => SecondsTo(Status.ExpiresAt) ?? double.PositiveInfinity, "s", "Time until an unsent value expires.");
        meter.CreateObservableCounter("forward_values", () => Status.SentValues, description: "Values that the target accepted.");
        meter.CreateObservableCounter("forward_sent", () => Status.SentBytes, "By", "Compressed size of the requests that the target accepted.");
        meter.CreateObservableCounter("forward_failures", () => _state.Report.Failures, description: "Requests that failed, and are repeated.");
        meter.CreateObservableCounter("forward_lost_values", () => Status.Loss?.Values ?? 0, description: "Values that the target will not get.");
        meter.CreateObservableCounter("forward_lost_ranges", () => Status.Loss?.Ranges ?? 0, description: "Times that unsent values expired or were deleted.");

        double? SecondsTo(DateTimeOffset? time) => (time - _time.GetUtcNow())?.TotalSeconds;
    }

    /// <summary>Completes when no earlier write is left to send.</summary>
    /// <exception cref="ObjectDisposedException">The database was closed first.</exception>
    public async Task<ForwardingStatus> WaitAsync(CancellationToken cancellationToken)
    {
        await _storage.SyncAsync(cancellationToken).ConfigureAwait(false); // only durable writes are read
        Task sent = Request();
        await Task.WhenAny(sent, _loop).WaitAsync(cancellationToken).ConfigureAwait(false);
        return sent.IsCompleted ? Status : throw new ObjectDisposedException("Tsdb.Embedded.TimeSeriesDatabase");
    }

    /// <summary>Starts to send all stored data again.</summary>
    public void Resend()
    {
        _isResendRequested = true;
        lock (_gate)
        {
            _wake.TrySetResult();
        }
    }

    /// <summary>Sends what is left for at most 5 s, unless the target fails, and saves the rest as owed.</summary>
    public async ValueTask DisposeAsync()
    {
        _isDraining = true;
        _storage.Log.AppendBarriers(); // lets the position leave the WAL that closing has flushed
        await _storage.SyncAsync(CancellationToken.None).AsTask().WaitAsync(MaxDrain, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_state.Report.Status.IsHealthy)
        {
            await ((Task)Task.WhenAny(Request(), _loop)).WaitAsync(MaxDrain, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await _stopping.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(false);
        try
        {
            if (_state.Progress.Position.Wal is not null)
            {
                OweAgainIfNeeded(CancellationToken.None);
                _live.Defer(CancellationToken.None);
                _state.Expiry.Check(_state.Unsent, isReading: false, CancellationToken.None);
            }
        }
        catch (Exception error) when (error is WalGoneException or TsdbException or IOException)
        {
            _state.Report.Restart(error); // the next run finds the same, and then owes everything
        }

        if (Status.OldestUnsentWrite is { } since)
        {
            _state.Report.CloseWithBacklog(since);
        }

        // The hold of the saved position stays until the engine has closed.
        _state.Save();
        _live.Dispose();
        _client.Dispose();
        Cycles.Dispose();
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Task Request()
    {
        lock (_gate)
        {
            _wake.TrySetResult();
            return (_requested ??= NewSignal()).Task;
        }
    }

    private async Task RunRoundAsync()
    {
        try
        {
            if (_state.Progress.Position.Wal is null)
            {
                await _backlog.OweEverythingAsync(_stopping.Token).ConfigureAwait(false);
            }

            await SendAsync(_stopping.Token).ConfigureAwait(false);
        }
        catch (WalGoneException gone)
        {
            _live.Reset();
            _state.Rejected.BeginRepetition(_state.Progress.Position.Owed);
            _state.Progress.Update(position => position with { Wal = null });
            _state.Report.SendEverything(gone.Message);
            await _storage.FlushAsync(_stopping.Token).ConfigureAwait(false); // a reader would start before the unreadable part again
        }
        catch
        {
            _live.Reset(); // it may have lost what it had read
            throw;
        }
    }

    private async Task SendAsync(CancellationToken cancellationToken)
    {
        if (TakeRequest(out Task wake) || !_live.IsCaughtUp || _time.GetElapsedTime(_readAt) >= Tick || _state.Progress.Position.Owed.IsEmpty)
        {
            _readAt = _time.GetTimestamp();
            _sync = _sync.IsCompleted ? SyncAsync() : _sync;
            _live.Read(cancellationToken);
        }

        bool isSent = !_link.IsPaused
            && (_backlog.IsPartlySent || await _live.TrySendAsync(cancellationToken).ConfigureAwait(false))
            && await _backlog.TrySendAsync(cancellationToken).ConfigureAwait(false)
            && (_isDraining || await _link.TryCheckAsync(cancellationToken).ConfigureAwait(false));
        OweAgainIfNeeded(cancellationToken);
        _state.Expiry.Check(_state.Unsent, isReading: false, cancellationToken);
        _state.SaveIfDue();
        bool isIdle = _live.IsCaughtUp && _backlog.IsIdle;
        if (!isSent)
        {
            _backlog.StartWithRecent();
        }

        if (isIdle && !_state.Rejected.IsLimited)
        {
            _awaited.ForEach(caller => caller.SetResult());
            _awaited.Clear();
        }

        bool isStuck = !isSent || (isIdle && _awaited.Count > 0); // the latter waits for the series limit
        if (isStuck && _isDraining)
        {
            await _stopping.CancelAsync().ConfigureAwait(false);
        }
        else if (isIdle || !isSent)
        {
            await wake.WaitAsync(Tick, _time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void OweAgainIfNeeded(CancellationToken cancellationToken)
    {
        if (_state.Receipts.TakeGap() is { } gap)
        {
            _state.Report.FindGap(gap.Aggregate(TimeRange.None, (hull, range) => hull.Hull(range)));
            _backlog.OweAgain(gap, cancellationToken);
        }

        if (_isResendRequested)
        {
            _state.Report.SendEverything("that was requested");
            _backlog.OweAgain([TimeRange.All], cancellationToken);
            _isResendRequested = false;
        }
    }

    private bool TakeRequest(out Task wake)
    {
        lock (_gate)
        {
            TaskCompletionSource? requested = _requested;
            (_requested, _wake) = (null, _wake.Task.IsCompleted ? NewSignal() : _wake);
            wake = _wake.Task;
            if (requested is not null)
            {
                _awaited.Add(requested);
            }

            return requested is not null;
        }
    }

    // A writer may never ask for an fsync.
    private async Task SyncAsync() => await _storage.SyncAsync(_stopping.Token).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
