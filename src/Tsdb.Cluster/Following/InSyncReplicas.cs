using Tsdb.Cluster.Security;
using Tsdb.Model.Errors;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>Blocks writes until the replicas have them on disk. One instance per term of a primary. Safe for concurrent use.</summary>
/// <param name="wal">The primary's WAL.</param>
/// <param name="time">The clock.</param>
internal sealed class InSyncReplicas(WalSource wal, TimeProvider time) : IWriteQuorum, IDisposable
{
    private const string NotPrimaryMessage = "This node is no longer the primary.";

    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(8); // below the client timeout
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _ended = new(); // has no timer or wait handle, so needs no disposal
    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, IReadOnlyList<WalPosition>> _acknowledged = [];
    private readonly Queue<Waiter> _waiters = new(); // oldest first, so in WAL order
    private bool _canCommit;
    private volatile string? _rejectReason = "The primary is starting.";
    private volatile HashSet<NodeId> _awaited = []; // copy-on-write
    private volatile IReadOnlyList<WalPosition>? _committed;

    /// <summary>Canceled when the term ends.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>The high watermark: the WAL positions of the last acknowledged write; null before the first of this term.</summary>
    public IReadOnlyList<WalPosition>? Committed => _committed;

    /// <summary>True if the replicas that writes wait for have caught up in this term, even if it has had no write.</summary>
    public bool HaveResumed
    {
        get
        {
            lock (_gate)
            {
                return _canCommit && _awaited.All(replica => _acknowledged.GetValueOrDefault(replica) is [_, ..]);
            }
        }
    }

    /// <summary>Why samples are rejected although deletions are accepted; null if they are not.</summary>
    public Shortage? NoRoom { private get; set; }

    /// <summary>Why new writes are rejected; null if they are accepted.</summary>
    public string? RejectReason => _rejectReason;

    /// <summary>Sets which replicas writes wait for.</summary>
    /// <param name="awaited">The replicas.</param>
    /// <param name="canCommit">False if there are too few to acknowledge a write. Writes in flight keep waiting, since another replica may join.</param>
    /// <param name="rejectReason">Why new writes are rejected; null if they are accepted.</param>
    public void Update(IEnumerable<NodeId> awaited, bool canCommit, string? rejectReason)
    {
        lock (_gate)
        {
            (_awaited, _canCommit, _rejectReason) = ([.. awaited], canCommit, rejectReason);
            Complete();
        }
    }

    /// <summary>Records that a replica has durably applied the WAL up to the given positions; null while it is not consistent.</summary>
    public void Acknowledge(NodeId replica, IReadOnlyList<WalPosition>? positions)
    {
        lock (_gate)
        {
            _acknowledged[replica] = positions ?? [];
            Complete();
        }
    }

    /// <summary>Returns true if writes wait for a replica.</summary>
    public bool IsAwaited(NodeId replica) => _awaited.Contains(replica);

    /// <summary>Returns true if a replica has acknowledged the given positions.</summary>
    public bool HasReached(NodeId replica, IReadOnlyList<WalPosition> positions)
    {
        lock (_gate)
        {
            return _acknowledged.TryGetValue(replica, out IReadOnlyList<WalPosition>? reached) && WalMapping.IsReached(positions, reached);
        }
    }

    /// <summary>Fails the writes that have timed out, and returns the replicas that have delayed the oldest remaining write for more than 1 s.</summary>
    public NodeId[] FindLagging()
    {
        lock (_gate)
        {
            while (_waiters.TryPeek(out Waiter? expired) && time.GetElapsedTime(expired.Started) > WriteTimeout)
            {
                _waiters.Dequeue().Done.SetException(UnknownOutcome("The in-sync replicas did not acknowledge the write in time."));
            }

            return _waiters.TryPeek(out Waiter? oldest) && time.GetElapsedTime(oldest.Started) > MaxLag
                ? [.. _awaited.Where(replica => !HasReached(replica, oldest.Ends))]
                : [];
        }
    }

    /// <inheritdoc/>
    public void ThrowIfTooFew()
    {
        if (_rejectReason is { } rejectReason)
        {
            throw new UnavailableException(rejectReason, RetryDelay) { IsFailover = true };
        }
    }

    /// <inheritdoc/>
    public void ThrowIfFull()
    {
        if (NoRoom is { } shortage)
        {
            throw new UnavailableException(shortage.Reason, RetryDelay) { IsFailover = shortage.EndsWithFailover };
        }
    }

    /// <inheritdoc/>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        Waiter waiter;
        lock (_gate)
        {
            if (_ended.IsCancellationRequested)
            {
                throw UnknownOutcome(NotPrimaryMessage);
            }

            waiter = new Waiter(wal.Ends, time.GetTimestamp());
            _waiters.Enqueue(waiter);
            Complete();
        }

        await waiter.Done.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Ends the term: the writes in flight fail, and the replication streams close.</summary>
    public void Dispose()
    {
        _rejectReason = NotPrimaryMessage;
        _ended.Cancel();
        lock (_gate)
        {
            while (_waiters.TryDequeue(out Waiter? waiter))
            {
                waiter.Done.SetException(UnknownOutcome(NotPrimaryMessage));
            }
        }
    }

    /// <summary>The error of a write that reached the WAL but was not acknowledged.</summary>
    public static UnavailableException UnknownOutcome(string reason) =>
        new($"{reason} The write may or may not be stored; retry it, as writes are idempotent.", RetryDelay) { IsFailover = true };

    private void Complete()
    {
        while (_canCommit && _waiters.TryPeek(out Waiter? waiter) && _awaited.All(replica => HasReached(replica, waiter.Ends)))
        {
            _committed = waiter.Ends;
            _waiters.Dequeue().Done.SetResult();
        }
    }

    /// <summary>A lack of disk space.</summary>
    internal sealed record Shortage(string Reason, bool EndsWithFailover);

    private sealed record Waiter(IReadOnlyList<WalPosition> Ends, long Started)
    {
        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
