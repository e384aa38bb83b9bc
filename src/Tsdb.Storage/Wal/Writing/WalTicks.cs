namespace Tsdb.Storage.Wal.Writing;

/// <summary>Schedules the ticks of a WAL only while something may need one. The queue's lock guards it.</summary>
/// <remarks>While every writer waits for its own fsync, ticks find nothing to do, but still wake several threads. They then slow down.</remarks>
/// <param name="interval">The sync interval.</param>
/// <param name="setTimer">Sets the one-shot timer.</param>
internal sealed class WalTicks(TimeSpan interval, Action<TimeSpan> setTimer)
{
    private const int NeedlessUntilSlow = 30;

    private static readonly TimeSpan SlowInterval = TimeSpan.FromSeconds(1);

    private bool _isScheduled;
    private int _needless; // consecutive ticks

    private bool IsSlow => _needless == NeedlessUntilSlow && interval < SlowInterval;

    /// <summary>Schedules a tick for a record whose writer may not wait for it.</summary>
    public void Schedule()
    {
        if (!_isScheduled)
        {
            setTimer(IsSlow ? SlowInterval : interval);
            _isScheduled = true;
        }
    }

    /// <summary>Schedules a tick within the sync interval.</summary>
    public void Require()
    {
        _isScheduled &= !IsSlow;
        _needless = 0;
        Schedule();
    }

    /// <summary>Records that the timer has fired.</summary>
    public void OnTick(bool wasNeeded)
    {
        _isScheduled = false;
        _needless = wasNeeded ? 0 : Math.Min(_needless + 1, NeedlessUntilSlow);
    }
}
