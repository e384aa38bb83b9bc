using System.Diagnostics;

namespace Tsdb.AspNetCore.Live;

/// <summary>A query shared by any number of watchers. Each step is evaluated once, on demand, and the latest result is kept. Safe for concurrent use.</summary>
/// <param name="steps">The evaluation times.</param>
/// <param name="evaluate">Evaluates a step. Errors are returned as messages.</param>
/// <param name="time">The clock.</param>
internal sealed class LiveQuery(StepGrid steps, Func<long, CancellationToken, Task<LiveMessage>> evaluate, TimeProvider time) : IDisposable
{
    private const int ListenersPerBatch = 32;

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _unwatched = new(); // needs no disposal: it has no timer or wait handle
    private readonly SemaphoreSlim _replaying = new(1, 1); // needs no disposal either
    private readonly HashSet<Action> _listeners = []; // guarded by _gate
    private LiveMessage? _newest; // guarded by _gate
    private Task<LiveMessage>? _pending; // guarded by _gate; shared by the watchers

    public StepGrid Steps => steps;

    /// <summary>The most recent step that is due.</summary>
    public long CurrentStepMs => steps.Floor(NowMs);

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Returns the message of the current step, or of the next one if the caller already has it.</summary>
    /// <param name="lastId">The step that the caller has; null for none.</param>
    public Task<LiveMessage> NextAsync(long? lastId)
    {
        lock (_gate)
        {
            if (_newest is { } newest && newest.Id != lastId && newest.Id == CurrentStepMs)
            {
                return Task.FromResult(newest);
            }

            if (_pending is null)
            {
                _pending = EvaluateAfterAsync(_newest?.Id);
                _pending.ContinueWith(_ => NotifyAsync(), TaskScheduler.Default);
            }

            return _pending;
        }
    }

    /// <summary>Calls an action whenever a task of <see cref="NextAsync"/> has completed.</summary>
    public void Listen(Action listener)
    {
        lock (_gate)
        {
            _listeners.Add(listener);
        }
    }

    public void StopListening(Action listener)
    {
        lock (_gate)
        {
            _listeners.Remove(listener);
        }
    }

    /// <summary>Evaluates a missed step. Replays run one at a time, so that thousands of reconnecting clients do not starve other queries.</summary>
    public async Task<LiveMessage> ReplayAsync(long stepMs, CancellationToken cancellationToken)
    {
        await _replaying.WaitAsync(cancellationToken);
        try
        {
            return await evaluate(stepMs, cancellationToken);
        }
        finally
        {
            _replaying.Release();
        }
    }

    /// <summary>Cancels the pending step.</summary>
    public void Dispose() => _unwatched.Cancel();

    // Between batches the transport sends what they have written, and reuses its buffers. Otherwise each listener would need a new one.
    private async Task NotifyAsync()
    {
        Action[] listeners;
        lock (_gate)
        {
            listeners = [.. _listeners];
        }

        foreach (Action[] batch in listeners.Chunk(ListenersPerBatch))
        {
            Array.ForEach(batch, listener => listener());
            await Task.Yield();
        }
    }

    private async Task<LiveMessage> EvaluateAfterAsync(long? doneMs)
    {
        await Task.Yield(); // leaves the lock
        Activity.Current = null; // shared by all watchers, so not part of the first one's trace
        long nowMs;
        while (steps.Floor(nowMs = NowMs) == doneMs)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(doneMs.Value + steps.StepMs - nowMs), time, _unwatched.Token);
        }

        LiveMessage message = await evaluate(steps.Floor(nowMs), _unwatched.Token);
        lock (_gate)
        {
            _newest = message;
            _pending = null;
        }

        return message;
    }
}
