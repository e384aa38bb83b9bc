using Microsoft.Extensions.Time.Testing;
using Tsdb.AspNetCore.Queries;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Queries;

public sealed class LongQueryThrottleTests
{
    private const int CpuCount = 2;
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(1);

    private readonly FakeTimeProvider _time = new();
    private TimeSpan _cpuTime;
    private LongQueryThrottle _throttle = null!;

    [SetUp]
    public void SetUp() => _throttle = new LongQueryThrottle(_time, () => _cpuTime, CpuCount);

    [TestCase(0, 96, 98, Description = "idle server: probing for other load costs little")]
    [TestCase(0.1, 94, 98, Description = "light load causes almost no throttling")]
    [TestCase(0.4, 62, 72, Description = "other work uses 40% of the CPU")]
    [TestCase(0.9, 1, 3, Description = "other work saturates the CPU")]
    public void RemainingPause_WithOtherLoad_LeavesItEnoughCpu(double otherWork, int fromPercent, int toPercent)
    {
        RunningPercent(seconds: 3, otherWork); // let the estimate settle

        Assert.That(RunningPercent(seconds: 10, otherWork), Is.InRange(fromPercent, toPercent));
    }

    [Test]
    public void RemainingPause_LoadStartsAndStops_AdaptsWithin2Seconds()
    {
        RunningPercent(seconds: 5, otherWork: 0);
        RunningPercent(seconds: 2, otherWork: 1);
        double underLoad = RunningPercent(seconds: 5, otherWork: 1);
        RunningPercent(seconds: 2, otherWork: 0);
        double after = RunningPercent(seconds: 5, otherWork: 0);

        Assert.That(underLoad, Is.LessThan(3));
        Assert.That(after, Is.GreaterThan(96));
    }

    [Test]
    public void RemainingPause_AfterIdlePeriod_IsZero()
    {
        RunningPercent(seconds: 1, otherWork: 0);
        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.That(_throttle.RemainingPause(), Is.EqualTo(TimeSpan.Zero));
    }

    [Test]
    public void Throttle_QueryCanceled_StopsWaiting()
    {
        using var stop = new CancellationTokenSource();
        while (_throttle.RemainingPause() == TimeSpan.Zero)
        {
            _time.Advance(Step);
        }

        Task throttled = Task.Run(() => _throttle.Throttle(stop.Token)); // blocks until canceled, because the fake clock is frozen
        Assert.That(throttled.Wait(TimeSpan.FromMilliseconds(50)), Is.False);
        stop.Cancel();
        Assert.That(throttled.Wait(Eventually.MaxWait), Is.True);
    }

    // Returns the percentage of steps in which one polling query thread may run. While it runs, queries use all CPU that other work leaves free.
    private double RunningPercent(int seconds, double otherWork)
    {
        var steps = (int)(TimeSpan.FromSeconds(seconds) / Step);
        int worked = 0;
        for (int i = 0; i < steps; i++)
        {
            bool works = _throttle.RemainingPause() == TimeSpan.Zero;
            worked += works ? 1 : 0;
            _cpuTime += Step * CpuCount * (works ? 1 : otherWork);
            _time.Advance(Step);
        }

        return 100.0 * worked / steps;
    }
}
