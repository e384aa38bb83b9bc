using Tsdb.Cluster.Tests.Placement;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Query.Results;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Two groups of three. The second one fails, and a replica of the first one gets the requests.</summary>
[NonParallelizable]
public sealed class GroupDownTests
{
    private static readonly TimeSpan Fast = TimeSpan.FromSeconds(0.5);

    private SimulatedCluster _cluster;

    private RunningServer Asked => _cluster.Servers[1].Running!;

    private IEnumerable<string> Down => Asked.Member.Router.Health.ListOutages().Select(outage => outage.Group);

    private int Evaluated => _cluster.Servers[0].Running!.Member.Router.EvaluatedShards.Count;

    [SetUp]
    public void Start()
    {
        _cluster = new SimulatedCluster(6, seed: 1, isSharded: true);
        _cluster.RunUntil(Asked.Member.Commands.MoveAsync(A.Shards("896-1023"), "2", CancellationToken.None), "there is no quorum");
        _cluster.RunUntil(() => _cluster.Map.IsSettled, "the move does not end");
    }

    [TearDown]
    public void Stop() => _cluster.Dispose();

    [Test]
    public void Write_DuringFailoverAndThenWithTooFewReplicas_FailsFastOnlyInTheEnd()
    {
        Isolate(_cluster.Servers[3]);
        for (TimeSpan end = _cluster.Elapsed + TimeSpan.FromSeconds(12); _cluster.Elapsed < end; _cluster.Run(Fast))
        {
            Assert.That(Send(WriteAsync, TimeSpan.FromSeconds(9)));
            Assert.That(Down, Is.Empty);
        }

        _cluster.Servers.Skip(4).First(server => !server.Running!.TakesWrites).Crash(CrashSurvivors.Everything, seed: 1);
        _cluster.Run(TimeSpan.FromSeconds(13));
        Assert.That(Down, Is.EqualTo(["2"]));
        Assert.That(Send(WriteAsync, Fast), Is.False);
        Assert.That(Send(QueryAsync, Fast), "The remaining node serves reads.");
    }

    [Test]
    public void Requests_GroupIsSilent_FailFastUntilItIsBack()
    {
        Assert.That(_cluster.Servers[0].Running!.Member.Router.ScrapedShards.Count, Is.EqualTo(896));
        _cluster.Servers.Skip(3).ToList().ForEach(Isolate);
        _cluster.Run(TimeSpan.FromSeconds(8));
        Assert.That(Down, Is.Empty);
        Assert.That(_cluster.Servers[0].Running!.Member.Router.ScrapedShards.Count, Is.EqualTo(1024));
        Assert.That(Evaluated, Is.EqualTo(896));

        Assert.That(Send(WriteAsync, TimeSpan.FromSeconds(2)), Is.False, "A call in flight is abandoned.");
        Assert.That(Down, Is.EqualTo(["2"]));
        Assert.That(Send(WriteAsync, Fast), Is.False);
        Assert.That(Send(QueryAsync, Fast), Is.False);
        _cluster.RunUntil(() => Evaluated == 1024, "no node stands in for the rules");

        _cluster.Network.Heal();
        _cluster.Run(TimeSpan.FromSeconds(3));
        Assert.That(Down, Is.Empty);
        Assert.That(Send(WriteAsync, TimeSpan.FromSeconds(9)));
        _cluster.RunUntil(() => Evaluated == 896, "the rules are not handed back");
    }

    private void Isolate(SimulatedServer isolated)
    {
        foreach (SimulatedServer other in _cluster.Servers.Where(other => other != isolated))
        {
            _cluster.Network.Cut(isolated.Address, other.Address);
            _cluster.Network.Cut(other.Address, isolated.Address);
        }
    }

    // Returns false for a 503.
    private bool Send(Func<TimeSeriesDatabase, Task<string?>> request, TimeSpan maxDuration)
    {
        TimeSpan start = _cluster.Elapsed;
        string? response = _cluster.RunUntil(Asked.TryRouteAsync(request), "a request hangs");
        Assert.That(_cluster.Elapsed - start, Is.AtMost(maxDuration));
        return response is not null;
    }

    private async Task<string?> WriteAsync(TimeSeriesDatabase database)
    {
        var samples = new SampleBatch();
        Enumerable.Range(0, 100).ToList().ForEach(i => samples.Add(LabelSet.OfMetric("m", ("i", $"{i}")), _cluster.Time.GetUtcNow(), 1));
        await database.WriteAsync(samples);
        return "";
    }

    private async Task<string?> QueryAsync(TimeSeriesDatabase database)
    {
        using QueryResult result = await database.QueryAsync("sum(m) / count(m)", _cluster.Time.GetUtcNow());
        return "";
    }
}
