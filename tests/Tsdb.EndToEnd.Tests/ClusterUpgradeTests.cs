using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>The rolling upgrade of docs/cluster.md, from the release in the directory TSDB_OLD_SERVER_DIR, while clients write to every running node.</summary>
[Platform("Linux")]
public sealed class ClusterUpgradeTests
{
    private static readonly TimeSpan MixedVersionTime = TimeSpan.FromSeconds(3);

    [TestCase(true)]
    [TestCase(false)]
    public async Task RollingUpgrade_UnderLoad_FailsNoWriteAndLosesNothing(bool primaryFirst)
    {
        if (Environment.GetEnvironmentVariable("TSDB_OLD_SERVER_DIR") is not { Length: > 0 } oldServer)
        {
            throw new IgnoreException("TSDB_OLD_SERVER_DIR does not name the directory of an earlier release's server.");
        }

        await using var bed = new ClusterBed { ProgramDirectory = oldServer };
        List<int> remaining = [1, 2, 3];
        await bed.StartAsync(remaining);
        await bed.WaitUntilInSyncAsync();
        bed.ProgramDirectory = null;
        var ledger = new ClusterLedger();
        var clients = new ClusterClients(bed, ledger);
        using var stop = new CancellationTokenSource();
        Task writing = clients.RunAsync(stop.Token);
        try
        {
            while (remaining.Count > 0)
            {
                await Task.Delay(MixedVersionTime);
                int primary = await bed.FindPrimaryAsync();
                int next = remaining.OrderBy(server => (server == primary) != primaryFirst).First();
                remaining.Remove(next);
                await UpgradeAsync(bed, clients, next, isPrimary: next == primary);
                TestContext.Out.WriteLine($"Upgraded server {next} while {primary} was the primary: writes paused {clients.LongestPause.TotalSeconds:0.0} s");
            }

            await clients.WaitForWritesAsync();
        }
        finally
        {
            await stop.CancelAsync();
        }

        await writing;
        TestContext.Out.WriteLine($"{ledger.SampleCount} samples and {ledger.DeletionCount} deletions acknowledged, {clients.Errors.Count} errors");
        Assert.That(clients.Errors, Is.Empty, bed.Describe);
        await bed.WaitUntilInSyncAsync();
        foreach ((int number, ServerProcess server) in bed.Servers)
        {
            Assert.That(await ledger.CompareAsync(server, isOver: true), Is.Empty, () => $"Server {number}\n{bed.Describe()}");
        }

        Assert.That(await bed.AdminAsync(1, "cluster/verify"), Does.Contain("\"isConsistent\":true"), bed.Describe);
    }

    // A node's errors are ignored from SIGTERM until it is ready again; a drained node must still forward writes. The manual removes an old primary from the
    // load balancer before the drain, so its errors are ignored from the drain on.
    private static async Task UpgradeAsync(ClusterBed bed, ClusterClients clients, int number, bool isPrimary)
    {
        await bed.WaitUntilInSyncAsync();
        clients.BeginTrouble([]);
        clients.Excuse(isPrimary ? [number] : []);
        await bed.AdminAsync(number, "cluster/drain");
        await clients.WaitForWritesAsync();
        clients.Excuse(isPrimary ? [] : [number]); // each call toggles
        await bed.StopAsync(number);
        await bed.StartAsync(number);
        await Eventually.HoldsAsync(() => bed.IsReadyAsync(number), TimeSpan.FromMinutes(2), () => $"Server {number} is not ready.\n{bed.Describe()}");
        clients.EndTrouble([number]);
    }
}
