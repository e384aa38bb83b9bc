using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Injects a fault into a 3-node cluster, and then clears it. If a quorum remains, the fault lasts until writes have resumed.</summary>
internal sealed class ClusterFaultInjector(ClusterHarness cluster, PrivateNetwork? network, ClusterClients clients, ColdBlock cold, Random random)
{
    /// <summary>The unused server number whose address is given to a clone.</summary>
    public const int CloneNumber = 4;

    private const int MaxBallastRequests = 200; // far more than the WAL preallocates

    private static readonly int[] All = [1, 2, 3];

    private readonly BallastWriter _ballast = new();

    /// <summary>True to end one in three pauses and partitions within 3 s, possibly in the middle of a failover.</summary>
    public bool HasBriefFaults { get; init; }

    /// <summary>Completes when the fault has been cleared and all servers are running again.</summary>
    public Task RunAsync(ClusterIncident incident) => incident.Fault switch
    {
        ClusterFault.Stop => PauseAsync(incident.Victims[0]),
        ClusterFault.Cut or ClusterFault.Mute or ClusterFault.Deaf => PartitionAsync(incident.Fault, incident.Victims[0]),
        ClusterFault.Delay => DegradeNetworkAsync("delay", "50ms"),
        ClusterFault.Loss => DegradeNetworkAsync("loss", "1%"),
        ClusterFault.FullDisk => FillDisksAsync(incident),
        ClusterFault.MovedDirectory => MoveDirectoriesAsync(incident),
        ClusterFault.Clone => CloneAsync(incident.Victims[0]),
        _ => RestartAsync(incident),
    };

    private Task HoldAsync() => HasBriefFaults && random.Next(3) == 0 ? Task.Delay(random.Next(3000)) : clients.WaitForWritesAsync();

    private async Task PauseAsync(int server)
    {
        await cluster.SignalAsync("STOP", server);
        await HoldAsync();
        await cluster.SignalAsync("CONT", server);
    }

    private async Task PartitionAsync(ClusterFault fault, int server)
    {
        Cut(isCut: true);
        await HoldAsync();
        Cut(isCut: false);

        // TCP retransmits late, so peers may declare the node down only now. That must not overlap the next fault.
        await Task.Delay(HasBriefFaults ? TimeSpan.FromSeconds(4) : TimeSpan.Zero);

        void Cut(bool isCut)
        {
            foreach (int other in All.Where(other => other != server))
            {
                if (fault != ClusterFault.Deaf)
                {
                    network!.Cut(server, other, isCut);
                }

                if (fault != ClusterFault.Mute)
                {
                    network!.Cut(other, server, isCut);
                }
            }
        }
    }

    private async Task DegradeNetworkAsync(params string[] netem)
    {
        network!.SetNetem(netem);
        await Task.Delay(TimeSpan.FromSeconds(2));
        network.SetNetem();
    }

    private async Task FillDisksAsync(ClusterIncident incident)
    {
        Array.ForEach(incident.Victims, victim => cluster.Disks[victim].Fill());
        using var detected = new CancellationTokenSource();
        Task writing = WriteBallastAsync(cluster.Servers[All.Except(incident.Victims).First()], detected.Token);
        await WaitUntilDetectedAsync(incident);
        await detected.CancelAsync();
        if (incident.LeavesQuorum)
        {
            await writing;
            await clients.WaitForWritesAsync();
        }

        Array.ForEach(incident.Victims, victim => cluster.Disks[victim].Free());
        await writing;
    }

    private async Task WriteBallastAsync(ServerProcess server, CancellationToken stop)
    {
        for (int i = 0; i < MaxBallastRequests && !stop.IsCancellationRequested; i++)
        {
            await _ballast.WriteAsync(server, requests: 1);
        }
    }

    private async Task MoveDirectoriesAsync(ClusterIncident incident)
    {
        string[] directories = [.. incident.Victims.Select(cluster.DataDirectoryOf)];
        Array.ForEach(directories, directory => Directory.Move(directory, directory + ".moved"));
        await WaitUntilDetectedAsync(incident);
        if (incident.LeavesQuorum)
        {
            await clients.WaitForWritesAsync();
        }

        foreach (string directory in directories)
        {
            if (Directory.Exists(directory))
            {
                incident.StrayPaths.AddRange([directory, .. Directory.GetFileSystemEntries(directory, "*", SearchOption.AllDirectories)]);
                Directory.Delete(directory, recursive: true);
            }

            Directory.Move(directory + ".moved", directory);
        }
    }

