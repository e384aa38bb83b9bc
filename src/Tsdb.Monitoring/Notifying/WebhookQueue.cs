using System.Runtime.InteropServices;
using Tsdb.Model.Labels;
using Tsdb.Rules;

namespace Tsdb.Monitoring.Notifying;

/// <summary>Picks the changes and reminders out of the alerts that rules resend, and keeps them in order until they are delivered. Not thread-safe.</summary>
/// <remarks>
/// It has the limits of an <see cref="AlertQueue"/>, but a state replaces another only while that waits for the interval of its group. An alert that is no
/// longer resent is not resolved. Of a silenced alert it passes only the end, and only if the receiver has heard that it fires.
/// </remarks>
internal sealed class WebhookQueue(WebhookOptions options)
{
    // Each change of a larger group would otherwise send all of it again.
    private const int MaxListedGroup = 100;

    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(20); // longer than rules resend a resolution
    private static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<LabelSet, AlertHistory> _known = [];
    private readonly Dictionary<LabelSet, WebhookGroup> _groups = [];
    private readonly Dictionary<AlertHistory, Entry> _newest = []; // of each alert in the queue
    private readonly List<Entry> _queue = [];
    private TimeSpan _interval = options.GroupInterval;
    private long _length;
    private DateTimeOffset _sweptAt;

    public int Count => _queue.Count;

    /// <summary>The number of entries that were ever queued.</summary>
    public long Added { get; private set; }

    /// <summary>Returns true if one of the first entries that were ever queued is due.</summary>
    public bool HasAnyOfFirst(long count, DateTimeOffset now) => _queue.Find(entry => IsDue(entry, now))?.Number < count;

    /// <summary>Returns the time until an entry is due: zero if one is, and null if there is none.</summary>
    public TimeSpan? NextWait(DateTimeOffset now) =>
        _queue.Exists(entry => IsDue(entry, now)) ? TimeSpan.Zero : _queue.Min(entry => (TimeSpan?)WaitOf(entry, now));

    /// <summary>Makes every entry due, for a shutdown.</summary>
    public void EndIntervals() => _interval = TimeSpan.Zero;

    /// <summary>Returns true while the receiver has yet to get the end of an alert.</summary>
    public bool IsOwed(LabelSet alert) => _known.GetValueOrDefault(alert)?.IsPending == true;

    /// <summary>Returns true if the receiver last heard that an alert fires.</summary>
    public bool IsOpen(LabelSet alert) => _known.GetValueOrDefault(alert)?.IsOpen == true;

    /// <summary>Returns the different <see cref="QueuedAlert.IsResponsible"/> of the entries.</summary>
    public Func<bool>?[] Senders() => [.. _queue.Select(entry => entry.Queued.IsResponsible).Distinct()];

    /// <summary>Queues what is news, and returns how many of the oldest entries were dropped for it.</summary>
    public int Add(IEnumerable<QueuedAlert> alerts, DateTimeOffset now)
    {
        Sweep(now);
        foreach (QueuedAlert queued in alerts)
        {
            AlertNotification alert = queued.Alert;
            AlertHistory known = HistoryOf(queued);
            bool isMuted = alert.IsResolved ? !known.NeedsEnd && (known.IsMuted || IsSilenced(known, now)) : IsSilenced(known, now);
            if (isMuted)
            {
                (known.IsMuted, known.Last) = (true, queued);
            }
            else if (IsNews(alert, known, now))
            {
                Enqueue(queued, known, now);
            }

            known.Last = alert.IsResolved == known.Last.Alert.IsResolved ? queued : known.Last;
            known.StaleAt = (alert.IsResolved ? now : alert.EndsAt) + Retention;
        }

        int dropped = 0;
        while (Count - dropped > AlertQueue.Capacity || (_length > AlertQueue.MaxLength && Count - dropped > 1))
        {
            Release(_queue[dropped++], isSettled: false);
        }

        _queue.RemoveRange(0, dropped);
        return dropped;
    }

