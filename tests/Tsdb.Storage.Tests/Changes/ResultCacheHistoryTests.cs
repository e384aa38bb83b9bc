using Tsdb.Model.Matching;
using Tsdb.Query;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Replication;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Storage.Tests.Changes;

/// <summary>Dashboards that refresh after each of a random series of changes get the same results with and without the result cache.</summary>
public sealed class ResultCacheHistoryTests
{
    private const int Rounds = 40;
    private const int PanelCount = 9;
    private const double Rounding = 1e-9;

    // A tolerance marks the queries whose rounding depends on the range or on the order of series, also without the cache.
    private static readonly (string Text, double Tolerance)[] Queries =
    [
        ("g", 0), ("g offset 47m", 0), ("g offset -33m", 0), ("g smoothed", 0), ("timestamp(g) - time()", 0), ("g > 200000", 0),
        ("rate(c_total[20m])", 0), ("rate(g[16m])", 0), ("irate(c_total[1h] offset -1h)", 0), ("increase(c_total[12m] anchored)", 0),
        ("rate(c_total[12m] smoothed)", 0), ("sum by (zone) (g)", 0), ("sum_over_time(g[3h])", 0), ("max_over_time(g[step() * 2])", 0),
        ("count_over_time(g[6m])", 0), ("quantile_over_time(0.5, g[1h])", 0), ("topk(2, g)", 0), ("bottomk(2, g > bool 100000)", 0),
        ("max_over_time(sum(g offset 10m)[2h:7m] offset -20m)", 0), ("min_over_time(changes(g[30m])[1h:])", 0), ("g / on (host) c_total offset 3h", 0),
        ("g * on (zone) group_left max by (zone) (g)", 0), ("(g > 240000) * on (zone) (g > 220000)", 0), ("g unless c_total > 300000", 0),
        ("absent(g > 200000)", 0), ("scalar(count(g))", 0), ("count_values(\"v\", round(g / 100000))", 0), ("sort(g)", 0),
        ("g - g @ start()", 0), ("g - g @ end()", 0), ("g * range()", 0), ("count_over_time(g[range() / 100])", 0), ("limit_ratio(0.5, g)", 0),
        ("h", 0), ("histogram_count(sum(h))", Rounding), ("rate(h[20m])", 0), ("histogram_quantile(0.9, sum(rate(h[20m])))", Rounding),
        ("avg by (zone) (rate(c_total[1h]))", Rounding), ("stddev_over_time(g[4h])", Rounding), ("predict_linear(c_total[2h], 600)", Rounding),
        ("max_over_time(max by (zone) (rate(g[16m]))[1d:10m])", 0), ("count_over_time((max(g) / on () min(c_total offset 1h) > 1)[30h:9m] offset 1h)", 0),
        ("min_over_time(max(max_over_time(sum by (zone) (g)[6h:10m]))[1d:20m])", 0), ("max_over_time(sum(g * step())[1d:10m])", 0),
        ("topk(1, max_over_time(count by (host) (g)[1d:10m]))", 0), ("histogram_count(last_over_time(sum(rate(h[20m]))[1d:10m]))", Rounding),
    ];

    private static IEnumerable<int> Seeds => Enumerable.Range(0, TestSize.Of(quick: 3, full: 200));

    [TestCaseSource(nameof(Seeds))]
    public async Task Range_AnyChanges_EqualsUncachedResult(int seed)
    {
        var random = new Random(seed);
        var disk = new InMemoryFileSystem();
        var clock = new ResultCacheHistory.Clock();
        await using EngineHarness primary = await EngineHarness.OpenAsync(disk, options: OptionsOf(seed), time: clock);
        await using Follower replica = await Follower.CreateAsync(disk, primary, shards: 1);
        CachedQueries[] nodes = [new(primary.Engine), new(replica.Bed.Engine)];
        var history = new ResultCacheHistory(random, clock, primary, replica);
        await history.ScrapeAsync();
        Panel[] panels = [.. Enumerable.Range(seed * PanelCount, PanelCount).Select(index => new Panel(index % Queries.Length, random))];
        var changes = new List<string>();
        for (int round = 0; round < Rounds; round++)
        {
            changes.Add(await history.ChangeAsync());
            await history.ReplicateAsync();
            foreach (Panel panel in panels.Where(_ => random.Next(4) > 0))
            {
                (string text, double tolerance) = Queries[panel.Query];
                var parameters = new QueryParameters
                {
                    Tenant = ResultCacheHistory.Tenants[random.Next(4) / 3],
                    Lookback = random.Next(10) == 0 ? TimeSpan.FromMinutes(11) : null,
                    Limit = random.Next(10) == 0 ? 3 : 0,
                };

                // Rollups and samples of the same window round differently, and which of them are read depends on the range.
                tolerance = seed % 5 >= 3 && text.Contains("rate(", StringComparison.Ordinal) ? Rounding : tolerance;
                string? difference = nodes[random.Next(4) / 3].Difference(text, panel.StepsAt(history.NowMs, random), parameters, tolerance);
                Assert.That(difference, Is.Null, () => $"{parameters.Tenant} after {string.Join(", ", changes)}");
            }
        }

        Assert.That(nodes.Sum(node => node.Engine.CacheStatistics.Hits), Is.Positive);
    }

    private static StorageOptions OptionsOf(int seed)
    {
        var options = new StorageOptions { MemtableBytes = 1 << 20, WalSegmentBytes = 1 << 20 };
        RollupRule[] rollups = [new([new LabelMatcher(MatchType.NotEqual, "host", "")], TimeSpan.FromMinutes(10), Retention: null)];
        return (seed % 5) switch
        {
            0 => options,
            1 => options with { Retention = TimeSpan.FromHours(50) },
            2 => options with { RetentionRules = [new RetentionRule([new LabelMatcher(MatchType.Equal, "zone", "1")], TimeSpan.FromHours(40))] },
            3 => options with { RollupRules = rollups },
            _ => options with { RollupRules = rollups, Retention = TimeSpan.FromHours(seed % 2 == 0 ? 100 : 50) },
        };
    }

    private sealed class Panel(int query, Random random)
    {
        private readonly long _stepMs = ResultCacheHistory.MinuteMs * random.GetItems<long>([7, 10, 20, 45], 1)[0];
        private readonly long _phaseMs = random.Next(2) * random.Next(60_000);

        public int Query => query;

        // Mostly up to the present; sometimes in the past or the future.
        public (long StartMs, long EndMs, long StepMs) StepsAt(long nowMs, Random chance)
        {
            long endMs = (((nowMs / _stepMs) + (chance.Next(5) == 0 ? chance.Next(-40, 10) : 0)) * _stepMs) + _phaseMs;
            return (endMs - (((2 * ResultCacheHistory.DayMs / _stepMs) + chance.Next(3)) * _stepMs), endMs, _stepMs);
        }
    }
}