    private Task WaitUntilDetectedAsync(ClusterIncident incident) => Eventually.HoldsAsync(
        async () => (await Task.WhenAll(incident.Victims.Select(cluster.IsReadyAsync))).Contains(false),
        TimeSpan.FromMinutes(2),
        () => $"{incident}: the server is still ready.\n{cluster.Describe()}");

    private async Task CloneAsync(int original)
    {
        string directory = cluster.SparePath("clone");
        await SnapshotAsync(original, directory);
        await clients.WaitForWritesAsync();
        await using ServerProcess clone = cluster.LaunchClone(original, CloneNumber, directory);
        await Eventually.HoldsAsync(
            () => Task.FromResult(clone.HasExited), TimeSpan.FromMinutes(2), () => $"The clone is still running.\nCLONE\n{clone.Output}\n{cluster.Describe()}");
        Assert.That(await clone.WaitForExitAsync(), Is.EqualTo(1), clone.Output);
        Assert.That(clone.Output, Does.Contain("This data directory is a clone of member"));
    }

    // Suspends the server during the copy, so that all files are from the same instant, as in a VM snapshot.
    private async Task SnapshotAsync(int server, string target)
    {
        await cluster.SignalAsync("STOP", server);
        await DataDirectoryFaults.CopyAsync(cluster.DataDirectoryOf(server), target);
        await cluster.SignalAsync("CONT", server);
    }

    private async Task RestartAsync(ClusterIncident incident)
    {
        foreach (int victim in incident.Victims)
        {
            await PrepareAsync(incident.FaultOf(victim), victim);
        }

        await cluster.WaitUntilInSyncAsync(); // the intact server must hold every acknowledged write
        int[] killed = incident.KillsAll ? All : incident.Victims;
        await Task.WhenAll(killed.Select(cluster.KillAsync));
        foreach (int victim in incident.Victims)
        {
            await ApplyStorageFaultAsync(incident.FaultOf(victim), victim);
        }

        // A kill measures the failover. After a storage fault the server returns immediately, when it may still be the primary in the shard map.
        if (incident.Fault == ClusterFault.Kill)
        {
            await HoldAsync();
        }

        await Task.WhenAll(killed.Select(server => cluster.StartAsync(server)));
        TimeSpan?[] repairs = await Task.WhenAll(
            incident.Victims.Where(victim => incident.FaultOf(victim) == ClusterFault.CorruptBlock).Select(cold.ReadUntilCompleteAsync));
        incident.Repairs.AddRange(repairs.OfType<TimeSpan>());
    }

    private async Task PrepareAsync(ClusterFault? fault, int server)
    {
        if (fault == ClusterFault.CorruptBlock)
        {
            await cold.FlushAsync(server);
        }
        // Otherwise reuse a copy from many faults ago.
        else if (fault == ClusterFault.Revert && (!Directory.Exists(EarlierCopyOf(server)) || random.Next(2) == 0))
        {
            await SnapshotAsync(server, EarlierCopyOf(server));
        }

        await clients.WaitForWritesAsync();
    }

    private async Task ApplyStorageFaultAsync(ClusterFault? fault, int server)
    {
        string directory = cluster.DataDirectoryOf(server);
        switch (fault)
        {
            case ClusterFault.WalFlip or ClusterFault.WalTailFlip:
                Assert.That(DataDirectoryFaults.FlipWalBit(directory, fault == ClusterFault.WalTailFlip, random), Is.True, "the WAL has samples");
                break;
            case ClusterFault.CorruptBlock:
                cold.Corrupt(server);
                break;
            case ClusterFault.Revert:
                await DataDirectoryFaults.CopyAsync(EarlierCopyOf(server), directory);
                break;
            case ClusterFault.Wipe:
                DataDirectoryFaults.Wipe(directory);
                break;
        }
    }

    private string EarlierCopyOf(int server) => cluster.SparePath($"earlier-{server}");
}