    /// <summary>Takes note of alerts that an earlier process or another node has announced, so that their groups stay open. Sends nothing.</summary>
    /// <param name="alerts">The alerts.</param>
    /// <param name="replacedTenant">A tenant whose other alerts are forgotten, because another primary may have ended them.</param>
    public void Assume(IEnumerable<QueuedAlert> alerts, string? replacedTenant)
    {
        Forget(known => known is { Queued: 0, Last.IsResponsible: not null } && known.Last.Tenant == replacedTenant);
        foreach (QueuedAlert alert in alerts)
        {
            AlertHistory known = HistoryOf(alert);
            (known.IsOpen, known.IsAccepted) = (true, false); // so that its last notification here is not listed
        }
    }

    /// <summary>Takes note of alerts that an earlier process has not announced because of a silence, so that their ends are not announced either.</summary>
    public void AssumeMuted(IEnumerable<QueuedAlert> alerts, DateTimeOffset now)
    {
        foreach (AlertHistory known in alerts.Select(HistoryOf))
        {
            (known.IsMuted, known.StaleAt) = (true, now + Retention);
        }
    }

    /// <summary>Returns the oldest due entry with the others of its group, but only the first of each alert; null if there is none. They stay queued.</summary>
    public WebhookBatch? Peek(int maxCount, bool listsUnchanged, DateTimeOffset now)
    {
        Entry[] changes = SelectDue(maxCount, now);
        if (Array.Exists(changes, entry => !IsOwedEnd(entry) && IsSilenced(entry.History, now)))
        {
            RemoveSilenced(now);
            changes = SelectDue(maxCount, now);
        }

        if (changes is not [var first, ..])
        {
            return null;
        }

        Array.ForEach(changes, entry => entry.History.Group.BeginTurn(Added, _interval, now));
        QueuedAlert[] alerts = Array.ConvertAll(changes, entry => entry.Queued);
        if (options.Config.IsPerAlert || !options.Config.HasGroups)
        {
            return new WebhookBatch(options.Config.IsPerAlert ? first.Queued.Alert.Labels : LabelSet.Empty, alerts, Unlisted: 0);
        }

        HashSet<AlertHistory> pending = first.History.Group.Pending; // includes the changes
        QueuedAlert[] unchanged = listsUnchanged && pending.Count <= MaxListedGroup
            ? [.. pending.Where(known => IsListed(known, now)).Select(known => known.Last)]
            : [];
        return new WebhookBatch(first.Queued.GroupLabels, [.. alerts, .. unchanged], pending.Count - alerts.Length - unchanged.Length);
    }

    /// <summary>Removes the first entries of a batch, which the receiver has accepted or finally rejected.</summary>
    public void Complete(WebhookBatch batch, int count, bool isAccepted, DateTimeOffset now)
    {
        var sent = new HashSet<QueuedAlert>(batch.Alerts[..count], ReferenceEqualityComparer.Instance);
        foreach (QueuedAlert queued in sent)
        {
            AlertHistory known = HistoryOf(queued);
            (known.IsOpen, known.IsAccepted, known.RemindedAt) = (!queued.Alert.IsResolved, isAccepted, now);
        }

        Remove(entry => sent.Contains(entry.Queued), isSettled: true);
    }

    /// <summary>Removes entries unsent. Their alerts are news when a rule sends them again.</summary>
    public void Discard(Predicate<QueuedAlert> match) => Remove(entry => match(entry.Queued), isSettled: false);

    private static bool IsOwedEnd(Entry entry) => entry.Queued.Alert.IsResolved && entry.History.IsOpen;

    private TimeSpan WaitOf(Entry entry, DateTimeOffset now) => entry.History.Group.WaitOf(entry.Number, _interval, now);

    private bool IsDue(Entry entry, DateTimeOffset now) => WaitOf(entry, now) <= TimeSpan.Zero;

    private bool IsSilenced(AlertHistory known, DateTimeOffset now) =>
        options.Silences is { } silences && known.IsSilencedBy(silences.Of(known.Last.Tenant).ActiveAt(now));

    private bool IsListed(AlertHistory known, DateTimeOffset now) =>
        known is { Queued: 0, IsAccepted: true } && known.StaleAt >= now && !IsSilenced(known, now);

