using Tsdb.Model.Labels;
using Tsdb.Rules;

namespace Tsdb.Monitoring.Notifying;

/// <summary>Picks the changes and reminders out of the alerts that rules resend, and keeps them in order until they are delivered. Not thread-safe.</summary>
/// <remarks>Unlike in an <see cref="AlertQueue"/>, whose limits it has, no state replaces another. An alert that is no longer resent is not resolved.</remarks>
internal sealed class WebhookQueue(TimeSpan repeatInterval)
{
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(20); // longer than rules resend a resolution
    private static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<LabelSet, History> _known = [];
    private readonly List<QueuedAlert> _queue = [];
    private long _length;
    private DateTimeOffset _sweptAt;

    public int Count => _queue.Count;

    /// <summary>The earliest end of a queued alert that is resolved; null if there is none.</summary>
    public DateTimeOffset? OldestResolution => _queue.Min(queued => queued.Alert.IsResolved ? queued.Alert.EndsAt : (DateTimeOffset?)null);

    /// <summary>Queues what is news, and returns how many of the oldest entries were dropped for it.</summary>
    public int Add(IEnumerable<QueuedAlert> alerts, DateTimeOffset now)
    {
        Sweep(now);
        foreach (QueuedAlert queued in alerts)
        {
            AlertNotification alert = queued.Alert;
            History known = _known.GetValueOrDefault(alert.Labels) ?? (_known[alert.Labels] = new History());
            known.ForgetAt = (alert.IsResolved ? now : alert.EndsAt) + Retention;
            if (IsNews(alert, known, now))
            {
                known.Record(alert, now);
                _queue.Add(queued);
                _length += queued.Length;
            }
        }

        int dropped = 0;
        while (Count - dropped > AlertQueue.Capacity || (_length > AlertQueue.MaxLength && Count - dropped > 1))
        {
            Release(_queue[dropped++], isDone: false);
        }

        _queue.RemoveRange(0, dropped);
        return dropped;
    }

    /// <summary>Returns the oldest entries, but only the first of each alert. They stay queued.</summary>
    public QueuedAlert[] Peek(int maxCount) => [.. _queue.DistinctBy(queued => queued.Alert.Labels).Take(maxCount)];

    /// <summary>Removes entries. Unless they are done with, their alerts are news when a rule sends them again.</summary>
    public void Remove(Predicate<QueuedAlert> match, bool isDone)
    {
        _queue.FindAll(match).ForEach(queued => Release(queued, isDone));
        _queue.RemoveAll(match);
    }

    private bool IsNews(AlertNotification alert, History known, DateTimeOffset now)
    {
        bool hasChanged = alert.IsResolved == known.IsFiring || alert.StartsAt > known.StartsAt;
        return alert.IsResolved
            ? hasChanged && alert.EndsAt != known.ResolvedAt
            : hasChanged || (known.Queued == 0 && (now - known.QueuedAt).Duration() >= repeatInterval);
    }

    private void Release(QueuedAlert queued, bool isDone)
    {
        _length -= queued.Length;
        if (--_known[queued.Alert.Labels].Queued == 0 && !isDone)
        {
            _known.Remove(queued.Alert.Labels);
        }
    }

    private void Sweep(DateTimeOffset now)
    {
        if ((now - _sweptAt).Duration() < SweepInterval)
        {
            return;
        }

        _sweptAt = now;
        foreach ((LabelSet labels, _) in _known.Where(entry => entry.Value.Queued == 0 && entry.Value.ForgetAt < now))
        {
            _known.Remove(labels);
        }
    }

    private sealed class History
    {
        public bool IsFiring { get; private set; }

        // The latest start, because two rules may send one alert in turns.
        public DateTimeOffset StartsAt { get; private set; }

        public DateTimeOffset ResolvedAt { get; private set; }

        public DateTimeOffset QueuedAt { get; private set; }

        public DateTimeOffset ForgetAt { get; set; }

        public int Queued { get; set; }

        public void Record(AlertNotification alert, DateTimeOffset now)
        {
            IsFiring = !alert.IsResolved;
            StartsAt = alert.StartsAt > StartsAt ? alert.StartsAt : StartsAt;
            ResolvedAt = alert.IsResolved ? alert.EndsAt : ResolvedAt;
            QueuedAt = now;
            Queued++;
        }
    }
}
