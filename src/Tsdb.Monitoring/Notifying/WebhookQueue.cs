using Tsdb.Model.Labels;
using Tsdb.Monitoring.Webhooks;
using Tsdb.Rules;

namespace Tsdb.Monitoring.Notifying;

/// <summary>Picks the changes and reminders out of the alerts that rules resend, and keeps them in order until they are delivered. Not thread-safe.</summary>
/// <remarks>Unlike in an <see cref="AlertQueue"/>, whose limits it has, no state replaces another. An alert that is no longer resent is not resolved.</remarks>
internal sealed class WebhookQueue(TimeSpan repeatInterval, WebhookConfig config)
{
    // Each change of a larger group would otherwise send all of it again.
    private const int MaxListedGroup = 100;

    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(20); // longer than rules resend a resolution
    private static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<LabelSet, History> _known = [];
    private readonly List<(QueuedAlert Queued, long Number)> _queue = [];
    private long _length;
    private DateTimeOffset _sweptAt;

    public int Count => _queue.Count;

    /// <summary>The number of entries that were ever queued.</summary>
    public long Added { get; private set; }

    /// <summary>The earliest end of a queued alert that is resolved; null if there is none.</summary>
    public DateTimeOffset? OldestResolution => _queue.Min(entry => entry.Queued.Alert.IsResolved ? entry.Queued.Alert.EndsAt : (DateTimeOffset?)null);

    /// <summary>Returns true if one of the first entries that were ever queued is left.</summary>
    public bool HasAnyOfFirst(long count) => _queue is [var oldest, ..] && oldest.Number < count;

    /// <summary>Returns true while the receiver has yet to get the end of an alert.</summary>
    public bool IsOwed(LabelSet alert) => _known.GetValueOrDefault(alert)?.IsPending == true;

    /// <summary>Returns the different <see cref="QueuedAlert.IsResponsible"/> of the entries.</summary>
    public Func<bool>?[] Senders() => [.. _queue.Select(entry => entry.Queued.IsResponsible).Distinct()];

    /// <summary>Queues what is news, and returns how many of the oldest entries were dropped for it.</summary>
    public int Add(IEnumerable<QueuedAlert> alerts, DateTimeOffset now)
    {
        Sweep(now);
        foreach (QueuedAlert queued in alerts)
        {
            AlertNotification alert = queued.Alert;
            History known = HistoryOf(queued);
            if (IsNews(alert, known, now))
            {
                known.Record(queued, now);
                _queue.Add((queued, Added++));
                _length += queued.Length;
            }

            known.Last = alert.IsResolved == known.Last.Alert.IsResolved ? queued : known.Last;
            known.StaleAt = (alert.IsResolved ? now : alert.EndsAt) + Retention;
        }

        int dropped = 0;
        while (Count - dropped > AlertQueue.Capacity || (_length > AlertQueue.MaxLength && Count - dropped > 1))
        {
            Release(_queue[dropped++].Queued, isSent: false);
        }

        _queue.RemoveRange(0, dropped);
        return dropped;
    }

    /// <summary>Takes note of alerts that an earlier process or another node has announced, so that their groups stay open. Sends nothing.</summary>
    /// <param name="alerts">The alerts.</param>
    /// <param name="replacedTenant">A tenant whose other alerts are forgotten, because another primary may have ended them.</param>
    public void Assume(IEnumerable<QueuedAlert> alerts, string? replacedTenant)
    {
        foreach ((LabelSet labels, History known) in _known)
        {
            if (known is { Queued: 0, Last.IsResponsible: not null } && known.Last.Tenant == replacedTenant)
            {
                _known.Remove(labels);
            }
        }

        foreach (QueuedAlert alert in alerts)
        {
            History known = HistoryOf(alert);
            (known.IsOpen, known.IsAccepted) = (true, false); // so that its last notification here is not listed
        }
    }

