using Tsdb.Model.Errors;
using Tsdb.Model.Placement;

namespace Tsdb.AspNetCore.Queries;

/// <summary>The concurrency slots that tenants share. A free slot goes to the waiting tenant that runs the fewest queries. Safe for concurrent use.</summary>
/// <remarks>
/// A running query cannot be preempted. So that the long queries of some tenants do not block another for minutes, a tenant that runs none may start one
/// beyond the limit, up to twice the limit. An only tenant never does. Such a query and an urgent one do not count the ordinary slots that long queries
/// keep while all their own are taken.
/// </remarks>
/// <param name="count">The concurrency limit. As many long queries may run in addition.</param>
/// <param name="queueLength">The maximum number of queued queries of each tenant.</param>
/// <param name="rejection">The error message for a full queue.</param>
internal sealed class QuerySlots(int count, int queueLength, string rejection)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new(); // guards the fields below, and the state of claimants and slots
    private readonly Dictionary<TenantId, Claimant> _claimants = [];
    private readonly HashSet<Claimant> _waiting = [];
    private int _short;
    private int _long;
    private int _overdue; // long queries among _short
    private long _arrivals;

    private enum SlotKind
    {
        Short,
        Overdue,
        Long,
        Released,
    }

    private bool HasLongSlot => _long < count;

    /// <summary>Waits for a slot. Disposing the slot releases it.</summary>
    /// <param name="tenant">The tenant of the query.</param>
    /// <param name="isNeverRejected">True to wait in order without counting towards the queue length.</param>
    /// <param name="isUrgent">True for a rule, or a query that may be short.</param>
    /// <param name="stop">Ends the wait.</param>
    /// <exception cref="UnavailableException">The tenant's queue is full.</exception>
    public ValueTask<Slot> AcquireAsync(TenantId tenant, bool isNeverRejected, bool isUrgent, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        LinkedListNode<Waiter> queued;
        lock (_gate)
        {
            Claimant claimant = _claimants.GetValueOrDefault(tenant) ?? (_claimants[tenant] = new Claimant());
            if (MayStart(claimant, isUrgent)) // an eligible query is never queued, so this passes only those that may not start
            {
                return new(Start(claimant));
            }

            if (!isNeverRejected && claimant.Rejectable >= queueLength)
            {
                throw new UnavailableException(rejection, RetryAfter);
            }

            claimant.Rejectable += isNeverRejected ? 0 : 1;
            queued = claimant.Queue.AddLast(new Waiter(claimant, ++_arrivals, isNeverRejected, isUrgent));
            _waiting.Add(claimant);
        }

        return WaitAsync(queued, stop);
    }

    private async ValueTask<Slot> WaitAsync(LinkedListNode<Waiter> queued, CancellationToken stop)
    {
        using CancellationTokenRegistration onStop = stop.Register(() =>
        {
            lock (_gate)
            {
                if (queued.List is not null)
                {
                    Dequeue(queued).SetCanceled(stop);
                }
            }
        });
        return await queued.Value.Granted.Task;
    }

    private bool MayStart(Claimant claimant, bool isUrgent)
    {
        bool runsNone = claimant.Running == 0;
        int taken = _short - (runsNone || isUrgent ? Math.Min(_overdue, count) : 0);
        return taken < (runsNone ? 2 * count : count);
    }

    private LinkedListNode<Waiter>? FirstEligible(Claimant claimant)
    {
        LinkedListNode<Waiter>? queued = MayStart(claimant, isUrgent: true) ? claimant.Queue.First : null;
        while (queued is not null && !MayStart(claimant, queued.Value.IsUrgent))
        {
            queued = queued.Next;
        }

        return queued;
    }

    private Slot Start(Claimant claimant)
    {
        var slot = new Slot(this, claimant) { IsAheadOfQueue = !MayStart(claimant, isUrgent: false) };
        claimant.Running++;
        _short++;
        return slot;
    }

    private TaskCompletionSource<Slot> Dequeue(LinkedListNode<Waiter> queued)
    {
        Claimant claimant = queued.Value.Claimant;
        claimant.Queue.Remove(queued);
        claimant.Rejectable -= queued.Value.IsNeverRejected ? 0 : 1;
        if (claimant.Queue.Count == 0)
        {
            _waiting.Remove(claimant);
        }

        return queued.Value.Granted;
    }

    private void StartWaiting()
    {
        while (_waiting.Count > 0 && _waiting.Select(FirstEligible).OfType<LinkedListNode<Waiter>>()
            .MinBy(queued => (queued.Value.Claimant.Running, queued.Value.Arrival)) is { } next)
        {
            Dequeue(next).SetResult(Start(next.Value.Claimant));
        }
    }

    private void Count(SlotKind kind, int change)
    {
        _short += kind is SlotKind.Short or SlotKind.Overdue ? change : 0;
        _overdue += kind == SlotKind.Overdue ? change : 0;
        _long += kind == SlotKind.Long ? change : 0;
    }

    /// <summary>The slot of a running query.</summary>
    internal sealed class Slot(QuerySlots slots, Claimant claimant) : IDisposable
    {
        private SlotKind _kind = SlotKind.Short;

        /// <summary>True if it was granted only because the query is urgent.</summary>
        public bool IsAheadOfQueue { get; init; }

        /// <summary>Trades the slot for one of the long queries, if one is free, so that the query does not block dashboards.</summary>
        public void MarkLong()
        {
            lock (slots._gate)
            {
                if (_kind is SlotKind.Short or SlotKind.Overdue)
                {
                    Become(slots.HasLongSlot ? SlotKind.Long : SlotKind.Overdue);
                }
            }
        }

        /// <inheritdoc/>
        public void Dispose()
        {
            lock (slots._gate)
            {
                if (_kind != SlotKind.Released)
                {
                    claimant.Running--;
                    Become(SlotKind.Released);
                }
            }
        }

        private void Become(SlotKind kind)
        {
            if (kind != _kind)
            {
                slots.Count(_kind, -1);
                slots.Count(kind, 1);
                _kind = kind;
                slots.StartWaiting();
            }
        }
    }

    /// <summary>The running and queued queries of a tenant.</summary>
    internal sealed class Claimant
    {
        public LinkedList<Waiter> Queue { get; } = [];

        public int Running { get; set; }

        /// <summary>The queued queries that count towards the queue length.</summary>
        public int Rejectable { get; set; }
    }

    /// <summary>A queued query.</summary>
    internal sealed record Waiter(Claimant Claimant, long Arrival, bool IsNeverRejected, bool IsUrgent)
    {
        public TaskCompletionSource<Slot> Granted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
