using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Tests cluster nodes and standalone servers as processes, and the <c>tsdb cluster</c> command.</summary>
public sealed class ClusterTests
{
    private const string AnyPort = "127.0.0.1:0";

    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Follow_WithJoinToken_StatusShowsBothNodes()
    {
        await using ServerProcess first = await ServerProcess.StartAsync(_directory["first"], "--cluster-listen", AnyPort);
        string address = (await StatusAsync(first))[0].GetProperty("clusterAddress").GetString()!;
        string authority = new Uri(address).Authority;
        string token = (await RunToolAsync(first, "token")).Trim();

        await using (ServerProcess second = await ServerProcess.StartAsync(
            _directory["second"], "--cluster-listen", AnyPort, "--follow", authority, "--cluster-token", token))
        {
            await Eventually.HoldsAsync(
                async () => (await StatusAsync(first)).Length == 2 && (await StatusAsync(second)).Length == 2, Eventually.MaxWait, () => second.Output);
            Assert.That((await StatusAsync(first))[1].GetProperty("follows").GetString(), Is.EqualTo(address));
            Assert.That(await RunToolAsync(second, "status"), Does.Contain($"follows {authority}").And.Contain("takes writes"));
            Assert.That(await second.Client.GetStringAsync("/api/v1/status/flags"), Does.Not.Contain(token));
        }

        await using ServerProcess restarted = await ServerProcess.StartAsync(
            _directory["second"], "--cluster-listen", AnyPort, "--follow", authority, "--cluster-token", token);
        Assert.That(await StatusAsync(restarted), Is.Not.Empty);
    }

    [Test]
    public async Task Join_ServerWithExistingData_MovesDataAside()
    {
        LongForm.Require();
        await using (ServerProcess standalone = await ServerProcess.StartAsync(_directory.Path))
        {
            await standalone.WriteAsync("own value=1 1700000000000000000");
        }

        await using var cluster = new ClusterHarness();
        ServerProcess first = await cluster.StartAsync(1);
        Assert.That(await first.WriteAsync("m value=2 1700000000000000000"), Is.EqualTo(204));
        string address = new Uri((await StatusAsync(first))[0].GetProperty("clusterAddress").GetString()!).Authority;
        string token = (await RunToolAsync(first, "token")).Trim();
        await using (ServerProcess joined = await ServerProcess.StartAsync(
            _directory.Path, "--cluster-listen", PeerProcess.FreeClusterAddress(), "--cluster-join", address, "--cluster-token", token))
        {
            Assert.That(await joined.QueryNumberAsync("m", 1_700_000_000), Is.EqualTo(2));
            Assert.That(await joined.QueryNumberAsync("own", 1_700_000_000), Is.NaN);
        }

        await using ServerProcess former = await ServerProcess.StartAsync(Path.Combine(_directory.Path, "cluster", "former"));
        Assert.That(await former.QueryNumberAsync("own", 1_700_000_000), Is.EqualTo(1));
    }

    [Test]
    public async Task Start_CannotJoinOrListen_ExitsWithMessage()
    {
        using var occupied = new TcpListener(IPAddress.Loopback, 0);
        occupied.Start();
        string unreachable = $"127.0.0.1:{PeerProcess.FreePort()}";
        string token = new('0', 64);
        (string Expected, string[] Arguments)[] starts =
        [
            ($"Cannot listen for other nodes on {occupied.LocalEndpoint}", ["--cluster-listen", $"{occupied.LocalEndpoint}"]),
            ($"Cannot connect to {unreachable}", ["--cluster-listen", AnyPort, "--follow", unreachable, "--cluster-token", token]),
            ("A join token (--cluster-token) is required", ["--cluster-listen", AnyPort, "--follow", unreachable]),
            ("is not a valid join token", ["--cluster-listen", AnyPort, "--follow", unreachable, "--cluster-token", "abc"]),
        ];
        foreach ((int start, (string expected, string[] arguments)) in starts.Index())
        {
            (int exitCode, string output) = await ServerProcess.RunAsync(
                ["--data-dir", _directory[$"{start}"], "--listen", "http://127.0.0.1:0", .. arguments]);
            Assert.That(exitCode, Is.EqualTo(1), output);
            Assert.That(output, Does.Contain(expected).And.Not.Contain("   at "));
        }
    }

    [Test]
    public async Task Start_StandaloneServer_LoadsNoClusterOrMonitoringAssemblies()
    {
        await using ServerProcess standalone = await ServerProcess.StartAsync(WithAssemblies("alone"), _directory["alone"]);
        await standalone.WriteAsync("m value=1 1700000000000000000");
        Assert.That(await standalone.QueryNumberAsync("m", 1_700_000_000), Is.EqualTo(1));
        Assert.That(await standalone.Client.GetStringAsync("/api/v1/rules") + await standalone.Client.GetStringAsync("/api/v1/targets"), Does.Contain("[]"));
        await using ServerProcess node = await ServerProcess.StartAsync(WithAssemblies("node"), _directory["node"], "--cluster-listen", AnyPort, "--rules-api");

        string[] cluster =
            ["Tsdb.Cluster.dll", "Grpc.AspNetCore.Server.dll", "Tsdb.Monitoring.dll", "Tsdb.Rules.dll", "Grpc.Net.Client.dll", "Google.Protobuf.dll"];
        Assert.That(HostOs.LoadedFiles(node.Id), Is.SupersetOf(cluster[..4])); // proves that the check below can detect them
        Assert.That(HostOs.LoadedFiles(standalone.Id).Intersect([.. cluster, "Tsdb.ObjectStorage.dll", "AWSSDK.Core.dll", "Tsdb.Sql.dll"]), Is.Empty);
        Assert.That(Directory.Exists(Path.Combine(_directory["alone"], "cluster")), Is.False);

        ServerEnvironment WithAssemblies(string name) => new([], _directory[$"{name}.http"]) { ProgramDirectory = ServerProcess.BuiltDirectory };
    }

    private static async Task<JsonElement[]> StatusAsync(ServerProcess server)
    {
        using JsonDocument document = JsonDocument.Parse(await server.Client.GetStringAsync("/api/v1/status/cluster"));
        return [.. document.RootElement.GetProperty("data").GetProperty("nodes").Clone().EnumerateArray()];
    }

    private Task<string> RunToolAsync(ServerProcess server, string verb)
    {
        string tool = RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll");
        return DotnetCommand.RunAsync(_directory.Path, tool, "cluster", verb, "--server", $"{server.Client.BaseAddress}");
    }
}
