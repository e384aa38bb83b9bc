namespace Tsdb.Server.Tenants;

/// <summary>Keeps a tenant to its samples a second: a token bucket that may be overdrawn. Safe for concurrent use.</summary>
/// <remarks>
/// How many samples a request has is known only when it is read. So a request is taken whole while anything is left, and those after it are refused, unread,
/// until the debt is paid: no request is too large ever to be taken, and a refusal costs next to nothing.
/// </remarks>
/// <param name="perSecond">The limit.</param>
/// <param name="spent">Counts the tenant's samples.</param>
/// <param name="time">The clock.</param>
internal sealed class SampleRate(long perSecond, Func<long> spent, TimeProvider time)
{
    private const double SavedSeconds = 10; // agents collect for about as long, and then send all at once

    private readonly Lock _gate = new();
    private double _left = perSecond * SavedSeconds;
    private long _spent = spent();
    private long _looked = time.GetTimestamp();

    /// <summary>The limit.</summary>
    public long PerSecond => perSecond;

    /// <summary>How long it takes until the tenant may write again; null when it may now.</summary>
    public TimeSpan? TimeToWait()
    {
        lock (_gate)
        {
            (long now, long spentNow) = (time.GetTimestamp(), spent());
            _left = Math.Min(perSecond * SavedSeconds, _left - (spentNow - _spent) + (time.GetElapsedTime(_looked, now).TotalSeconds * perSecond));
            (_looked, _spent) = (now, spentNow);
            return _left > 0 ? null : TimeSpan.FromSeconds(-_left / perSecond);
        }
    }
}
