using Microsoft.Extensions.Time.Testing;
using Tsdb.Embedded;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Query;
using Tsdb.Testing.Samples;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Sql.Tests;

/// <summary>A table whose series are packed must answer exactly like one whose series are not, in every language.</summary>
public sealed class PackedTableTests
{
    private const long StartNs = 1_780_000_000 * Timestamps.NsPerSecond;
    private const long StepNs = 600 * Timestamps.NsPerSecond;
    private const int Steps = 200;

    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task ExpiredSamplesWithRollups_PackedOrNot_GiveTheSameResults()
    {
        foreach (int seed in Enumerable.Range(TestSize.Seed, TestSize.Of(quick: 1, full: 20, "TSDB_PACKED_EXPIRIES")))
        {
            var random = new Random(seed);
            var clock = new FakeTimeProvider(Timestamps.ToDateTimeOffset(StartNs).AddDays(4));
            await using TestDatabase packed = await TestDatabase.OpenAsync(configure: plain => Expiring(TestDatabase.With(new() { MinTagSets = 2 }, plain)));
            await using TestDatabase plain = await TestDatabase.OpenAsync(configure: Expiring);
            for (int step = 0; step < 25; step++)
            {
                Func<TestDatabase, Task> change = step % 5 == 4 ? test => test.Database.CompactAsync(None) : Write(random, step);
                await change(packed);
                await change(plain);
            }

            clock.Advance(TimeSpan.FromHours(random.Next(36, 96)));
            for (int step = 0; step < Steps; step++)
            {
                DateTimeOffset at = Timestamps.ToDateTimeOffset(StartNs + (step * StepNs)).AddMinutes(random.Next(10));
                foreach (string query in (string[])["m_x", "sum_over_time(m_n[1h])", "quantile_over_time(1, m_x[25m])"])
                {
                    Assert.That(await PromAsync(packed, query, at), Is.EqualTo(await PromAsync(plain, query, at)), $"TSDB_SEED={seed}: {query} at {at:s}");
                }
            }

            Assert.That(await PromAsync(packed, "count_over_time(m_x[1d])", Timestamps.ToDateTimeOffset(StartNs).AddHours(12)), Is.Not.Empty);

            TimeSeriesDatabaseOptions Expiring(TimeSeriesDatabaseOptions options) => options with
            {
                TimeProvider = clock,
                Storage = options.Storage with
                {
                    Retention = TimeSpan.FromDays(5),
                    RollupRules = [new([new LabelMatcher(MatchType.Equal, "db", "d")], TimeSpan.FromHours(1), null)],
                    WalSyncInterval = TimeSpan.FromMinutes(1), // a jump of the clock fires the timer once per interval
                },
            };
        }
    }

    [TestCase("SELECT zone, sum(x), avg(x * x), count(*) FROM m GROUP BY 1", 2000, 50)]
    [TestCase("SELECT time, id, x FROM m WHERE x > 0.99 AND s <> 'a'", 2000, 50)]
    [TestCase("SELECT zone, sum(x * y) FROM m WHERE x < 0.9 GROUP BY 1", 3, 110_000)]
    public async Task Query_WithAnyNumberOfWorkers_HasTheSameBitsAndOrder(string query, int series, int rowsEach)
    {
        var random = new Random(1);
        string lines = string.Concat(Enumerable.Range(0, series * rowsEach).Select(row =>
            $"m,id=d{row % series},zone=z{row % series % 7} x={random.NextDouble()},y={row % 10},s=\"{"abc"[row % 3]}\" {StartNs + row}\n"));
        await using TestDatabase test = await TestDatabase.OpenAsync(lines, options => options with { Query = options.Query with { Parallelism = 4 } });
        await test.Database.CompactAsync(None);
        int started = 0;

        Answer alone = test.Query(query, TestDatabase.Request with { CallHelper = _ => { } });
        Answer helped = test.Query(query, TestDatabase.Request with { CallHelper = Start });

        Assert.That(started, Is.GreaterThan(0), "No worker was called.");
        Assert.That(alone.Rows, Is.Not.Empty);
        Assert.That(helped.ToString(), Is.EqualTo(alone.ToString()));

        void Start(IThreadPoolWorkItem worker)
        {
            started++;
            new Thread(worker.Execute).Start();
        }
    }

    [TestCase("SELECT count(*) FROM m", "6000i")]
    [TestCase("SELECT id FROM m ORDER BY time DESC LIMIT 2", "d1999, d1998")]
    [TestCase("SELECT zone, sum(x) FROM m WHERE time > to_timestamp_nanos(5997) GROUP BY 1 ORDER BY 1", "z3 1, z4 1")]
    public async Task Query_InMemoryOrCompacted_VisitsNoSeries(string query, string expected)
    {
        string lines = string.Concat(Enumerable.Range(0, 6000).Select(row => $"m,id=d{row % 2000},zone=z{row % 2000 % 7} x=1,s=\"a\" {row}\n"));
        await using TestDatabase test = await TestDatabase.OpenAsync(lines, options => TestDatabase.With(new() { MinTagSets = 10 }, options));
        for (int round = 0; round < 2; round++)
        {
            var progress = new QueryProgress();

            Assert.That(test.Query(query, TestDatabase.Request with { Progress = progress }).ToString(), Is.EqualTo(expected));

            Assert.That((progress.SeriesRead, progress.SamplesRead > 0), Is.EqualTo((0, true)));
            await test.Database.CompactAsync(None);
        }
    }

    private static Func<TestDatabase, Task> Write(Random random, int step)
    {
        bool isLate = random.Next(3) == 0;
        string lines = string.Concat(Enumerable.Range(0, step == 0 ? 80 : random.Next(1, 80)).Select(_ =>
        {
            int id = random.Next(random.Next(3) == 0 ? 3 : 20);
            string[] fields =
            [
                $"x={random.Next(-8, 8) / 4.0}", $"n={random.Next(5)}i", $"s=\"{random.GetString("ab", random.Next(3))}\"", $"b={random.Next(2) == 0}",
                $"w={(1L << 60) + random.Next(3)}i",
            ];
            string values = string.Join(',', fields.Where(_ => random.Next(4) > 0).DefaultIfEmpty(fields[2]));
            long timeNs = StartNs + (StepNs * (isLate ? random.Next(Steps) : (8 * step) + random.Next(10)));
            return $"m,id=d{id}{(id % 4 == 0 ? "" : $",Zone=z{id % 3}")}{(id > 16 ? ",rare=r" : "")} {values} {timeNs}\n";
        }));
        return test => test.WriteAsync(lines);
    }

    private static async Task<string> PromAsync(TestDatabase test, string query, DateTimeOffset at)
    {
        ITsdb api = test.Database;
        var result = await api.QueryAsync(query, at);
        return string.Join('\n', result.Series.Select(series => $"{series.Labels} {string.Join(' ', series.Points)}").Order(StringComparer.Ordinal));
    }
}
