using Tsdb.Cluster.Membership;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Gives each test 3 simulated nodes that hold the value 1. The first node starts as the primary.</summary>
public abstract class ScenarioFixture
{
    private protected SimulatedCluster Cluster { get; private set; } = null!;

    private protected SimulatedServer First => Cluster.Servers[0];

    private protected SimulatedServer Second => Cluster.Servers[1];

    private protected SimulatedServer Third => Cluster.Servers[2];

    [SetUp]
    public void Start()
    {
        Cluster = new SimulatedCluster(3, seed: 1);
        Write(1);
    }

    [TearDown]
    public void Stop()
    {
        if (TestContext.CurrentContext.Result.FailCount > 0 || TestContext.CurrentContext.Result.Message?.Length > 0)
        {
            TestContext.Out.WriteLine(string.Join('\n', Cluster.Log.Last(100)));
        }

        Cluster.Dispose();
    }

    private protected static LabelMatcher[] Metric => [new LabelMatcher(MatchType.Equal, "__name__", "m")];

    private protected static Task WriteAsync(TimeSeriesDatabase database, int value)
    {
        var batch = new SampleBatch();
        batch.Add(LabelSet.OfMetric("m"), value, value);
        return database.WriteAsync(batch).AsTask();
    }

    private protected static void Crash(params SimulatedServer[] servers) => Array.ForEach(servers, server => server.Crash(CrashSurvivors.SyncedOnly, seed: 0));

    private protected static void FillDisk(SimulatedServer server) =>
        server.Disk.BeforeCall = (call, path) => _ = call is FileCall.Write or FileCall.CreateFile ? throw new DiskFullException(path) : 0;

    private protected static void Start(params SimulatedServer[] servers) => Array.ForEach(servers, server => server.Start());

    private protected RecoveryPlan Recover(SimulatedServer server, bool acceptsLoss) =>
        Cluster.RunUntil(server.Running!.Member.RecoverAsync(acceptsLoss, CancellationToken.None), "the recovery does not finish");

    private protected int CountLines(string text) => Cluster.Log.Last(int.MaxValue).Count(line => line.Contains(text, StringComparison.Ordinal));

    private protected void Write(int value)
    {
        Cluster.RunUntil(RetryAsync(), "the write is not acknowledged");

        async Task<bool> RetryAsync()
        {
            while (Cluster.Primary.Running is not { } primary || await primary.TryChangeAsync(database => WriteAsync(database, value)) is null)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), Cluster.Time);
            }

            return true;
        }
    }

    private protected void AssertAllHave(params double[] values)
    {
        Cluster.Heal();
        Cluster.Run(TimeSpan.FromSeconds(1));
        foreach (SimulatedServer server in Cluster.Servers)
        {
            Assert.That(Cluster.RunUntil(server.Running!.TryReadAsync(Metric), "no response")!.Values, Is.EqualTo(values), server.Address);
        }
    }
}
