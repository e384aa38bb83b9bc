using System.Diagnostics;

namespace Tsdb.Testing.Processes;

/// <summary>Waits for what happens elsewhere: for conditions, never for times.</summary>
public static class Eventually
{
    /// <summary>How long tests wait for what is certain to happen: long enough for a busy machine, and less than the hang timeout of a test run.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Asks again and again until a condition holds.</summary>
    /// <exception cref="TimeoutException">It does not in time; the message is the complaint.</exception>
    public static async Task HoldsAsync(Func<Task<bool>> condition, TimeSpan patience, Func<string> complaint)
    {
        long start = Stopwatch.GetTimestamp();
        using var timer = new PeriodicTimer(Pause);
        while (!await condition())
        {
            if (Stopwatch.GetElapsedTime(start) > patience)
            {
                throw new TimeoutException(complaint());
            }

            await timer.WaitForNextTickAsync();
        }
    }
}
