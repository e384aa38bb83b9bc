using System.Diagnostics;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>The shared fake clock of a simulation. It advances whenever all threads are idle, so the simulation runs as fast as the CPU allows.</summary>
internal sealed class SimulatedClock : IDisposable
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(25);

    // In case a thread never becomes idle. It must outlast a wait for a CPU and the JIT compiler, which would otherwise count as simulated time.
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(2);

    private readonly RunningThreads _threads = new();

    public SimulatedTime Time { get; } = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    /// <summary>The simulated time since the start.</summary>
    public TimeSpan Elapsed => Time.Elapsed;

    /// <summary>Advances time until a condition holds. Returns false if the limit is reached first.</summary>
    public bool RunUntil(Func<bool> condition, TimeSpan limit)
    {
        for (TimeSpan end = Elapsed + limit; Elapsed < end; Time.Advance(Step))
        {
            WaitForIdle();
            if (condition())
            {
                return true;
            }
        }

        return condition();
    }

    /// <inheritdoc/>
    public void Dispose() => _threads.Dispose();

    private void WaitForIdle()
    {
        long start = Stopwatch.GetTimestamp();
        var spinner = new SpinWait(); // yields the CPU to other threads
        while (_threads.Any() && Stopwatch.GetElapsedTime(start) < IdleTimeout)
        {
            spinner.SpinOnce();
        }
    }
}
