using Tsdb.Cluster.Tests.Following;
using Tsdb.Cluster.Tests.Placement;
using Tsdb.Embedded;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Testing.Files;
using static Tsdb.Cluster.Tests.Following.TypedData;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>The schema catalog and typed series across two shard groups. The first group starts with virtual shard 0, and so with the catalog.</summary>
[NonParallelizable]
public sealed class ShardedSchemaTests
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly string Hosts = string.Join(' ', Enumerable.Range(10, 10).Select(host => $"h{host}"));

    private SimulatedCluster _cluster = null!;

    private SimulatedServer Home => _cluster.Servers[0];

    private SimulatedServer Other => _cluster.Servers[3];

    [SetUp]
    public void Start()
    {
        _cluster = new SimulatedCluster(5, seed: 1, isSharded: true, new StorageOptions { EnforceRetentionPolicies = true });
        Move("512-1023", "2");
        Route(Other, database => database.WriteLinesAsync(string.Join('\n', Hosts.Split(' ').Select(host => $"m,host={host} s=\"{host}\",n=1i 1"))));
        Assert.That(new[] { Home, Other }.Select(server => server.Running!.Database!.DescribeValues()), Has.None.Empty, "each group has some strings");
    }

    [TearDown]
    public void Stop() => _cluster.Dispose();

    [Test]
    public void FailoverAndMoveOfTheCatalog_KeepFieldsStringsAndPolicies()
    {
        const string catalog = "m.n:Signed64* m.s:Text autogen db";
        Route(Other, database => database.Databases.AddAsync("db").AsTask());
        Route(Other, database => SchemaOf(database).ChangeAsync([Policy("autogen", long.MaxValue)], None).AsTask());
        Home.Crash(CrashSurvivors.SyncedOnly, seed: 1);
        AssertAllSee(catalog, Hosts);

        _cluster.Heal();
        Move("0-255", "2");
        _cluster.Servers.ToList().ForEach(server => server.Crash(CrashSurvivors.SyncedOnly, seed: 1));
        _cluster.Heal();
        AssertAllSee(catalog, Hosts);
        Assert.That(_cluster.Servers.Select(server => server.Running!.Database!.DescribeCatalog()), Is.EqualTo((string[])["", "", "", catalog, catalog]));

        Route(Home, database => SchemaOf(database).ChangeAsync([Policy("autogen", 3600 * Timestamps.NsPerSecond)], None).AsTask());
        _cluster.Run(TimeSpan.FromSeconds(1));
        AssertAllSee(catalog, "");
    }

    [Test]
    public void DropsAndPolicies_ReachTheWritersOfOtherNodes_WhichAgreeOnMetricNames()
    {
        Route(Other, database => database.Databases.AddAsync("db").AsTask());
        Route(Home, database => database.DeleteAsync([[new LabelMatcher(MatchType.Equal, "db", "db")]], TimeRange.All));
        Route(Other, database => database.WriteLinesAsync("m,host=h10 n=1i 1")); // renews its copy, and caches the line
        Route(Home, database => SchemaOf(database).ChangeAsync(
            [.. SchemaOf(database).Read("db").Entries.Select(entry => new SchemaChange("db", entry, IsRemoval: true)), Policy("day")], None).AsTask());
        Route(Other, database => database.WriteLinesAsync("m,host=h10 s=\"new\",n=1i 2"));
        Route(Other, database => database.Databases.AddAsync("db").AsTask());
        Route(Home, database => database.Databases.RemoveAsync("db").AsTask());
        Route(Other, database => database.Databases.AddAsync("db").AsTask());

        // Neither node knows of the other's field, so both predict that theirs owns the metric name a_b_c.
        Route(Home, database => database.WriteLinesAsync("a b_c=1 1"));
        Assert.That(TryRoute(Other, async database => { await database.WriteLinesAsync("a_b c=2 1"); return ""; }), Is.Null);
        Route(Other, database => database.WriteLinesAsync("a_b c=2 1"));

        AssertAllSee("a.b_c:Float64* a_b.c:Float64 m.n:Signed64* m.s:Text day db", "new@day");
        LabelMatcher[] colliding = [new(MatchType.Equal, "__name__", "a_b_c")];
        Assert.That(
            TryRoute(Home, database => Task.FromResult(RunningServer.Read(database, colliding, new())))!
                .Select(sample => (sample.Key.Series.Any(label => label.Name == SchemaNames.FieldLabel), sample.Value)),
            Is.EquivalentTo(new[] { (false, 1.0), (true, 2.0) }));
    }

    private T? TryRoute<T>(SimulatedServer server, Func<TimeSeriesDatabase, Task<T>> request)
        where T : class => _cluster.RunUntil(server.Running!.TryRouteAsync<T>(async database => await request(database)), "a request hangs");

    private void Route(SimulatedServer server, Func<TimeSeriesDatabase, Task> change) =>
        Assert.That(TryRoute(server, async database => { await change(database); return ""; }), Is.Not.Null, "the request was rejected");

    private void Move(string shards, string group)
    {
        _cluster.RunUntil(Home.Running!.Member.Commands.MoveAsync(A.Shards(shards), group, None), "there is no quorum");
        _cluster.RunUntil(() => _cluster.Map.IsSettled, "the move does not end");
        _cluster.Heal();
    }

    private void AssertAllSee(string catalog, string values) => Assert.That(
        _cluster.Servers.Where(server => server.Running is not null)
            .Select(server => TryRoute(server, database => Task.FromResult($"{database.DescribeCatalog()}|{database.DescribeValues()}"))),
        Has.All.EqualTo($"{catalog}|{values}"));
}
