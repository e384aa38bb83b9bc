using Tsdb.Cluster.Membership;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>What the status shows between the steps of a rolling restart.</summary>
[NonParallelizable]
public sealed class RollingRestartTests : ScenarioFixture
{
    private ClusterStatus Status => Cluster.RunUntil(Second.Running!.Member.ReadStatusAsync(default), "the status hangs");

    [Test]
    public void DrainedNode_IsAProblemUntilItRestarts()
    {
        Task draining = Third.Running!.Member.Commands.ChangeAsync(address: null, leaves: false, default);
        Cluster.RunUntil(() => draining.IsCompletedSuccessfully && Second.Running!.Member.Map.Version == Cluster.Map.Version, "the drain hangs");

        Assert.That(Status.Missing, Has.One.Items.And.All.StartsWith($"Member 3 at {Third.Address} is drained"));
        Restart(Third);
        Assert.That(Status.Missing, Is.Empty);
    }

    [Test]
    public void ChangedSetting_IsPendingOnEachNodeWhoseValueDiffers_AndNoProblem()
    {
        Set("Tokens", "apply immediately");
        Assert.That(Status.PendingRestarts, Is.Empty);

        Set("Simulated", "false");
        Assert.That(Status.PendingRestarts, Has.One.Items.And.All.Contains("member 1, 2, 3, to apply Simulated."));
        Assert.That(Status.Missing, Is.Empty);

        Restart(Third);
        Assert.That(Status.PendingRestarts, Has.One.Items.And.All.Contains("member 1, 2, to apply"));

        Set("Simulated", "true");
        Assert.That(Status.PendingRestarts, Has.One.Items.And.All.Contains("member 3, to apply"));
    }

    private void Set(string name, string value) =>
        Cluster.RunUntil(Second.Running!.Member.Commands.SetAsync([new(name, [value])], [], default), "there is no quorum");

    private void Restart(SimulatedServer server)
    {
        Crash(server);
        Cluster.Heal();
    }
}
