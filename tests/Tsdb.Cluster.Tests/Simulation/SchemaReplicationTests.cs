using Tsdb.Cluster.Tests.Following;
using Tsdb.Embedded;
using Tsdb.Model.Schema;
using Tsdb.Testing.Files;
using static Tsdb.Cluster.Tests.Following.TypedData;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>The schema catalog and typed series in one shard group of three. The first node starts as the primary.</summary>
[NonParallelizable]
public sealed class SchemaReplicationTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private SimulatedCluster _cluster = null!;

    private SimulatedServer First => _cluster.Servers[0];

    [SetUp]
    public void Start()
    {
        _cluster = new SimulatedCluster(3, seed: 1);
        Change(async database =>
        {
            await database.Databases.AddAsync("dropped");
            await database.WriteLinesAsync("m s=\"first\",wide=9007199254740993i,dropped=t 1");
        });
    }

    [TearDown]
    public void Stop() => _cluster.Dispose();

    [Test]
    public void PowerLossOnAllNodes_WithoutThePrimary_KeepsEveryAcknowledgedChange()
    {
        Change(database => SchemaOf(database).ChangeAsync(
            [Policy("autogen") with { IsRemoval = true }, Policy("day"), new SchemaChange("db", new FieldEntry("m", "dropped", [], false), IsRemoval: true)],
            None).AsTask());
        Change(database => database.Databases.RemoveAsync("dropped").AsTask());
        Change(database => database.WriteLinesAsync("m late=\"second\" 2"));

        _cluster.Servers.ToList().ForEach(server => server.Crash(CrashSurvivors.SyncedOnly, seed: 1));
        _cluster.Servers.Skip(1).ToList().ForEach(server => server.Start());
        _cluster.RunUntil(() => _cluster.Servers.Any(server => server.Running is { TakesWrites: true }), "there is no primary");

        AssertAllHave("m.late:Text m.s:Text m.wide:Signed64* day", "9007199254740993 first second@day");
    }

    [Test]
    public void PrimaryReturns_WithUnacknowledgedFieldsAndStrings_AdoptsTheCatalogOfItsSuccessor()
    {
        _cluster.Servers.Skip(1).ToList().ForEach(server => server.Crash(CrashSurvivors.Everything, seed: 1));
        _ = First.Running!.TryChangeAsync(database => database.WriteLinesAsync("m s=\"lost\",a_b=1 2"));
        _cluster.Run(TimeSpan.FromMilliseconds(200));
        Assert.That(First.Running.Database!.DescribeCatalog(), Does.Contain("m.a_b:Float64*"));
        First.Crash(CrashSurvivors.Everything, seed: 1);
        _cluster.Servers.Skip(1).ToList().ForEach(server => server.Start());
        Change(async database =>
        {
            await database.WriteLinesAsync("m_a b=2 3");
            await database.Databases.RemoveAsync("dropped");
        });

        AssertAllHave("m.dropped:Bool* m.s:Text m.wide:Signed64* m_a.b:Float64*", "9007199254740993 first");
    }

    [Test]
    public void CatalogOfThePrimaryIsCorrupt_AReplicaTakesOverAndRestoresIt()
    {
        const string path = $"{SimulatedServer.DataPath}/SCHEMA";
        Change(database => database.CompactAsync());
        _cluster.Servers.ToList().ForEach(server => server.Crash(CrashSurvivors.Everything, seed: 1));
        byte[] bytes = First.Disk.ReadAllBytes(path);
        bytes[30] ^= 1;
        First.Disk.WriteAllBytes(path, bytes);

        AssertAllHave("m.dropped:Bool* m.s:Text m.wide:Signed64* dropped", "9007199254740993 first");
        Assert.That(_cluster.Primary, Is.Not.SameAs(First));
    }

    [Test]
    public void ChangeOfSeveralMessages_ReachesTheReplicasWhole()
    {
        string name = new('x', 100_000);
        Change(database => SchemaOf(database).ChangeAsync(
            [.. Enumerable.Range(0, 30).Select(i => new SchemaChange("big", new ContinuousQueryEntry($"{i}", name, 0)))], None).AsTask());

        Assert.That(_cluster.Servers.Select(server => SchemaOf(server.Running!.Database!).Read("big").ContinuousQueries.Count), Has.All.EqualTo(30));
    }

    private void Change(Func<TimeSeriesDatabase, Task> change)
    {
        for (uint? epoch = null; epoch is null; _cluster.Run(TimeSpan.FromMilliseconds(epoch is null ? 100 : 0)))
        {
            _cluster.RunUntil(() => _cluster.Primary.Running is { TakesWrites: true }, "there is no primary");
            epoch = _cluster.RunUntil(_cluster.Primary.Running!.TryChangeAsync(change), "a change hangs");
        }
    }

    private void AssertAllHave(string catalog, string values)
    {
        _cluster.Heal();
        Assert.That(_cluster.Servers.Select(server => server.Running!.Database!.DescribeCatalog()), Has.All.EqualTo(catalog));
        Assert.That(_cluster.Servers.Select(server => server.Running!.Database!.DescribeValues()), Has.All.EqualTo(values));
    }
}
