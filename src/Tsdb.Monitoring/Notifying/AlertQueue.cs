using Tsdb.Model.Labels;

namespace Tsdb.Monitoring.Notifying;

/// <summary>A bounded queue of alerts for each tenant, in which the newest state of an alert replaces an unsent one. Safe for concurrent use.</summary>
internal sealed class AlertQueue
{
    /// <summary>The maximum number of a tenant's alerts.</summary>
    public const int Capacity = 10_000;

    /// <summary>The maximum <see cref="QueuedAlert.Length"/> of a tenant's alerts together.</summary>
    public const int MaxLength = 16 << 20;

    private const int MaxBatchCount = 256;
    private const int MaxBatchLength = 1 << 20;

    private readonly Lock _gate = new(); // guards the lanes
    private readonly Dictionary<string, Lane> _lanes = []; // those that have alerts, by tenant

    /// <summary>The number of alerts of each tenant that has any.</summary>
    public int[] Counts
    {
        get
        {
            lock (_gate)
            {
                return [.. _lanes.Values.Select(lane => lane.Order.Count)];
            }
        }
    }

    /// <summary>Adds alerts, and returns how many of the oldest of their tenants were dropped for them.</summary>
    public int Add(IEnumerable<QueuedAlert> alerts)
    {
        int dropped = 0;
        lock (_gate)
        {
            foreach (QueuedAlert alert in alerts)
            {
                Lane lane = _lanes.GetValueOrDefault(alert.Tenant) ?? (_lanes[alert.Tenant] = new Lane());
                lane.Put(alert);
                for (; lane.Order.Count > Capacity || (lane.Length > MaxLength && lane.Order.Count > 1); dropped++)
                {
                    lane.Remove(lane.Order.First!.Value);
                }
            }
        }

        return dropped;
    }

    /// <summary>Returns a tenant's oldest alerts, for one request. They stay queued until <see cref="Complete"/>.</summary>
    public QueuedAlert[] Peek(string tenant)
    {
        long length = 0;
        lock (_gate)
        {
            return _lanes.TryGetValue(tenant, out Lane? lane)
                ? [.. lane.Order.Take(MaxBatchCount).TakeWhile((alert, index) => (length += alert.Length) <= MaxBatchLength || index == 0)]
                : [];
        }
    }

    /// <summary>Ends an attempt. Alerts that are to be retried, or were replaced meanwhile, move to the end, so that they do not hold up the others.</summary>
    public void Complete(QueuedAlert[] batch, bool isRetried)
    {
        lock (_gate)
        {
            if (!_lanes.TryGetValue(batch[0].Tenant, out Lane? lane))
            {
                return;
            }

            foreach (QueuedAlert alert in batch)
            {
                if (lane.Remove(alert) is { } queued && (isRetried || !ReferenceEquals(queued, alert)))
                {
                    lane.Put(queued);
                }
            }

            if (lane.Order.Count == 0)
            {
                _lanes.Remove(batch[0].Tenant);
            }
        }
    }

    /// <summary>Removes and returns all alerts.</summary>
    public QueuedAlert[] TakeAll()
    {
        lock (_gate)
        {
            QueuedAlert[] all = [.. _lanes.Values.SelectMany(lane => lane.Order)];
            _lanes.Clear();
            return all;
        }
    }

    private sealed class Lane
    {
        private readonly Dictionary<LabelSet, LinkedListNode<QueuedAlert>> _nodes = [];

        public LinkedList<QueuedAlert> Order { get; } = [];

        public long Length { get; private set; }

        public void Put(QueuedAlert alert)
        {
            if (_nodes.TryGetValue(alert.Alert.Labels, out LinkedListNode<QueuedAlert>? node))
            {
                Length -= node.Value.Length;
                node.Value = alert;
            }
            else
            {
                _nodes[alert.Alert.Labels] = Order.AddLast(alert);
            }

            Length += alert.Length;
        }

        // Returns the queued state of the alert, which may be newer.
        public QueuedAlert? Remove(QueuedAlert alert)
        {
            if (_nodes.Remove(alert.Alert.Labels, out LinkedListNode<QueuedAlert>? node))
            {
                Order.Remove(node);
                Length -= node.Value.Length;
            }

            return node?.Value;
        }
    }
}
