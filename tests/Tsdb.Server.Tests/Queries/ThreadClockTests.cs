using System.Diagnostics;
using Tsdb.AspNetCore.Queries;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Queries;

[Platform("Linux")]
public sealed class ThreadClockTests
{
    [Test]
    public void WorkOf_BusyThread_Increases()
    {
        var clock = new ThreadClock();
        int thread = ThreadNiceness.CurrentThreadId();
        TimeSpan? before = clock.GetWorkTime(thread);
        Assert.That(before, Is.Not.Null);
        long started = Stopwatch.GetTimestamp();
        while (clock.GetWorkTime(thread) <= before + TimeSpan.FromMilliseconds(20) && Stopwatch.GetElapsedTime(started) < Eventually.MaxWait)
        {
            // Polling is the CPU work. A SpinWait would mostly sleep, while JIT time caused by other tests is subtracted.
        }

        Assert.That(clock.GetWorkTime(thread) > before, Is.True);
    }

    [Test]
    public void CurrentThreadId_TwoThreads_ReturnsOsThreadIds()
    {
        int own = ThreadNiceness.CurrentThreadId();
        int other = 0;
        bool exists = false;
        var thread = new Thread(() =>
        {
            other = ThreadNiceness.CurrentThreadId();
            exists = Directory.Exists($"/proc/self/task/{other}");
        });
        thread.Start();
        thread.Join();

        Assert.That(Directory.Exists($"/proc/self/task/{own}") && exists, Is.True);
        Assert.That(other, Is.Not.EqualTo(own));
    }

    [Test]
    public void QueryThread_WaitsWithoutUsingCpu_IsNotThrottled()
    {
        var time = new Microsoft.Extensions.Time.Testing.FakeTimeProvider();
        var clock = new FixedClock();
        using var idle = new SemaphoreSlim(0);
        using var thread = new QueryThread(
            time, isThrottled: false, new LongQueryThrottle(time, static () => TimeSpan.Zero, 2), _ => idle.Release() >= 0, clock);
        using var release = new ManualResetEventSlim();
        using var started = new ManualResetEventSlim();
        thread.Start(() =>
        {
            started.Set();
            release.Wait();
        });
        started.Wait();

        time.Advance(TimeSpan.FromMinutes(1));
        bool isSlowAfterWaiting = thread.IsThrottled;
        clock.Work = QueryThreads.ThrottleAfter;
        time.Advance(TimeSpan.FromMinutes(1));
        bool isSlowAfterWork = thread.IsThrottled;
        release.Set();
        idle.Wait();

        Assert.That((isSlowAfterWaiting, isSlowAfterWork), Is.EqualTo((false, true)));
    }

    private sealed class FixedClock : ThreadClock
    {
        public TimeSpan Work { get; set; }

        public override TimeSpan? GetWorkTime(int threadId) => Work;
    }
}
