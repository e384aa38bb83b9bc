using Tsdb.Embedded;
using Tsdb.InfluxQL.Statements;

namespace Tsdb.InfluxQL.Tests;

public sealed class ContinuousQueryTests
{
    private const int Start = 86_400;

    private static readonly string Ones = string.Concat(Enumerable.Range(Start, 60).Select(second => $"m v=1 {second}\n"));

    [TestCase("fine FROM m", "fine")]
    [TestCase("fine FROM m", "/^fi/")]
    [TestCase("autogen.fine FROM m", "(SELECT v FROM fine)")]
    [TestCase("e..fine FROM m", "e.autogen.fine")]
    [TestCase("d.p.:MEASUREMENT FROM /^m/", "p.m")]
    [TestCase("d.p.:MEASUREMENT FROM /^m/", "p./.*/")]
    public async Task Run_Chain_RunsTheInputFirst(string upstream, string source)
    {
        await using TestDatabase test = await OpenAsync(
            Ones, $"SELECT sum(v) INTO x FROM {source} GROUP BY time(6s)", $"SELECT sum(v) AS v INTO {upstream} GROUP BY time(2s)");

        await AdvanceAsync(test, 6, 18);

        Assert.That(await test.RunAsync("SELECT sum(sum) FROM x"), Is.EqualTo("x: 0 24"));
    }

    [TestCase("SELECT mean(v), count(v) INTO x FROM m GROUP BY time(2s), *")]
    [TestCase("SELECT max(v) INTO x FROM m GROUP BY time(2s), * fill(previous)")]
    [TestCase("RESAMPLE FOR 6s SELECT max(v) INTO x FROM m GROUP BY time(2s), * fill(linear)")]
    [TestCase("SELECT max(v) INTO x FROM m GROUP BY time(2s), * fill(0)")]
    [TestCase("SELECT derivative(max(v)) INTO x FROM m GROUP BY time(2s), *")]
    [TestCase("RESAMPLE EVERY 1s FOR 8s SELECT cumulative_sum(max(v)) INTO x FROM m GROUP BY time(2s)")]
    [TestCase("SELECT integral(v) INTO x FROM m GROUP BY time(4s)")]
    [TestCase("SELECT max(v) INTO x FROM m GROUP BY time(2s) LIMIT 1")]
    [TestCase("SELECT max(v) INTO x FROM m GROUP BY time(2s), * SLIMIT 1")]
    [TestCase("SELECT sum(v) INTO x FROM (SELECT v FROM m WHERE time > now() - 3s) GROUP BY time(4s)")]
    [TestCase("RESAMPLE EVERY 3s SELECT sum(v) INTO x FROM m GROUP BY time(2s)")]
    [TestCase("RESAMPLE EVERY 2s SELECT top(v, 2) INTO x FROM m GROUP BY time(7s, 1s) tz('Asia/Kathmandu')")]
    [TestCase("RESAMPLE FOR 4s SELECT sum(v) AS v INTO x FROM m, x GROUP BY time(2s)")]
    [TestCase("SELECT sum(v) INTO x FROM y GROUP BY time(4s)", "RESAMPLE EVERY 6s SELECT sum(v) AS v INTO y FROM m GROUP BY time(2s)")]
    [TestCase("RESAMPLE FOR 6s SELECT sum(v) AS v INTO x FROM m, y GROUP BY time(2s)", "SELECT max(v) AS v INTO y FROM x GROUP BY time(4s)")]
    [TestCase("SELECT sum(v) AS v INTO x FROM m GROUP BY time(6s)", "SELECT min(v) AS v INTO x FROM m GROUP BY time(2s)")]
    public async Task Run_AfterDowntime_GivesTheLiveRows(params string[] queries)
    {
        var random = new Random(1);
        string lines = string.Concat(Enumerable.Range(0, 40).Select(_ => $"m,h={random.Next(3)} v={random.Next(1, 99)} {Start + random.Next(60)}\n"));
        await using TestDatabase live = await OpenAsync(lines, queries);
        await using TestDatabase late = await OpenAsync(lines, queries);

        await AdvanceAsync(live, [.. Enumerable.Repeat(1, 60)]);
        await AdvanceAsync(late, 5, 55);

        Assert.That(await late.RunAsync("SELECT * FROM x, y"), Does.StartWith("x: ").And.EqualTo(await live.RunAsync("SELECT * FROM x, y")));
    }

    [Test]
    public async Task Run_FailingInput_StopsOnlyItsReadersUntilItRecovers()
    {
        await using TestDatabase test = await OpenAsync(
            Ones,
            "SELECT sum(v) INTO x FROM middle GROUP BY time(6s)",
            "SELECT sum(v) AS v INTO middle FROM fine, e..other GROUP BY time(2s)",
            "SELECT sum(v) AS v INTO fine FROM m GROUP BY time(1s)");
        await test.RunAsync("DROP DATABASE e");
        test.Clock.Advance(TimeSpan.FromSeconds(12));

        Assert.That(await test.Database.RunContinuousQueriesAsync(), Is.EquivalentTo(["q1: database not found: e", "q0: it waits for the results of q1 on d"]));
        Assert.That(await test.RunAsync("SELECT sum(v) FROM fine; CREATE DATABASE e"), Is.EqualTo("fine: 0 12; "));
        await AdvanceAsync(test, 6);
        Assert.That(await test.RunAsync("SELECT sum(sum) FROM x"), Is.EqualTo("x: 0 18"));
    }

