using System.Collections.Concurrent;
using System.Net;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Delays responses to an address after repeated authentication failures. Safe for concurrent use.</summary>
internal sealed class FailedAuthThrottle(TimeProvider time)
{
    private const int FreeAttempts = 5; // failures allowed without delay
    private const int MaxAddresses = 10_000;

    private static readonly TimeSpan ResetInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<IPAddress, (int Count, long Last)> _failures = [];

    /// <summary>Records a failure and completes after an exponentially growing delay.</summary>
    public Task DelayAsync(IPAddress? address, CancellationToken cancellationToken)
    {
        long now = time.GetTimestamp();
        if (_failures.Count > MaxAddresses)
        {
            _failures.Clear();
        }

        int count = _failures.AddOrUpdate(
            address ?? IPAddress.Loopback,
            (1, now),
            (_, previous) => (time.GetElapsedTime(previous.Last, now) > ResetInterval ? 1 : previous.Count + 1, now)).Count;
        if (count <= FreeAttempts)
        {
            return Task.CompletedTask;
        }

        var wait = TimeSpan.FromMilliseconds(50 << Math.Min(count - FreeAttempts, 10));
        return Task.Delay(wait < MaxDelay ? wait : MaxDelay, time, cancellationToken);
    }
}
