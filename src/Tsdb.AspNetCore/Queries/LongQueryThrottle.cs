namespace Tsdb.AspNetCore.Queries;

/// <summary>
/// Pauses all long-query threads together for part of each second: long enough to leave the CPUs to the rest of the server under load, and only long enough to
/// measure the load when idle. Safe for concurrent use.
/// </summary>
/// <remarks>
/// A low thread priority is not enough. A core that runs such a thread is never idle, and the scheduler immediately migrates waiting work only to idle cores,
/// so writes would stay confined to the others.
/// </remarks>
/// <param name="time">The clock.</param>
/// <param name="cpuTime">Returns the CPU time of this process.</param>
/// <param name="processors">The number of available cores.</param>
internal sealed class LongQueryThrottle(TimeProvider time, Func<TimeSpan> cpuTime, int processors)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);     // one cycle of work and pause
    private static readonly TimeSpan MinPhase = TimeSpan.FromMilliseconds(20); // the minimum length of either phase
    private static readonly TimeSpan SettleTime = TimeSpan.FromMilliseconds(10); // time for every thread to notice the pause

    // The CPU share at which the rest of the server is considered saturated; clients and the kernel use some too.
    private const double FullLoad = 0.7;

    private readonly Lock _gate = new();
    private readonly long _start = time.GetTimestamp();
    private long _workEndTicks = (Period - MinPhase).Ticks; // accessed with Volatile; the other fields are guarded by _gate
    private TimeSpan _work = Period - MinPhase;
    private TimeSpan _pause = MinPhase;
    private Phase _phase;
    private TimeSpan _phaseEnd = Period - MinPhase;
    private TimeSpan _pauseStart;
    private TimeSpan _cpuTimeAtPause;

    private enum Phase
    {
        Work,
        Settle,
        Pause,
    }

    /// <summary>Blocks during the pause phase. Long-query threads call it every few milliseconds.</summary>
    /// <param name="stop">Cancels the pause.</param>
    public void Throttle(CancellationToken stop)
    {
        while (RemainingPause() is var pause && pause > TimeSpan.Zero && !stop.IsCancellationRequested)
        {
            stop.WaitHandle.WaitOne(pause + TimeSpan.FromMilliseconds(1)); // the wait truncates to whole milliseconds
        }
    }

    /// <summary>Returns how long the calling thread must pause before checking again; zero to continue.</summary>
    internal TimeSpan RemainingPause()
    {
        TimeSpan now = time.GetElapsedTime(_start);
        if (now.Ticks < Volatile.Read(ref _workEndTicks))
        {
            return TimeSpan.Zero;
        }

        lock (_gate)
        {
            if (now >= _phaseEnd)
            {
                StartNextPhase(now);
            }

            return _phase == Phase.Work ? TimeSpan.Zero : _phaseEnd - now;
        }
    }

    private void StartNextPhase(TimeSpan now)
    {
        switch (_phase)
        {
            case Phase.Work when now - _phaseEnd < Period:
                _phase = Phase.Settle;
                _phaseEnd = now + SettleTime;
                break;
            case Phase.Settle:
                _phase = Phase.Pause;
                _phaseEnd = now + _pause;
                _pauseStart = now;
                _cpuTimeAtPause = cpuTime();
                break;
            case Phase.Pause:
                PlanNextCycle(busy: (cpuTime() - _cpuTimeAtPause) / ((now - _pauseStart) * processors));
                goto default;
            default: // also if no long query was running during the pause
                _phase = Phase.Work;
                _phaseEnd = now + _work;
                Volatile.Write(ref _workEndTicks, _phaseEnd.Ticks);
                break;
        }
    }

    // The load is squared, because a little other work needs no protection. A pause grows at most 4-fold per cycle, because a short one may only have measured
    // a thread that paused late.
    private void PlanNextCycle(double busy)
    {
        double load = busy / FullLoad;
        double share = Math.Clamp(1 - load * load, MinPhase / Period, 1 - MinPhase / Period);
        TimeSpan pause = Period * (1 - share);
        _pause = pause < 4 * _pause ? pause : 4 * _pause;
        TimeSpan work = _pause * (share / (1 - share));
        _work = work > MinPhase ? work : MinPhase;
    }
}
