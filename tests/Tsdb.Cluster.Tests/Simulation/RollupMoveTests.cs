using Tsdb.Cluster.Tests.Placement;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Query.Results;
using Tsdb.Storage;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Cluster.Tests.Simulation;

[NonParallelizable]
public sealed class RollupMoveTests
{
    private const int SeriesCount = 20;
    private const int Hours = 12 * 24;

    [Test]
    public void Move_ThereAndBack_KeepsTheRollupsOfExpiredSamplesOnEveryMember()
    {
        RollupRule all = new([new(MatchType.Equal, LabelNames.MetricName, "m")], TimeSpan.FromHours(1), Retention: null);
        MoveAfterShortening(new StorageOptions { RollupRules = [all], RetentionGrace = TimeSpan.Zero }, restoresRetention: false);
    }

    [Test]
    public void Move_DuringTheRetentionGracePeriod_KeepsTheHiddenSamplesOnEveryMember() => MoveAfterShortening(new StorageOptions(), restoresRetention: true);

    private static void MoveAfterShortening(StorageOptions kept, bool restoresRetention)
    {
        using var cluster = new SimulatedCluster(5, seed: 1, isSharded: true, kept);
        DateTimeOffset start = DateTimeOffset.Parse("2025-12-20T00:00:00Z", System.Globalization.CultureInfo.InvariantCulture);
        var samples = new SampleBatch();
        for (int i = 0; i < SeriesCount * Hours; i++)
        {
            samples.Add(LabelSet.OfMetric("m", ("i", $"{i / Hours}")), Timestamps.FromDateTimeOffset(start.AddHours(i % Hours).AddMinutes(30)), 1);
        }

        Route(database => database.WriteAsync(samples).AsTask());
        CompactAll();
        cluster.Storage = kept with { Retention = TimeSpan.FromDays(4) };
        RestartAll();
        CompactAll();

        Move("0-511", "2");
        if (restoresRetention)
        {
            CompactAll();
            cluster.Storage = kept;
            RestartAll();
        }

        AssertTotal(SeriesCount * Hours);

        Route(database => database.DeleteAsync([[new LabelMatcher(MatchType.Matches, "i", "1.")]], TimeRange.All));
        Move("0-255", "1");
        CompactAll();
        RestartAll();
        AssertTotal(10 * Hours);

        void Route(Func<TimeSeriesDatabase, Task> change) => Assert.That(
            cluster.RunUntil(cluster.Servers[0].Running!.TryRouteAsync<string>(async database => { await change(database); return ""; }), "a change hangs"),
            Is.Not.Null);

        void CompactAll() => cluster.RunUntil(
            Task.WhenAll(cluster.Servers.Select(async server => { await server.Running!.Database!.CompactAsync(); return true; })), "a compaction hangs");

        void RestartAll()
        {
            cluster.Servers.ToList().ForEach(server => server.Crash(CrashSurvivors.Everything, seed: 1));
            cluster.Heal();
        }

        void Move(string shards, string group)
        {
            cluster.RunUntil(cluster.Servers[0].Running!.Member.Commands.MoveAsync(A.Shards(shards), group, CancellationToken.None), "there is no quorum");
            cluster.RunUntil(() => cluster.Map.IsSettled, "the move does not end");
            cluster.Heal();
        }

        // Each server reads its own group locally.
        void AssertTotal(int expected) => Assert.That(
            cluster.Servers.Select(server => cluster.RunUntil(server.Running!.TryRouteAsync(SumAsync), "a query hangs")), Has.All.EqualTo($"{expected}"));

        async Task<string?> SumAsync(TimeSeriesDatabase database)
        {
            using QueryResult result = await database.QueryAsync("sum(sum_over_time(m[12d]))", start.AddHours(Hours));
            return $"{result.Series.Single().Single().Value}";
        }
    }
}