    private AlertHistory HistoryOf(QueuedAlert queued)
    {
        if (!_known.TryGetValue(queued.Alert.Labels, out AlertHistory? known))
        {
            LabelSet key = options.Config.IsPerAlert ? queued.Alert.Labels : queued.GroupLabels;
            WebhookGroup group = CollectionsMarshal.GetValueRefOrAddDefault(_groups, key, out _) ??= new WebhookGroup();
            group.Count++;
            _known[queued.Alert.Labels] = known = new AlertHistory(queued, group);
        }

        return known;
    }

    private bool IsNews(AlertNotification alert, AlertHistory known, DateTimeOffset now)
    {
        bool hasChanged = alert.IsResolved == known.IsFiring || alert.StartsAt > known.StartsAt;
        return alert.IsResolved
            ? alert.EndsAt != known.ResolvedAt && (hasChanged || known is { IsOpen: true, IsFiring: false, Queued: 0 })
            : hasChanged || known.IsMuted || (known.Queued == 0 && (now - known.RemindedAt).Duration() >= options.RepeatInterval);
    }

    // An alert that flaps during the interval is reported once, with its last state.
    private void Enqueue(QueuedAlert queued, AlertHistory known, DateTimeOffset now)
    {
        known.Record(queued, now);
        _length += queued.Length;
        if (_newest.TryGetValue(known, out Entry? waiting) && !IsDue(waiting, now))
        {
            _length -= waiting.Queued.Length;
            waiting.Queued = queued;
            return;
        }

        known.Queued++;
        _queue.Add(_newest[known] = new Entry(known, Added++) { Queued = queued });
    }

    private Entry[] SelectDue(int maxCount, DateTimeOffset now)
    {
        IEnumerable<Entry> due = _queue.Where(entry => IsDue(entry, now));
        WebhookGroup? group = due.FirstOrDefault()?.History.Group;
        IEnumerable<Entry> together = due.Where(entry => !options.Config.HasGroups || entry.History.Group == group);
        return [.. together.DistinctBy(entry => entry.History).Take(options.Config.IsPerAlert ? 1 : maxCount)];
    }

    // For a silence that began after the entries were queued. No message is under way, so it is certain which alerts the receiver has open.
    private void RemoveSilenced(DateTimeOffset now)
    {
        HashSet<AlertHistory> ending = [];
        HashSet<Entry> muted = [];
        foreach (Entry entry in _queue.Where(entry => IsSilenced(entry.History, now)))
        {
            if (IsOwedEnd(entry) && ending.Add(entry.History))
            {
                entry.History.IsFiring = false; // this becomes its last entry
            }
            else
            {
                entry.History.IsMuted = true;
                muted.Add(entry);
            }
        }

        Remove(muted.Contains, isSettled: true);
    }

    private void Remove(Predicate<Entry> match, bool isSettled)
    {
        List<Entry> removed = _queue.FindAll(match);
        _queue.RemoveAll(match);
        removed.ForEach(entry => Release(entry, isSettled));
        foreach (WebhookGroup group in removed.Select(entry => entry.History.Group).Distinct())
        {
            group.CloseIfEnded();
        }
    }

    private void Release(Entry entry, bool isSettled)
    {
        _length -= entry.Queued.Length;
        if (_newest.GetValueOrDefault(entry.History) == entry)
        {
            _newest.Remove(entry.History);
        }

        if (--entry.History.Queued == 0 && !isSettled)
        {
            entry.History.Reset();
        }
    }

    private void Sweep(DateTimeOffset now)
    {
        if ((now - _sweptAt).Duration() < SweepInterval)
        {
            return;
        }

        // A muted alert stays until its end, which would otherwise be news after the silence.
        _sweptAt = now;
        Forget(known => known is { IsPending: false } and not { IsMuted: true, Last.Alert.IsResolved: false } && known.StaleAt < now);
        foreach ((LabelSet labels, _) in _groups.Where(group => group.Value.Count == 0))
        {
            _groups.Remove(labels);
        }
    }

    private void Forget(Predicate<AlertHistory> match)
    {
        foreach ((LabelSet labels, AlertHistory known) in _known.Where(entry => match(entry.Value)))
        {
            _known.Remove(labels);
            known.Group.Pending.Remove(known);
            known.Group.Count--;
        }
    }

    private sealed class Entry(AlertHistory history, long number)
    {
        public AlertHistory History => history;

        public long Number => number;

        public required QueuedAlert Queued { get; set; }
    }
}
