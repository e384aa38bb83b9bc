using System.Diagnostics;

namespace Tsdb.Server.Live;

/// <summary>A query that any number watch. A step is evaluated once, and only if somebody waits for it; the newest is kept. Safe for concurrent use.</summary>
/// <param name="steps">When it is evaluated.</param>
/// <param name="evaluate">Evaluates a step; what goes wrong becomes a message, too.</param>
/// <param name="time">The clock.</param>
internal sealed class LiveQuery(StepGrid steps, Func<long, CancellationToken, Task<LiveMessage>> evaluate, TimeProvider time) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _unwatched = new(); // without timer or handle it needs no disposing
    private readonly SemaphoreSlim _replaying = new(1, 1); // nor does this
    private LiveMessage? _newest; // guarded by _gate
    private Task<LiveMessage>? _coming; // guarded by _gate; awaited by the watchers

    /// <summary>When it is evaluated.</summary>
    public StepGrid Steps => steps;

    /// <summary>The step that was due last.</summary>
    public long CurrentStepMs => steps.Floor(NowMs);

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The message of the current step, or, for who has that, the next one that is evaluated.</summary>
    /// <param name="lastId">The step that the caller has; null for none.</param>
    public Task<LiveMessage> NextAsync(long? lastId)
    {
        lock (_gate)
        {
            return _newest is { } newest && newest.Id != lastId && newest.Id == CurrentStepMs
                ? Task.FromResult(newest)
                : _coming ??= EvaluateAfterAsync(_newest?.Id);
        }
    }

    /// <summary>Evaluates a step that somebody missed. They take turns: thousands who come back at once must not crowd out all other queries.</summary>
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

    /// <summary>Gives up the step that is waited for, or evaluated.</summary>
    public void Dispose() => _unwatched.Cancel();

    private async Task<LiveMessage> EvaluateAfterAsync(long? doneMs)
    {
        await Task.Yield(); // out of the lock
        Activity.Current = null; // it is for all who watch, and no part of the trace of who asked first
        long nowMs;
        while (steps.Floor(nowMs = NowMs) == doneMs)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(doneMs.Value + steps.StepMs - nowMs), time, _unwatched.Token);
        }

        LiveMessage message = await evaluate(steps.Floor(nowMs), _unwatched.Token);
        lock (_gate)
        {
            _newest = message;
            _coming = null;
        }

        return message;
    }
}
