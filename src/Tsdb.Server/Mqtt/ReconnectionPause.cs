using Tsdb.Storage.Threads;

namespace Tsdb.Server.Mqtt;

/// <summary>The pause between connections, in which the broker's queue fills. It grows only while they fail quickly. Not thread-safe.</summary>
internal sealed class ReconnectionPause
{
    private static readonly Backoff Pauses = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30));
    private static readonly TimeSpan QuickFailure = TimeSpan.FromSeconds(10);

    private int _failures; // in a row

    /// <param name="duration">That of the last connection or attempt.</param>
    /// <param name="hasFailed">False if this server has ended it.</param>
    public TimeSpan After(TimeSpan duration, bool hasFailed)
    {
        int earlierFailures = duration < QuickFailure ? _failures : 0;
        _failures = hasFailed ? earlierFailures + 1 : 0;
        return Pauses.After(_failures);
    }
}
