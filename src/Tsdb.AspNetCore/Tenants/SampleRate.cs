namespace Tsdb.AspNetCore.Tenants;

/// <summary>Limits a tenant's ingestion rate with a token bucket that may go negative. Safe for concurrent use.</summary>
/// <remarks>
/// A request's sample count is known only after reading it. So a request is accepted in full while the balance is positive, and later ones are rejected unread
/// until the debt is repaid. No request is too large to be accepted, and rejection is cheap.
/// </remarks>
/// <param name="perSecond">The limit.</param>
/// <param name="spent">Returns the tenant's cumulative sample count.</param>
/// <param name="time">The clock.</param>
internal sealed class SampleRate(long perSecond, Func<long> spent, TimeProvider time)
{
    private const double BurstSeconds = 10; // agents batch for about this long

    private readonly Lock _gate = new();
    private double _balance = perSecond * BurstSeconds;
    private long _spent = spent();
    private long _lastUpdate = time.GetTimestamp();

    /// <summary>The limit.</summary>
    public long PerSecond => perSecond;

    /// <summary>Returns the time until the tenant may write again; null if it may write now.</summary>
    public TimeSpan? TimeToWait()
    {
        lock (_gate)
        {
            (long now, long spentNow) = (time.GetTimestamp(), spent());
            _balance = Math.Min(perSecond * BurstSeconds, _balance - (spentNow - _spent) + (time.GetElapsedTime(_lastUpdate, now).TotalSeconds * perSecond));
            (_lastUpdate, _spent) = (now, spentNow);
            return _balance > 0 ? null : TimeSpan.FromSeconds(-_balance / perSecond);
        }
    }
}
