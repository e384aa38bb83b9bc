using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Placement;
using Tsdb.Model.Placement;
using Tsdb.Storage.Postings;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>After slow joins, full disks and lost zones, a cluster accepts writes by itself, or after the commands that its status names.</summary>
[NonParallelizable]
public sealed class LivenessTests
{
    private const int MaxCommands = 6;
    private static readonly string[] Layouts = ["a1 b1 c1 a2 b2 c2", "a1 a2 a3 b1 c2 b3", "a1 b1 a2 b2", "a1 a1 b1 c2", "a1 b1 c2", "a1 b2"];

    [Test]
    public void AnyOutage_EndsByItselfOrByTheNamedCommand()
    {
        foreach (int seed in Enumerable.Range(TestSize.Seed, TestSize.Of(quick: 3, full: 1000, "TSDB_LIVENESS_SEEDS")))
        {
            var random = new Random(seed);
            string[] members = Layouts[seed % Layouts.Length].Split(' ');
            random.Shuffle(members);
            SimulationLog? log = null;
            try
            {
                using var cluster = new ZonedCluster(members, seed, (forming, index) =>
                {
                    log = forming.Log;
                    DelayJoin(forming, index, random);
                });
                TestContext.Out.WriteLine($"Seed {seed}, {string.Join(' ', members)}: {string.Join(", ", Run(cluster, random))}");
            }
            catch (Exception failure)
            {
                TestContext.Out.WriteLine(string.Join('\n', log?.Last(300) ?? []));
                throw new InvalidOperationException($"{members.Length} servers, seed {seed}: {failure.Message}", failure);
            }
        }
    }

    // The joiner is cut off for a while at some step of its join.
    private static void DelayJoin(SimulatedCluster cluster, int index, Random random)
    {
        cluster.Run(TimeSpan.FromSeconds(random.Next(2) * 2 * random.NextDouble())); // the voters may change between two joins
        (TimeSpan start, TimeSpan duration) = (TimeSpan.FromSeconds(0.05 * random.NextDouble()), TimeSpan.FromSeconds(4 * random.NextDouble()));
        foreach (SimulatedServer other in cluster.Servers.Take(random.Next(3) == 0 ? index : 0))
        {
            cluster.Network.After(start, () => cluster.Network.Cut(other.Address, cluster.Servers[index].Address));
            cluster.Network.After(start + duration, () => cluster.Network.Reconnect(other.Address, cluster.Servers[index].Address));
        }
    }

    private static List<string> Run(ZonedCluster cluster, Random random)
    {
        SimulatedCluster inner = cluster.Inner;
        inner.RunUntil(() => inner.Map.Views.All(group => group.Members.All(group.IsInSync)), "a replica is out of sync");
        cluster.Move("900-1023", inner.Map.Groups[^1].Name);
        int fullShare = random.Next(3);
        inner.Servers.Where(_ => random.Next(2) < fullShare).ToList().ForEach(server => ZonedCluster.SetFree(server, 0.01));
        inner.Run(TimeSpan.FromSeconds(random.NextDouble()));

        string[] zones = [.. inner.Servers.Select(server => server.Zone).Distinct()];
        random.Shuffle(zones);
        zones = zones[..random.Next(1, zones.Length)];
        List<string> events = [$"zone {string.Join('+', zones)} fails"];
        cluster.Crash(server => zones.Contains(server.Zone), (CrashSurvivors)random.Next(3));
        GroupView[] lost = [.. inner.Map.Views.Where(group => group.Members.All(member => zones.Contains(member.Zone)))];
        if (random.Next(4) == 0)
        {
            inner.Run(TimeSpan.FromSeconds(5 * random.NextDouble()));
            inner.Servers.ToList().ForEach(server => server.Start());
            events.Add("returns");
            lost = [];
        }

        inner.Log.Add(string.Join(", ", events));
        for (int commands = 0; !cluster.WritesWithin(TimeSpan.FromSeconds(8)); commands++)
        {
            Assert.That(commands, Is.LessThan(MaxCommands), cluster.Problems);
            events.Add(Operate(cluster));
        }

        ShardSet doomed = lost.Aggregate(ShardSet.Empty, (all, group) => all.Union(ShardsLostWith(group, inner.Raft.History)));
        Assert.That(cluster.FindLost().Where(series => !doomed.Contains(SeriesPlacement.VirtualShardOf(series.Canonical))), Is.Empty);
        return events;
    }

    // The destination of a fenced move may have sent its commit just before it failed, which makes it the owner just after.
    private static ShardSet ShardsLostWith(GroupView atFailure, IReadOnlyList<ShardMap> history) => atFailure.Owned.Union(atFailure.Map.ShardsOf(
        move => move.To == atFailure.Number && move.Phase == MovePhase.Fenced && history.Any(map => map.FindMove(move.Id) is { Phase: MovePhase.Committed })));

    // Follows the first advice of the status, and nothing else.
    private static string Operate(ZonedCluster cluster)
    {
        (SimulatedCluster inner, ClusterStatus status, ClusterCommands commands) = (cluster.Inner, cluster.Status, cluster.Any.Member.Commands);
        inner.Log.Add(string.Join('\n', status.Missing));
        if (Names("has a full disk"))
        {
            inner.Servers.ToList().ForEach(server => ZonedCluster.SetFree(server, 1));
            return "free space";
        }

        if (Names("new addresses, run tsdb cluster recover"))
        {
            inner.Log.Add(cluster.Recover(cluster.Any).MayLose);
            return "recover";
        }

        foreach (GroupView group in status.Map.Views)
        {
            string advice = status.Missing.FirstOrDefault(problem => problem.Contains($"shard group {group.Name} are in sync", StringComparison.Ordinal)) ?? "";
            if (advice.Contains("tsdb cluster recover", StringComparison.Ordinal))
            {
                cluster.Recover(group.Members.Select(member => inner.ServerOf(member).Running).First(running => running is not null)!);
                return "recover a group";
            }

            if (advice.Contains("tsdb cluster remove", StringComparison.Ordinal))
            {
                foreach (Member lost in group.Replicas.Append(group.Primary!).Where(member => inner.ServerOf(member).Running is null))
                {
                    Await(commands.ChangeAsync(lost.Address, leaves: true, advice.Contains("--accept-loss", StringComparison.Ordinal), default));
                }

                return "remove";
            }
        }

        if (Names("tsdb cluster rebalance --accept-loss"))
        {
            Await(commands.RebalanceAsync(isDryRun: false, acceptsLoss: true, default));
            return "rebalance";
        }

        return "wait";

        bool Names(string text) => status.Missing.Any(problem => problem.Contains(text, StringComparison.Ordinal));

        void Await(Task command)
        {
            inner.RunUntil(() => command.IsCompleted, "a command hangs");
            command.GetAwaiter().GetResult();
        }
    }
}