    /// <summary>Returns the oldest entry with the others of its group, but only the first of each alert; null if there is none. They stay queued.</summary>
    public WebhookBatch? Peek(int maxCount, bool listsUnchanged, DateTimeOffset now)
    {
        if (_queue is not [({ } first, _), ..])
        {
            return null;
        }

        if (config.IsPerAlert)
        {
            return new WebhookBatch(first.Alert.Labels, [first], Unlisted: 0);
        }

        LabelSet group = config.HasGroups ? first.GroupLabels : LabelSet.Empty;
        IEnumerable<QueuedAlert> entries = _queue.Select(entry => entry.Queued).Where(queued => !config.HasGroups || queued.GroupLabels == group);
        QueuedAlert[] changes = [.. entries.DistinctBy(queued => queued.Alert.Labels).Take(maxCount)];
        if (!config.HasGroups)
        {
            return new WebhookBatch(group, changes, Unlisted: 0);
        }

        HashSet<LabelSet> listed = [.. changes.Select(queued => queued.Alert.Labels)];
        History[] others = [.. _known.Values.Where(known => known.Last.GroupLabels == group && known.IsPending && !listed.Contains(known.Last.Alert.Labels))];
        QueuedAlert[] unchanged = listsUnchanged && changes.Length + others.Length <= MaxListedGroup
            ? [.. others.Where(known => known is { Queued: 0, IsAccepted: true } && known.StaleAt >= now).Select(known => known.Last)]
            : [];
        return new WebhookBatch(group, [.. changes, .. unchanged], others.Length - unchanged.Length);
    }

    /// <summary>Removes the first entries of a batch, which the receiver has accepted or finally rejected.</summary>
    public void Complete(WebhookBatch batch, int count, bool isAccepted, DateTimeOffset now)
    {
        var sent = new HashSet<QueuedAlert>(batch.Alerts[..count], ReferenceEqualityComparer.Instance);
        foreach (QueuedAlert queued in sent)
        {
            History known = HistoryOf(queued);
            (known.IsOpen, known.IsAccepted, known.RemindedAt) = (!queued.Alert.IsResolved, isAccepted, now);
        }

        Remove(sent.Contains, isSent: true);
    }

    /// <summary>Removes entries unsent. Their alerts are news when a rule sends them again.</summary>
    public void Discard(Predicate<QueuedAlert> match) => Remove(match, isSent: false);

    private History HistoryOf(QueuedAlert queued) => _known.GetValueOrDefault(queued.Alert.Labels) ?? (_known[queued.Alert.Labels] = new History(queued));

    private void Remove(Predicate<QueuedAlert> match, bool isSent)
    {
        _queue.FindAll(entry => match(entry.Queued)).ForEach(entry => Release(entry.Queued, isSent));
        _queue.RemoveAll(entry => match(entry.Queued));
    }

    private bool IsNews(AlertNotification alert, History known, DateTimeOffset now)
    {
        bool hasChanged = alert.IsResolved == known.IsFiring || alert.StartsAt > known.StartsAt;
        return alert.IsResolved
            ? alert.EndsAt != known.ResolvedAt && (hasChanged || known is { IsOpen: true, IsFiring: false, Queued: 0 })
            : hasChanged || (known.Queued == 0 && (now - known.RemindedAt).Duration() >= repeatInterval);
    }

    private void Release(QueuedAlert queued, bool isSent)
    {
        _length -= queued.Length;
        History known = _known[queued.Alert.Labels];
        if (--known.Queued == 0 && !isSent)
        {
            _known[queued.Alert.Labels] = new History(queued) { IsOpen = known.IsOpen };
        }
    }

    private void Sweep(DateTimeOffset now)
    {
        if ((now - _sweptAt).Duration() < SweepInterval)
        {
            return;
        }

        _sweptAt = now;
        foreach ((LabelSet labels, _) in _known.Where(entry => !entry.Value.IsPending && entry.Value.StaleAt < now))
        {
            _known.Remove(labels);
        }
    }

    private sealed class History(QueuedAlert first)
    {
        // As a rule last sent it.
        public QueuedAlert Last { get; set; } = first;

        // By the last entry.
        public bool IsFiring { get; private set; }

        // By the last message.
        public bool IsOpen { get; set; }

        public bool IsAccepted { get; set; }

        // True if it keeps its group open.
        public bool IsPending => IsOpen || Queued > 0;

        // The latest start, because two rules may send one alert in turns.
        public DateTimeOffset StartsAt { get; private set; }

        public DateTimeOffset ResolvedAt { get; private set; }

        public DateTimeOffset RemindedAt { get; set; }

        public DateTimeOffset StaleAt { get; set; }

        public int Queued { get; set; }

        public void Record(QueuedAlert queued, DateTimeOffset now)
        {
            AlertNotification alert = queued.Alert;
            (Last, IsFiring, RemindedAt) = (queued, !alert.IsResolved, now);
            StartsAt = alert.StartsAt > StartsAt ? alert.StartsAt : StartsAt;
            ResolvedAt = alert.IsResolved ? alert.EndsAt : ResolvedAt;
            Queued++;
        }
    }
}
