using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.InfluxQL;

/// <summary>
/// Whatever happens to the data, <c>SELECT *</c> returns each line as a real InfluxDB does. A dashboard, which shares the catalog, is kept too.
/// </summary>
public sealed class LineRoundTripTests
{
    private const string Dashboard = """{"formatVersion":4,"title":"Kept","panels":[]}""";

    private WrittenLines _lines = null!;

    [OneTimeSetUp]
    public async Task RecordAsync() => _lines = await WrittenLines.RecordAsync();

    [Test]
    public async Task Select_AfterKillCompactionAndRestore_MatchesInfluxDB()
    {
        using var directory = new TemporaryDirectory();
        await using (ServerProcess killed = await ServerProcess.StartAsync(directory["data"]))
        {
            await WriteAsync(killed);
            await killed.KillAsync();
        }

        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"]);
        await CheckAsync(server, "after SIGKILL");
        await server.SendAsync("POST /api/v1/admin/tsdb/compact");
        await CheckAsync(server, "after compaction");

        await server.TerminateAsync();
        await server.WaitForExitAsync();
        string tool = RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll");
        await DotnetCommand.RunAsync(directory.Path, tool, "backup", "data", "backups");
        await DotnetCommand.RunAsync(directory.Path, tool, "restore", "backups", "restored");
        await using ServerProcess restored = await ServerProcess.StartAsync(directory["restored"]);
        await CheckAsync(restored, "after backup and restore");
    }

    [Test]
    [NonParallelizable] // Raft and the failure detector time out when a dozen servers start on two cores
    public async Task Select_AfterFailoverAndShardMoves_MatchesInfluxDB()
    {
        LongForm.Require();
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2, 3]);
        await cluster.WaitUntilInSyncAsync();
        await WriteAsync(cluster.Servers[2]);

        await cluster.KillAsync(await cluster.FindPrimaryAsync());
        int primary = await cluster.FindPrimaryAsync();
        await CheckAsync(cluster.Servers[primary], "after a failover");

        await cluster.StartAsync(Enumerable.Range(1, 3).Single(number => !cluster.Servers.ContainsKey(number)));
        await cluster.StartAsync(4, "--cluster-group", "b");
        await cluster.WaitUntilInSyncAsync();
        foreach (string shards in (string[])["512-1023", "0-511"])
        {
            await cluster.MoveAsync(primary, $"move?shards={shards}&to=b");
            await cluster.WaitForMovesAsync(primary, phases => phases.Length == 0);
            foreach ((int number, ServerProcess server) in cluster.Servers)
            {
                await CheckAsync(server, $"at server {number}, after the move of the shards {shards}");
            }

            await cluster.Servers[4].SendAsync($"PUT /api/v1/dashboards/{shards}", new StringContent(Dashboard));
            Assert.That(await cluster.Servers[primary].SendAsync($"GET /api/v1/dashboards/{shards}"), Does.Contain(Dashboard));
        }
    }

    private async Task WriteAsync(ServerProcess server)
    {
        await _lines.WriteAsync(server);
        await server.SendAsync("PUT /api/v1/dashboards/kept", new StringContent(Dashboard));
    }

    private async Task CheckAsync(ServerProcess server, string when)
    {
        await _lines.CheckAsync(server, when);
        Assert.That(await server.SendAsync("GET /api/v1/dashboards/kept"), Does.Contain(Dashboard), when);
    }
}
