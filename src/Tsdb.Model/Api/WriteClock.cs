using Tsdb.Model.Time;

namespace Tsdb;

/// <summary>Assigns the current time to samples. Thread-safe.</summary>
/// <remarks>Calls within one tick of the clock get consecutive nanoseconds: with equal timestamps, the samples of a series would replace each other.</remarks>
internal sealed class WriteClock(TimeProvider time)
{
    private long _lastNs = long.MinValue;

    /// <summary>The current time for a query: not before the last timestamp assigned.</summary>
    public DateTimeOffset Now => Timestamps.ToDateTimeOffset(NotBefore(Volatile.Read(ref _lastNs)) + TimeSpan.NanosecondsPerTick - 1);

    /// <summary>Returns the timestamp of a new sample.</summary>
    public long NextNs()
    {
        while (true)
        {
            long lastNs = Volatile.Read(ref _lastNs);
            long nextNs = NotBefore(lastNs + 1);
            if (Interlocked.CompareExchange(ref _lastNs, nextNs, lastNs) == lastNs)
            {
                return nextNs;
            }
        }
    }

    // A clock that was set back by more than a second is followed.
    private long NotBefore(long earliestNs)
    {
        long nowNs = Timestamps.FromDateTimeOffset(time.GetUtcNow());
        return earliestNs > nowNs && earliestNs - nowNs < Timestamps.NsPerSecond ? earliestNs : nowNs;
    }
}
