using Tsdb.AspNetCore.Queries;

namespace Tsdb.Server.Tests.Queries;

/// <summary>Clocks that move only by <see cref="Work"/>, <see cref="Advance"/> and sleeping.</summary>
internal sealed class ManualCpuClock : CpuClock
{
    [ThreadStatic]
    private static TimeSpan _threadTime;

    private long _nowTicks;
    private long _processTicks;

    public override long Tick => Now.Ticks;

    public override TimeSpan Now => new(Volatile.Read(ref _nowTicks));

    public override TimeSpan ProcessTime => new(Volatile.Read(ref _processTicks));

    public override TimeSpan ThreadTime => _threadTime;

    /// <summary>The cores that other threads of the process keep busy.</summary>
    public double OtherCores { get; set; }

    public override void Sleep(TimeSpan duration, CancellationToken stop) => Advance(duration, OtherCores);

    /// <summary>Simulates work of the calling thread, which then gives way.</summary>
    public void Work(TimeSpan duration)
    {
        _threadTime += duration;
        Advance(duration, 1 + OtherCores);
        QueryThread.GiveWay(CancellationToken.None);
    }

    public void Advance(TimeSpan duration, double busyCores)
    {
        Interlocked.Add(ref _nowTicks, duration.Ticks);
        Interlocked.Add(ref _processTicks, (duration * busyCores).Ticks);
    }
}
