using System.Diagnostics;

namespace Tsdb.Testing.Processes;

/// <summary>Polls for a condition, so that tests need no fixed sleeps.</summary>
public static class Eventually
{
    /// <summary>The timeout for events that must happen: long enough for a busy machine, and shorter than the test run's hang timeout.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(4);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Polls until a condition is true.</summary>
    /// <exception cref="TimeoutException">The timeout expired. The message comes from <paramref name="describeFailure"/>.</exception>
    public static async Task HoldsAsync(Func<Task<bool>> condition, TimeSpan timeout, Func<string> describeFailure)
    {
        long start = Stopwatch.GetTimestamp();
        using var timer = new PeriodicTimer(PollInterval);
        while (!await condition())
        {
            if (Stopwatch.GetElapsedTime(start) > timeout)
            {
                throw new TimeoutException(describeFailure());
            }

            await timer.WaitForNextTickAsync();
        }
    }
}
