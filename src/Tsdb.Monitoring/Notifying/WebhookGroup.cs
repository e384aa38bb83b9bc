namespace Tsdb.Monitoring.Notifying;

/// <summary>The alerts whose changes share a message, and the pause between their messages. Not thread-safe.</summary>
/// <remarks>A turn begins with a message, and covers the entries that were queued by then, also if they need retries or more messages.</remarks>
internal sealed class WebhookGroup
{
    private DateTimeOffset? _turnAt; // null before the first message of an incident
    private long _turnEnd; // the number of the first entry after the turn

    /// <summary>The number of its alerts that the queue knows.</summary>
    public int Count { get; set; }

    /// <summary>Those that keep it open.</summary>
    public HashSet<AlertHistory> Pending { get; } = [];

    /// <summary>Returns how long the entry with a number must wait; zero or less if it is due. A clock that steps back does not prolong that.</summary>
    public TimeSpan WaitOf(long number, TimeSpan interval, DateTimeOffset now) =>
        number >= _turnEnd && _turnAt is { } turnAt ? interval - (now - turnAt).Duration() : TimeSpan.Zero;

    /// <summary>Begins a turn for the entries before a number, unless the last one began within the interval.</summary>
    public void BeginTurn(long end, TimeSpan interval, DateTimeOffset now)
    {
        if (WaitOf(end, interval, now) <= TimeSpan.Zero)
        {
            (_turnAt, _turnEnd) = (now, end);
        }
    }

    /// <summary>Lets the next alert be sent at once if all have ended for the receiver, as Alertmanager does.</summary>
    public void CloseIfEnded() => _turnAt = Pending.Count > 0 ? _turnAt : null;
}
