namespace Tsdb.Storage.Telemetry;

/// <summary>Throttles a recurring log message: allows the first occurrence, then one per hour. Thread-safe.</summary>
/// <param name="time">The clock.</param>
internal sealed class SeldomTold(TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private long? _told; // guarded by _gate

    /// <summary>Returns true if the caller should log now, and starts the next interval.</summary>
    public bool IsDue()
    {
        lock (_gate)
        {
            if (_told is { } told && time.GetElapsedTime(told) < Pause)
            {
                return false;
            }

            _told = time.GetTimestamp();
            return true;
        }
    }
}
