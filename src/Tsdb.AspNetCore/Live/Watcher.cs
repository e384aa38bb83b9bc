namespace Tsdb.AspNetCore.Live;

/// <summary>One client's position in a live query. It has no queue: a slow client skips to the latest step. Not thread-safe.</summary>
internal sealed class Watcher : IDisposable
{
    /// <summary>The maximum number of missed steps re-evaluated for a reconnecting client.</summary>
    public const int MaxReplayedSteps = 100;

    private readonly LiveQuery _query;
    private readonly LiveMetrics _metrics;
    private readonly Action _leave;
    private long? _lastId;
    private int _replaysLeft;

    /// <summary>Starts watching.</summary>
    /// <param name="query">The query.</param>
    /// <param name="lastId">The last step that the client received; null for none.</param>
    /// <param name="metrics">Counts skipped steps.</param>
    /// <param name="leave">Called when this is disposed.</param>
    public Watcher(LiveQuery query, long? lastId, LiveMetrics metrics, Action leave)
    {
        _query = query;
        _metrics = metrics;
        _leave = leave;
        if (lastId is { } last)
        {
            long currentMs = query.CurrentStepMs;
            _lastId = query.Steps.Floor(Math.Clamp(last, currentMs - ((MaxReplayedSteps + 1) * query.Steps.StepMs), currentMs));
            _replaysLeft = MaxReplayedSteps;
        }
    }

    /// <summary>True once all missed steps have been replayed.</summary>
    public bool IsLive { get; private set; }

    /// <summary>Waits for the next message.</summary>
    public async Task<LiveMessage> NextAsync(CancellationToken cancellationToken)
    {
        long stepMs = _query.Steps.StepMs;
        if (!IsLive && _lastId + stepMs < _query.CurrentStepMs && _replaysLeft-- > 0)
        {
            _lastId += stepMs;
            return await _query.ReplayAsync(_lastId!.Value, cancellationToken);
        }

        IsLive = true;

        // A reconnecting client may already have the step being evaluated. Steps go backward only if the clock does.
        LiveMessage message;
        do
        {
            message = await _query.NextAsync(_lastId).WaitAsync(cancellationToken);
        }
        while (message.Id <= _lastId && _lastId <= _query.CurrentStepMs);

        if ((message.Id - _lastId) / stepMs is > 1 and long steps)
        {
            _metrics.Skipped(steps - 1);
        }

        _lastId = message.Id;
        return message;
    }

    /// <inheritdoc/>
    public void Dispose() => _leave();
}
