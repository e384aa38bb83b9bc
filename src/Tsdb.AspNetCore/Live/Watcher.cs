using System.Threading.Channels;

namespace Tsdb.AspNetCore.Live;

/// <summary>One client's position in a live query. It has no queue: a slow client skips to the latest step. Only <see cref="Wake"/> is thread-safe.</summary>
/// <remarks>Waiting allocates nothing. What 10,000 watchers allocate lives until the next step, and collecting it would delay that.</remarks>
internal sealed class Watcher : IDisposable
{
    /// <summary>The maximum number of missed steps re-evaluated for a reconnecting client.</summary>
    public const int MaxReplayedSteps = 100;

    // Continuing inline paces the watchers of a step, so that few of them hold a buffer at a time.
    private static readonly BoundedChannelOptions Signal = new(1) { FullMode = BoundedChannelFullMode.DropWrite, AllowSynchronousContinuations = true };

    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(Signal);
    private readonly LiveQuery _query;
    private readonly LiveMetrics _metrics;
    private readonly Action _leave;
    private Task<LiveMessage>? _next;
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

        query.Listen(Wake);
    }

    /// <summary>True once all missed steps have been replayed.</summary>
    public bool IsLive { get; private set; }

    /// <summary>Returns the next message; null if there is none yet, in which case it is requested.</summary>
    public LiveMessage? TryTake(CancellationToken cancellationToken)
    {
        while ((_next ??= RequestAsync(cancellationToken)).IsCompleted)
        {
            LiveMessage message = _next.GetAwaiter().GetResult();
            _next = null;
            if (!IsLive)
            {
                return message;
            }

            // A reconnecting client may already have the step being evaluated. Steps go backward only if the clock does.
            if (message.Id <= _lastId && _lastId <= _query.CurrentStepMs)
            {
                continue;
            }

            if ((message.Id - _lastId) / _query.Steps.StepMs is > 1 and long steps)
            {
                _metrics.Skipped(steps - 1);
            }

            _lastId = message.Id;
            return message;
        }

        return null;
    }

    /// <summary>Completes when there may be a message, or after <see cref="Wake"/>.</summary>
    public ValueTask<bool> WaitAsync() => _wake.Reader.ReadAsync();

    /// <summary>Ends the current wait, or else the next one.</summary>
    public void Wake() => _wake.Writer.TryWrite(true);

    /// <inheritdoc/>
    public void Dispose()
    {
        _query.StopListening(Wake);
        _leave();
    }

    private Task<LiveMessage> RequestAsync(CancellationToken cancellationToken)
    {
        IsLive = IsLive || !(_lastId + _query.Steps.StepMs < _query.CurrentStepMs && _replaysLeft-- > 0);
        if (IsLive)
        {
            return _query.NextAsync(_lastId);
        }

        _lastId += _query.Steps.StepMs;
        Task<LiveMessage> replay = _query.ReplayAsync(_lastId!.Value, cancellationToken);
        replay.ContinueWith(_ => Wake(), TaskScheduler.Default);
        return replay;
    }
}