    [Test]
    public async Task Run_BacklogBeyondTheMemoryLimit_TakesSmallerSteps()
    {
        string lines = string.Concat(Enumerable.Range(0, 6000).Select(i => $"m,h={i % 100} v=1 {Start + (i / 100)}\n"));
        await using TestDatabase test = await TestDatabase.OpenAsync(lines, options => options with { Query = new() { MaxSamplesPerQuery = 1500 } });
        await CreateAsync(test, "SELECT sum(v) INTO x FROM m GROUP BY time(1s), *");

        await AdvanceAsync(test, 60);

        Assert.That(await test.RunAsync("SELECT sum(sum) FROM x"), Is.EqualTo("x: 0 6000"));
    }

    [Test]
    public async Task Run_BacklogBeyondTheRetention_WritesTheRetainedWindows([Values] bool byPolicy)
    {
        string lines = string.Concat(Enumerable.Range(0, 18).Select(i => $"m v=1 {Start + (i * 600)}\n"));
        await using TestDatabase test = await TestDatabase.OpenAsync(
            lines,
            options => options with { Storage = options.Storage with { Retention = TimeSpan.FromHours(byPolicy ? 9 : 2), EnforceRetentionPolicies = true } });
        await test.RunAsync($"CREATE RETENTION POLICY p ON d DURATION {(byPolicy ? "2h" : "INF")} REPLICATION 1");
        await CreateAsync(test, "SELECT sum(v) INTO p.x FROM m GROUP BY time(1h)");

        await AdvanceAsync(test, 12_600);

        Assert.That(await test.RunAsync("SELECT * FROM p.x"), Is.EqualTo("x: 93600 6"));
    }

    [Test]
    public async Task Run_InSlices_GivesEachQueryATurnAndDelaysOnlyTheFailedOne()
    {
        await using TestDatabase test = await OpenAsync(
            Ones, [.. "x e..y z".Split().Select(target => $"SELECT sum(v) INTO {target} FROM m GROUP BY time(1s)")]);
        await test.RunAsync("DROP DATABASE e");
        test.Clock.Advance(TimeSpan.FromHours(1));
        var schedule = new ContinuousQuerySchedule(test.Clock, slice: TimeSpan.Zero, retryDelay: TimeSpan.FromSeconds(5));

        var turns = new List<string>();
        for (; turns.Count < 7; test.Clock.Advance(TimeSpan.FromSeconds(1)))
        {
            turns.Add(test.Database.Open.InfluxQL.RunContinuousQueries(schedule, new(), CancellationToken.None).Single().Name);
        }

        Assert.That(string.Join(' ', turns), Is.EqualTo("q0 q1 q2 q0 q2 q0 q1"));
    }

    [Test]
    public async Task Run_ManyQueriesShareAMeasurement_AllocatesInProportion()
    {
        Assert.That(await MeasureAsync(300), Is.LessThan(15 * await MeasureAsync(30)));

        static async Task<long> MeasureAsync(int count)
        {
            await using TestDatabase test = await OpenAsync(Ones, [.. Enumerable.Range(0, count).Select(
                index => $"SELECT sum(v) AS v INTO {(index % 2 == 0 ? "x FROM m" : "y FROM x")} GROUP BY time(1s)")]);
            test.Clock.Advance(TimeSpan.FromHours(1));
            var schedule = new ContinuousQuerySchedule(test.Clock, slice: TimeSpan.Zero, retryDelay: TimeSpan.Zero);
            test.Database.Open.InfluxQL.RunContinuousQueries(schedule, new(), CancellationToken.None);

            long before = GC.GetAllocatedBytesForCurrentThread();
            Assert.That(test.Database.Open.InfluxQL.RunContinuousQueries(schedule, new(), CancellationToken.None).Single().Error, Is.Null);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    private static async Task<TestDatabase> OpenAsync(string lines, params string[] queries)
    {
        TestDatabase test = await TestDatabase.OpenAsync(lines);
        await test.RunAsync("CREATE DATABASE e; CREATE RETENTION POLICY p ON d DURATION INF REPLICATION 1");
        await CreateAsync(test, queries);
        return test;
    }

    private static async Task CreateAsync(TestDatabase test, params string[] queries)
    {
        foreach ((int index, string query) in queries.Index())
        {
            string body = query.Insert(query.IndexOf("SELECT", StringComparison.Ordinal), "BEGIN ");
            Assert.That(await test.RunAsync($"CREATE CONTINUOUS QUERY q{index} ON d {body} END"), Is.Empty);
        }
    }

    private static async Task AdvanceAsync(TestDatabase test, params int[] seconds)
    {
        foreach (int step in seconds)
        {
            test.Clock.Advance(TimeSpan.FromSeconds(step));
            Assert.That(await test.Database.RunContinuousQueriesAsync(), Is.Empty);
        }
    }
}
