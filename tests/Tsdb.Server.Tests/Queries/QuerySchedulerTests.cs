using Tsdb.AspNetCore.Queries;

namespace Tsdb.Server.Tests.Queries;

/// <summary>Simulates an OS that divides its cores evenly among the runnable threads.</summary>
public sealed class QuerySchedulerTests
{
    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(4);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(20);

    private ManualCpuClock _clock = null!;

    [SetUp]
    public void SetUp() => _clock = new ManualCpuClock();

    [Test]
    public void Charge_NoOtherWork_GivesAllCores([Values(1, 2, 32)] int cores)
    {
        Assert.That(Simulate(cores, queries: cores).Queries, Is.GreaterThan(0.95));
        Assert.That(Simulate(cores, background: cores).Background, Is.GreaterThan(0.95));
    }

    [Test]
    public void Charge_BusyOtherProcesses_LeavesTheFairShare() => Assert.That(Simulate(2, queries: 2, neighbors: 2).Queries, Is.EqualTo(0.5).Within(0.01));

    [Test]
    public void Charge_SaturatingWrites_LeaveAQuarter([Values(1, 2, 32)] int cores, [Values(1, 8)] int threadsPerCore) =>
        Assert.That(Simulate(cores, writers: cores, queries: threadsPerCore * cores).Queries, Is.InRange(0.24, 0.31));

    [Test]
    public void Charge_OneWriterOnManyCores_LeavesMostOfThem() => Assert.That(Simulate(32, writers: 1, queries: 64).Queries, Is.InRange(0.9, 0.96));

    [Test]
    public void Charge_AllPriorities_RulesGoFirstAndTheOthersKeepTheirShare()
    {
        (double rules, double queries, double background) = Simulate(2, rules: 2, queries: 16, background: 16);

        Assert.That(new[] { rules, queries, background }, Is.EqualTo(new[] { 0.7, 0.25, 0.05 }).Within(0.03));
    }

    [Test]
    public void Charge_FirstQueryAfterPastLoad_DoesNotWait()
    {
        var scheduler = new QueryScheduler(_clock, 2);
        _clock.Advance(TimeSpan.FromHours(1), busyCores: 2);

        Assert.That(scheduler.Charge(QueryPriority.Normal, TimeSpan.FromMilliseconds(100)), Is.EqualTo(TimeSpan.Zero));
    }

    [Test]
    public void Charge_QueriesOneAfterAnotherOnAllCores_NeverWait([Values(2, 16)] int cores)
    {
        var scheduler = new QueryScheduler(_clock, cores);
        List<TimeSpan> waits = [];

        for (int query = 0; query < 10; query++)
        {
            for (var account = new CpuAccount(); account.Used < 4 * CpuAccount.LongAfter;)
            {
                for (int thread = 0; thread < cores; thread++)
                {
                    _clock.Advance(Slice / cores, busyCores: cores);
                    waits.Add(account.Charge(Slice, scheduler));
                }
            }
        }

        Assert.That(waits.Max(), Is.EqualTo(TimeSpan.Zero));
    }

    // Returns the share of the machine that each priority got.
    private (double Rules, double Queries, double Background) Simulate(
        int cores, int writers = 0, int neighbors = 0, int rules = 0, int queries = 0, int background = 0)
    {
        var scheduler = new QueryScheduler(_clock, cores);
        QueryPriority[] threads = [.. new[] { rules, queries, background }.SelectMany((count, priority) => Enumerable.Repeat((QueryPriority)priority, count))];
        var wakeTimes = new TimeSpan[threads.Length];
        double[] shares = new double[3];
        for (TimeSpan end = _clock.Now + Duration; _clock.Now < end;)
        {
            int[] runnable = [.. Enumerable.Range(0, threads.Length).Where(thread => wakeTimes[thread] <= _clock.Now)];
            double speed = Math.Min(1, (double)cores / (runnable.Length + writers + neighbors));
            _clock.Advance(Slice, speed * (runnable.Length + writers));
            foreach (int thread in runnable)
            {
                wakeTimes[thread] = _clock.Now + scheduler.Charge(threads[thread], Slice * speed);
                shares[(int)threads[thread]] += Slice * speed / Duration / cores;
            }
        }

        return (shares[0], shares[1], shares[2]);
    }
}
