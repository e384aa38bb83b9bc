using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Membership;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>A removed node learns that it was removed, and never becomes a second cluster.</summary>
[NonParallelizable]
public sealed class RemovalTests : ScenarioFixture
{
    private const string Marker = $"{SimulatedServer.DataPath}/cluster/removed";

    [Test]
    public void RunningNode_LearnsItUnasked_AndRemembersItWhileTheOthersAreDown([Values] bool isPrimary)
    {
        SimulatedServer removed = isPrimary ? First : Third;

        Remove(removed);

        Cluster.RunUntil(() => removed.Running!.Member.Voter is null, "the removed node still votes");
        AssertIsExcluded(removed);
        Assert.That(CountLines(Removal.Reason), Is.EqualTo(1));
        Assert.That(
            () => removed.Running!.Member.LeaveAsync(default), Throws.TypeOf<ClusterException>().With.Message.Contains("may lack acknowledged writes"));
        Write(2);
        Crash(First, Second, Third);
        AssertDoesNotStart(removed);
        Assert.That(System.Text.Encoding.UTF8.GetString(removed.Disk.ReadAllBytes(Marker)), Is.EqualTo(FormatDocument.Fenced("```text removed\n")));
    }

    [Test]
    public void StoppedNode_LearnsItAtItsStart_EvenFromAMemberWithoutAQuorum()
    {
        Crash(Third);
        Remove(Third);
        Crash(First);

        AssertDoesNotStart(Third);
        Crash(Second, Third);
        AssertDoesNotStart(Third);
    }

    [Test]
    public void StoppedNode_StartsBeforeTheOthers_LearnsItWhenOneReturns()
    {
        Crash(Third);
        Remove(Third);
        Crash(First, Second);
        Start(Third);
        Cluster.RunUntil(() => Third.Running is not null, "the node does not start without a quorum");

        Start(Second);

        Cluster.RunUntil(() => Third.Disk.FileExists(Marker), "the node does not record its removal");
        AssertIsExcluded(Third);
    }

    [Test]
    public void CutOffNode_RecoversAsSoonAsItIsReconnected_IsRejected()
    {
        foreach (SimulatedServer other in new[] { First, Second })
        {
            Cluster.Network.Cut(Third.Address, other.Address);
            Cluster.Network.Cut(other.Address, Third.Address);
        }

        Remove(Third);
        Cluster.Run(TimeSpan.FromSeconds(20));
        Assert.That(Third.Running!.Member.ExclusionReason, Is.Null);

        Cluster.Network.Heal();

        AssertIsExcluded(Third);
    }

    [Test]
    public void FullDisk_NodeIsExcluded_AndRecordsItLater()
    {
        FillDisk(Third);
        Remove(Third);
        Cluster.RunUntil(() => Third.Running!.Member.Voter is null, "the removed node still votes");
        AssertIsExcluded(Third);

        Third.Disk.BeforeCall = null;

        Cluster.RunUntil(() => Third.Disk.FileExists(Marker), "the node does not record its removal");
    }

    [Test]
    public void MajorityThatARecoveryRemoved_ReturnsTogether_DoesNotStart()
    {
        Crash(First, Second);
        Cluster.Run(TimeSpan.FromSeconds(20));
        Assert.That(Recover(Third, acceptsLoss: true).Removed, Has.Count.EqualTo(2));
        Write(2);

        Start(First, Second);

        Cluster.RunUntil(() => First.HasExitedAsRemoved && Second.HasExitedAsRemoved, "the removed nodes run");
        Write(3);
    }

    [Test]
    public void Removal_ReachesTheLeaderTwice_SucceedsBothTimes()
    {
        ClusterCommands commands = Second.Running!.Member.Commands;

        Task[] removals = [commands.ChangeAsync(Third.Address, leaves: true, default), commands.ChangeAsync(Third.Address, leaves: true, default)];

        Cluster.RunUntil(() => removals.All(removal => removal.IsCompleted), "a removal hangs");
        Assert.That(removals.Select(removal => removal.Exception), Is.All.Null);
        Cluster.Run(TimeSpan.FromSeconds(1));
        Assert.That(() => Remove(Third), Throws.TypeOf<ClusterException>().With.Message.StartsWith("Unknown member"));
    }

    private void Remove(SimulatedServer server)
    {
        Task removing = Second.Running!.Member.Commands.ChangeAsync(server.Address, leaves: true, default);
        Cluster.RunUntil(() => removing.IsCompleted, "the removal hangs");
        removing.GetAwaiter().GetResult();
        Cluster.Run(TimeSpan.FromSeconds(1)); // until the others have stored the map
    }

    private void AssertIsExcluded(SimulatedServer server)
    {
        Assert.That(() => Recover(server, acceptsLoss: true), Throws.TypeOf<ClusterException>().With.Message.Contains(Removal.Reason));
        Assert.That(Cluster.RunUntil(server.Running!.Member.ReadStatusAsync(default), "the status hangs").Missing, Is.EqualTo([Removal.Reason]));
        Assert.That(server.Running.Member.NotReadyReason, Is.EqualTo(Removal.Reason));
        Assert.That(Cluster.RunUntil(server.Running.TryChangeAsync(database => WriteAsync(database, 9)), "the write hangs"), Is.Null);
    }

    private void AssertDoesNotStart(SimulatedServer server)
    {
        Start(server);
        Cluster.RunUntil(() => server.HasExitedAsRemoved, "the removed node runs");
    }
}
