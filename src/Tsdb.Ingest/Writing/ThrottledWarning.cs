namespace Tsdb.Ingest.Writing;

/// <summary>Logs a warning that senders can cause at most once in 10 minutes. Thread-safe.</summary>
internal sealed class ThrottledWarning(Action<string> log, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    private readonly Lock _gate = new();
    private long? _loggedAt;

    public void Log(string message)
    {
        lock (_gate)
        {
            if (_loggedAt is { } at && time.GetElapsedTime(at) < Interval)
            {
                return;
            }

            _loggedAt = time.GetTimestamp();
        }

        log(message);
    }
}
