using System.Diagnostics;
using Microsoft.Extensions.Time.Testing;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>The one clock of a simulation. It goes on when everybody has done what there is to do at its present time, so it runs as fast as they do.</summary>
internal sealed class SimulatedClock : IDisposable
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(100); // for threads that never rest

    private readonly RunningThreads _threads = new();

    /// <summary>What tells the time.</summary>
    public FakeTimeProvider Time { get; } = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    /// <summary>How long it has run.</summary>
    public TimeSpan Elapsed => Time.GetUtcNow() - Time.Start;

    /// <summary>Lets time pass until a condition holds; returns whether it does before the limit.</summary>
    public bool RunUntil(Func<bool> condition, TimeSpan limit)
    {
        for (TimeSpan end = Elapsed + limit; Elapsed < end; Time.Advance(Step))
        {
            Settle();
            if (condition())
            {
                return true;
            }
        }

        return condition();
    }

    /// <inheritdoc/>
    public void Dispose() => _threads.Dispose();

    private void Settle()
    {
        long begun = Stopwatch.GetTimestamp();
        var pause = new SpinWait(); // gives the processor to the others
        while (_threads.Any() && Stopwatch.GetElapsedTime(begun) < Patience)
        {
            pause.SpinOnce();
        }
    }
}
