using NUnit.Framework.Interfaces;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>The ways out of lost zones, lost quorums, full disks and stuck moves.</summary>
[NonParallelizable]
public sealed class OutageTests
{
    private static readonly TimeSpan Failover = TimeSpan.FromSeconds(10);

    private ZonedCluster _cluster = null!;

    private SimulatedCluster Inner => _cluster.Inner;

    [TearDown]
    public void Stop()
    {
        if (TestContext.CurrentContext.Result.Outcome.Status == TestStatus.Failed)
        {
            TestContext.Out.WriteLine(string.Join('\n', Inner.Log.Last(100)));
        }

        _cluster.Dispose();
    }

    [Test]
    public void ZoneThatJoinedFirstFails_WritesResume()
    {
        // With time between the joins, the founder does not vote when the fifth node calls it.
        _cluster = new ZonedCluster("a1 a2 a3 b1 c2 b3".Split(' '), seed: 1, (forming, _) => forming.Run(TimeSpan.FromSeconds(4)));
        Assert.That(_cluster.Status.Risks, Is.Empty);
        Assert.That(Inner.Servers.Count(server => server.Running!.Member.Voter is not null), Is.EqualTo(5));

        _cluster.Crash(server => server.Zone == "a");

        AssertWritesAndLosesNothing();
    }

    [Test]
    public void Recover_TwoOfThreeZonesAreLost_KeepsBothGroupsAcrossARestart()
    {
        Form("a1 b1 c1 a2 b2 c2");
        _cluster.Crash(server => server.Zone != "c");
        RunningServer nonVoter = Inner.Servers[5].Running!;

        RecoveryPlan plan = _cluster.Recover(nonVoter, acceptsLoss: false);
        Assert.That((plan.Removed.Count, Inner.Map.Generation), Is.EqualTo((4, 0L)));
        Assert.That(plan.MayLose, Does.Contain("Shard group 1 continues from").And.Contain("Shard group 2 continues from"));
        _cluster.Recover(nonVoter);

        AssertWritesAndLosesNothing();
        Assert.That(() => _cluster.Recover(_cluster.Any), Throws.TypeOf<ClusterException>().With.Message.Contains("nothing to recover"));
        Assert.That(Inner.Map.Settings, Is.Not.Empty);
        _cluster.Crash(_ => true);
        Inner.Servers.Where(server => server.Zone == "c").ToList().ForEach(server => server.Start());
        Inner.RunUntil(() => Inner.Servers.Count(server => server.Running?.Member is { NotReadyReason: null }) == 2, "the survivors do not start");
        AssertWritesAndLosesNothing();
    }

    [Test]
    public void Recover_AllAddressesChanged_KeepsEveryMember()
    {
        Form("a1 b1 c1 a2 b2 c2");
        _cluster.ChangeAddresses();
        Inner.Run(TimeSpan.FromSeconds(20)); // the calls to the former addresses time out
        Assert.That(_cluster.Problems, Does.Contain("run tsdb cluster recover"));

        Assert.That(_cluster.Recover(_cluster.Any).Removed, Is.Empty);

        Inner.Heal();
        AssertWritesAndLosesNothing();
    }

    [Test]
    public void DisksFillOneByOne_SamplesStopWithTheSecond_AndEveryNodeGetsTheDeletion()
    {
        Form("ax bx cx");
        SimulatedServer first = Inner.Primary;
        Fill(first);
        AssertWritesAndLosesNothing();
        Assert.That(Inner.Primary, Is.Not.SameAs(first));

        Fill(Inner.Primary);
        Assert.That(_cluster.WritesWithin(TimeSpan.Zero), Is.False);
        Fill(Inner.Primary);
        Assert.That(_cluster.TryChange(database => database.DeleteAsync("m")));

        Assert.That(_cluster.Problems, Does.Contain("has a full disk"));
        Assert.That(Inner.Servers.Select(server => Inner.RunUntil(server.Running!.TryReadAsync([]), "a read hangs")), Has.All.Empty);
        Inner.Servers.ToList().ForEach(server => ZonedCluster.SetFree(server, 1));
        Assert.That(_cluster.WritesWithin(Failover));
    }

    [Test]
    public void Move_ReplicaOfTheDestinationLacksSpace_WaitsAndSaysSo()
    {
        Form("a1 a2 b2");
        ZonedCluster.SetFree(Inner.Servers[2], 0.05);
        Inner.Run(TimeSpan.FromSeconds(1));

        _cluster.Move("900-1023", "2");
        Inner.Run(TimeSpan.FromSeconds(5));

        Assert.That(_cluster.Problems, Does.Contain($"{Inner.Servers[2].Address} needs").And.Contain("tsdb cluster cancel"));
        AssertWritesAndLosesNothing();
        Inner.Servers[2].Disk.Space = (1 << 30, 1 << 16);
        Inner.RunUntil(() => Inner.Map.IsSettled, "the move does not end");
    }

    [Test]
    public void Move_FenceTimesOut_ContinuesWithItsCopyAndTheLaterWrites([Values] bool hasLastPart)
    {
        Form("a1 b1 c1 a2");
        Inner.RunUntil(() => Inner.Map.IsSettled, "the first move does not end");
        SimulatedServer destination = Inner.Servers[3];
        _cluster.Move("900-1023", "2");
        Inner.RunUntil(
            () => Inner.Map.Moves is [{ Phase: MovePhase.Fenced }] && (!hasLastPart || destination.Running!.Member.Router.Held!.Complete.Count > 128),
            "there is no fence");
        uint move = Inner.Map.LastMove;

        Inner.Servers.Take(3).ToList().ForEach(other => Inner.Network.Cut(destination.Address, other.Address));
        Inner.RunUntil(() => Inner.Map.Moves is [{ Phase: MovePhase.Following }], "the fence is not lifted");
        Inner.Network.Heal();
        Assert.That(_cluster.WritesWithin(Failover));
        Inner.RunUntil(() => Inner.Map.IsSettled, "the move does not end");

        Assert.That(Inner.Map.LastMove, Is.EqualTo(move));
        Assert.That(_cluster.FindLost(), Is.Empty);
    }

    private void Form(string members) => _cluster = new ZonedCluster(members.Split(' '), seed: 1);

    private void Fill(SimulatedServer server)
    {
        ZonedCluster.SetFree(server, 0.01);
        Inner.Run(TimeSpan.FromSeconds(4));
    }

    private void AssertWritesAndLosesNothing()
    {
        TimeSpan start = Inner.Elapsed;
        Assert.That(_cluster.WritesWithin(Failover), () => _cluster.Problems);
        Assert.That(Inner.Elapsed - start, Is.LessThan(Failover));
        Assert.That(_cluster.FindLost(), Is.Empty);
    }
}
