using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>A node writes blocks of version 7 only while it knows that the other nodes can read them.</summary>
public sealed class BlockVersionTests
{
    [Test]
    public async Task Compact_StandbyNotHeardSinceTheStart_KeepsTheEarlierVersion()
    {
        using var directory = new TemporaryDirectory();
        string address = $"127.0.0.1:{PeerProcess.FreePortPair()}";
        await using (ServerProcess primary = await ServerProcess.StartAsync(directory["primary"], "--cluster-listen", address))
        {
            await using ServerProcess standby = await ServerProcess.StartAsync(
                directory["standby"], "--cluster-listen", PeerProcess.FreeClusterAddress(), "--follow", address, "--cluster-token", await TokenAsync(primary));
            await Eventually.HoldsAsync(async () => await CompactAsync(primary, primary, directory["primary"]) == 7, Eventually.MaxWait, () => primary.Output);
            await Eventually.HoldsAsync(async () => await CompactAsync(primary, standby, directory["standby"]) == 7, Eventually.MaxWait, () => standby.Output);
        }

        await using ServerProcess restarted = await ServerProcess.StartAsync(directory["primary"], "--cluster-listen", address);

        Assert.That(await CompactAsync(restarted, restarted, directory["primary"]), Is.EqualTo(2));
    }

    [Test]
    public async Task Compact_MemberOfEarlierRelease_DelaysVersion7UntilItsUpgrade()
    {
        string oldServer = Environment.GetEnvironmentVariable("TSDB_OLD_SERVER_DIR") is { Length: > 0 } directory
            ? directory
            : throw new IgnoreException("TSDB_OLD_SERVER_DIR does not name the directory of an earlier release's server.");
        await using var cluster = new ClusterHarness { ProgramDirectory = oldServer };
        await cluster.StartAsync(1);
        cluster.ProgramDirectory = null;
        await cluster.StartAsync([2, 3]);
        await cluster.WaitUntilInSyncAsync();
        ServerProcess second = cluster.Servers[2];
        await Eventually.HoldsAsync(async () => await CompactAsync(second, second, cluster.DataDirectoryOf(2)) > 0, Eventually.MaxWait, cluster.Describe);
        Assert.That(await CompactAsync(second, second, cluster.DataDirectoryOf(2)), Is.EqualTo(2));

        await cluster.StopAsync(1);
        await cluster.StartAsync(1);
        await cluster.WaitUntilInSyncAsync();

        await Eventually.HoldsAsync(async () => await CompactAsync(second, second, cluster.DataDirectoryOf(2)) == 7, Eventually.MaxWait, cluster.Describe);
    }

    private static async Task<string> TokenAsync(ServerProcess server)
    {
        using HttpResponseMessage response = await server.Client.PostAsync("/api/v1/admin/cluster/token", null);
        return JsonElement.Parse(await response.Content.ReadAsStringAsync()).GetProperty("data").GetProperty("token").GetString()!;
    }

    // Writes a string, compacts a node, and returns the highest version of its blocks; 0 if it has none.
    private static async Task<int> CompactAsync(ServerProcess writer, ServerProcess node, string dataDirectory)
    {
        Assert.That(await writer.WriteAsync("m text=\"a\" 1700000000000000000"), Is.EqualTo(204));
        using HttpResponseMessage response = await node.Client.PostAsync("/api/v1/admin/tsdb/compact", null);
        Assert.That(response.IsSuccessStatusCode, Is.True, () => node.Output);
        return Directory.GetDirectories(Path.Combine(dataDirectory, "blocks"))
            .Max(block => (int?)JsonElement.Parse(File.ReadAllBytes(Path.Combine(block, "meta.json"))).GetProperty("formatVersion").GetInt32()) ?? 0;
    }
}
