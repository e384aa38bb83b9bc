using System.Text.Json;
using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Tiering;

public sealed class UnreadableTierTests
{
    [Test]
    public async Task Member_ObjectIsMissing_IsNoFullCopyUntilItIsBack()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(
            directory["data"], "--cluster-init", "--cluster-initial-nodes=1", "--cluster-listen", PeerProcess.FreeClusterAddress(),
            "--storage-tier-url", directory["tier"]);
        await History.WriteAsync(server, hosts: 4);
        await server.SyncAsync();
        string part = Directory.GetFiles(directory["tier"], "chunks.0", SearchOption.AllDirectories)[0];

        File.Move(part, directory["aside"]);
        await CheckAsync(isReadable: false);
        File.Move(directory["aside"], part);
        await CheckAsync(isReadable: true);

        async Task CheckAsync(bool isReadable)
        {
            JsonElement report = ShardedCluster.DataOf(await server.SendAsync("POST /api/v1/admin/cluster/verify"));
            Assert.That(report.GetProperty("isConsistent").GetBoolean(), Is.EqualTo(isReadable), $"{report}");

            // On a busy machine, the node may miss its own status probe.
            JsonElement status = default;
            await Eventually.HoldsAsync(
                async () => (status = ShardedCluster.DataOf(await server.SendAsync("GET /api/v1/status/cluster"))).GetProperty("hasMajority").GetBoolean(),
                Eventually.MaxWait,
                () => $"{status}");
            JsonElement node = status.GetProperty("nodes")[0];
            Assert.That((node.GetProperty("isInSync").GetBoolean(), node.GetProperty("copiesInSync").GetInt32() > 0), Is.EqualTo((isReadable, isReadable)));
            Assert.That($"{status.GetProperty("missing")}", isReadable ? Does.Not.Contain("tiered") : Does.Contain("chunks.0"));
            Assert.That(await ShardedCluster.MetricAsync(server, "tier_unreadable"), Is.EqualTo(isReadable ? 0 : 1));
        }
    }
}
