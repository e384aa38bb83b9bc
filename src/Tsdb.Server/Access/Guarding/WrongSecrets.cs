using System.Collections.Concurrent;
using System.Net;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Delays responses to an address after repeated authentication failures. Safe for concurrent use.</summary>
internal sealed class WrongSecrets(TimeProvider time)
{
    private const int Free = 5; // failures allowed without delay
    private const int MaxAddresses = 10_000;

    private static readonly TimeSpan Forgotten = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<IPAddress, (int Count, long Last)> _tries = [];

    /// <summary>Records a failure and completes after an exponentially growing delay.</summary>
    public Task HoldUpAsync(IPAddress? address, CancellationToken cancellationToken)
    {
        long now = time.GetTimestamp();
        if (_tries.Count > MaxAddresses)
        {
            _tries.Clear();
        }

        int count = _tries.AddOrUpdate(
            address ?? IPAddress.Loopback,
            (1, now),
            (_, former) => (time.GetElapsedTime(former.Last, now) > Forgotten ? 1 : former.Count + 1, now)).Count;
        if (count <= Free)
        {
            return Task.CompletedTask;
        }

        var wait = TimeSpan.FromMilliseconds(50 << Math.Min(count - Free, 10));
        return Task.Delay(wait < Longest ? wait : Longest, time, cancellationToken);
    }
}
