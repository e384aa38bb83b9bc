using Tsdb.Monitoring.Silences;
using Tsdb.Rules;

namespace Tsdb.Monitoring.Notifying;

/// <summary>What a <see cref="WebhookQueue"/> knows about one alert. Not thread-safe.</summary>
internal sealed class AlertHistory(QueuedAlert first, WebhookGroup group)
{
    private ActiveSilences? _comparedWith;
    private bool _isSilenced;

    public WebhookGroup Group => group;

    /// <summary>The alert as a rule last sent it.</summary>
    public QueuedAlert Last { get; set; } = first;

    /// <summary>True if it fires according to its last entry in the queue.</summary>
    public bool IsFiring { get; set; }

    /// <summary>True if it fires according to the last message.</summary>
    public bool IsOpen
    {
        get;
        set
        {
            field = value;
            UpdateGroup();
        }
    }

    public bool IsAccepted { get; set; }

    /// <summary>True if a silence has kept it from the receiver since it was last queued as firing.</summary>
    public bool IsMuted { get; set; }

    /// <summary>True if it keeps its group open.</summary>
    public bool IsPending => IsOpen || Queued > 0;

    /// <summary>True if the receiver will have it firing once the queue is delivered.</summary>
    public bool NeedsEnd => Queued > 0 ? IsFiring : IsOpen;

    /// <summary>The latest start, because two rules may send one alert in turns.</summary>
    public DateTimeOffset StartsAt { get; private set; }

    public DateTimeOffset ResolvedAt { get; private set; }

    public DateTimeOffset RemindedAt { get; set; }

    public DateTimeOffset StaleAt { get; set; }

    /// <summary>The number of its entries in the queue.</summary>
    public int Queued
    {
        get;
        set
        {
            field = value;
            UpdateGroup();
        }
    }

    /// <summary>Returns true if one of some silences mutes it. Its rule resends it often, so the last result is kept.</summary>
    public bool IsSilencedBy(ActiveSilences silences)
    {
        if (_comparedWith != silences)
        {
            (_comparedWith, _isSilenced) = (silences, silences.Mutes(Last.Alert.Labels));
        }

        return _isSilenced;
    }

    /// <summary>Takes note of a state that is queued.</summary>
    public void Record(QueuedAlert queued, DateTimeOffset now)
    {
        AlertNotification alert = queued.Alert;
        (Last, IsFiring, RemindedAt) = (queued, !alert.IsResolved, now);
        StartsAt = alert.StartsAt > StartsAt ? alert.StartsAt : StartsAt;
        ResolvedAt = alert.IsResolved ? alert.EndsAt : ResolvedAt;
        IsMuted &= alert.IsResolved;
    }

    /// <summary>Forgets the states that were queued, so that the next one is news.</summary>
    public void Reset() => (IsFiring, IsAccepted, StartsAt, ResolvedAt, RemindedAt) = (false, false, default, default, default);

    private void UpdateGroup() => _ = IsPending ? group.Pending.Add(this) : group.Pending.Remove(this);
}
