using Tsdb.Storage;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>All members store the default database as the cluster's first directory does, however new their own is.</summary>
[NonParallelizable]
public sealed class DatabaseModeTests
{
    [Test]
    public void NewMembers_OfAClusterOfAnyAge_TakeItsMode([Values] bool isUnified, [Values] bool isSharded)
    {
        using var cluster = new SimulatedCluster(
            isSharded ? 4 : 2, seed: 1, isSharded,
            beforeJoin: (forming, index) => forming.Storage = new StorageOptions { UnifiesDefaultWhenNew = isUnified || index > 0 });

        foreach (SimulatedServer server in cluster.Servers)
        {
            RunningServer running = server.Running!;
            bool[] mode = isSharded
                ? cluster.RunUntil(running.TryRouteAsync<bool[]>(database => Task.FromResult<bool[]?>([database.Databases.UnifiesDefault]), false), "no route")!
                : [running.Database!.Databases.UnifiesDefault];
            Assert.That(mode, Is.EqualTo([isUnified]), server.Address);
        }
    }
}
