using Microsoft.Extensions.Time.Testing;
using Tsdb.Server.Queries;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Queries;

public sealed class BackgroundPaceTests
{
    private const int Processors = 2;
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(1);

    private readonly FakeTimeProvider _time = new();
    private TimeSpan _used;
    private LongQueryThrottle _pace = null!;

    [SetUp]
    public void Begin() => _pace = new LongQueryThrottle(_time, () => _used, Processors);

    [TestCase(0, 96, 98, Description = "idle server: probing for other load costs little")]
    [TestCase(0.1, 94, 98, Description = "light load causes almost no throttling")]
    [TestCase(0.4, 62, 72, Description = "other work uses 40% of the CPU")]
    [TestCase(0.9, 1, 3, Description = "other work saturates the CPU")]
    public void TimeToRest_BesideOtherWork_LeavesItTheProcessorsItNeeds(double otherWork, int fromPercent, int toPercent)
    {
        WorkedPercent(seconds: 3, otherWork); // let the estimate settle

        Assert.That(WorkedPercent(seconds: 10, otherWork), Is.InRange(fromPercent, toPercent));
    }

    [Test]
    public void TimeToRest_ALoadBeginsAndEnds_IsHeededWithinTwoSeconds()
    {
        WorkedPercent(seconds: 5, otherWork: 0);
        WorkedPercent(seconds: 2, otherWork: 1);
        double beside = WorkedPercent(seconds: 5, otherWork: 1);
        WorkedPercent(seconds: 2, otherWork: 0);
        double after = WorkedPercent(seconds: 5, otherWork: 0);

        Assert.That(beside, Is.LessThan(3));
        Assert.That(after, Is.GreaterThan(96));
    }

    [Test]
    public void TimeToRest_NoLongQueryForAWhile_LetsTheNextWorkAtOnce()
    {
        WorkedPercent(seconds: 1, otherWork: 0);
        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.That(_pace.RemainingPause(), Is.EqualTo(TimeSpan.Zero));
    }

    [Test]
    public void GiveWay_TheQueryIsStopped_EndsTheRest()
    {
        using var stop = new CancellationTokenSource();
        while (_pace.RemainingPause() == TimeSpan.Zero)
        {
            _time.Advance(Step);
        }

        Task rest = Task.Run(() => _pace.Throttle(stop.Token)); // blocks until canceled, because the fake clock is frozen
        Assert.That(rest.Wait(TimeSpan.FromMilliseconds(50)), Is.False);
        stop.Cancel();
        Assert.That(rest.Wait(Eventually.MaxWait), Is.True);
    }

    // Returns the percentage of steps in which one polling query thread may run. While it runs, queries use all CPU that other work leaves free.
    private double WorkedPercent(int seconds, double otherWork)
    {
        var steps = (int)(TimeSpan.FromSeconds(seconds) / Step);
        int worked = 0;
        for (int i = 0; i < steps; i++)
        {
            bool works = _pace.RemainingPause() == TimeSpan.Zero;
            worked += works ? 1 : 0;
            _used += Step * Processors * (works ? 1 : otherWork);
            _time.Advance(Step);
        }

        return 100.0 * worked / steps;
    }
}
