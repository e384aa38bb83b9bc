using Tsdb.Cluster.Security;
using Tsdb.Model.Errors;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>
/// Lets writes wait until the followers that count have them on disk. Which ones count is decided elsewhere; one that holds writes up is told there. Safe for
/// concurrent use.
/// </summary>
internal sealed class SyncedCopies : ICopies, IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(8); // less than clients wait
    private static readonly TimeSpan RetryLater = TimeSpan.FromSeconds(1);

    private const string OtherWrites = "Another server takes the writes now.";

    private readonly LogSource _log;
    private readonly Action<NodeId> _onSlow;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, IReadOnlyList<LogPlace>> _reached = []; // how far each follower has everything
    private readonly Dictionary<NodeId, LogPlace[]> _asked = []; // what was on disk here when somebody asked whether it is close
    private readonly Queue<Waiter> _waiters = new(); // the oldest first, whose places are before those of others
    private int _least = 1;
    private bool _isDisposed;
    private volatile HashSet<NodeId> _counting = []; // replaced whole

    /// <summary>Begins without any follower that counts.</summary>
    /// <param name="log">What they follow.</param>
    /// <param name="onSlow">Told of a follower that a write has waited for too long for, again and again until it does not count any more.</param>
    /// <param name="time">The clock.</param>
    public SyncedCopies(LogSource log, Action<NodeId> onSlow, TimeProvider time)
    {
        _log = log;
        _onSlow = onSlow;
        _time = time;
        _timer = time.CreateTimer(_ => TellSlow(), null, Patience / 4, Patience / 4);
    }

    /// <summary>Says which followers count from now on, and how many servers have to have a write, this one among them.</summary>
    public void Count(IEnumerable<NodeId> followers, int least)
    {
        lock (_gate)
        {
            _least = least;
            _counting = [.. followers];
            Complete();
        }
    }

    /// <summary>A follower has everything before some places on disk.</summary>
    public void Reach(NodeId follower, IReadOnlyList<LogPlace> places)
    {
        lock (_gate)
        {
            _reached[follower] = places;
            Complete();
        }
    }

    /// <summary>Says whether writes wait for a follower.</summary>
    public bool Counts(NodeId follower) => _counting.Contains(follower);

    /// <summary>Says whether a follower has nearly everything: all that was on disk here when it was asked for last.</summary>
    public bool IsClose(NodeId follower)
    {
        LogPlace[] ends = _log.Ends;
        lock (_gate)
        {
            bool isClose = _asked.TryGetValue(follower, out LogPlace[]? asked)
                && _reached.TryGetValue(follower, out IReadOnlyList<LogPlace>? places) && TrailMark.IsReached(asked, places);
            _asked[follower] = ends;
            return isClose;
        }
    }

    /// <inheritdoc/>
    public void ThrowIfTooFew()
    {
        if (_counting.Count + 1 < _least)
        {
            throw new UnavailableException(
                $"A write has to be on {_least} servers, and {_counting.Count + 1} can take it now (--cluster-min-copies).", RetryLater)
            { IsFailover = true };
        }
    }

    /// <inheritdoc/>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        Waiter waiter;
        lock (_gate)
        {
            if (_isDisposed)
            {
                throw Unsure(OtherWrites);
            }

            waiter = new Waiter(_log.Ends, _time.GetTimestamp());
            _waiters.Enqueue(waiter);
            Complete();
        }

        await waiter.Done.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Ends the waiting: this server does not take writes any more, and nobody knows what came of those under way.</summary>
    public void Dispose()
    {
        _timer.Dispose();
        lock (_gate)
        {
            _isDisposed = true;
            while (_waiters.TryDequeue(out Waiter? waiter))
            {
                waiter.Done.SetException(Unsure(OtherWrites));
            }
        }
    }

    // One of too few copies goes on waiting: another may count again in a moment.
    private void Complete()
    {
        while (_counting.Count + 1 >= _least && _waiters.TryPeek(out Waiter? waiter) && _counting.All(follower => HasReached(follower, waiter)))
        {
            _waiters.Dequeue().Done.SetResult();
        }
    }

    private bool HasReached(NodeId follower, Waiter waiter) =>
        _reached.TryGetValue(follower, out IReadOnlyList<LogPlace>? places) && TrailMark.IsReached(waiter.Ends, places);

    private static UnavailableException Unsure(string reason) =>
        new($"{reason} Whether the write counts is not known: writing it again is harmless.", RetryLater) { IsFailover = true };

    private void TellSlow()
    {
        NodeId[] slow;
        lock (_gate)
        {
            while (_waiters.TryPeek(out Waiter? oldest) && _time.GetElapsedTime(oldest.Begun) > Longest)
            {
                _waiters.Dequeue().Done.SetException(Unsure("The other servers that have to have a write do not answer."));
            }

            slow = _waiters.TryPeek(out Waiter? waiter) && _time.GetElapsedTime(waiter.Begun) > Patience
                ? [.. _counting.Where(follower => !HasReached(follower, waiter))]
                : [];
        }

        Array.ForEach(slow, _onSlow);
    }

    private sealed record Waiter(IReadOnlyList<LogPlace> Ends, long Begun)
    {
        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
