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

    private TemporaryDirectory _folder = null!;

    [SetUp]
    public void MakeFolder() => _folder = new TemporaryDirectory();

    [TearDown]
    public void DeleteFolder() => _folder.Dispose();

    [Test]
    public async Task Token_MakesAServerANode_AndStatusShowsBoth()
    {
        await using ServerProcess first = await ServerProcess.StartAsync(_folder["first"], "--cluster-listen", AnyPort);
        string address = (await StatusAsync(first))[0].GetProperty("clusterAddress").GetString()!;
        string authority = new Uri(address).Authority;
        string token = (await RunToolAsync(first, "token")).Trim();

        await using (ServerProcess second = await ServerProcess.StartAsync(
            _folder["second"], "--cluster-listen", AnyPort, "--follow", authority, "--cluster-token", token))
        {
            await Eventually.HoldsAsync(
                async () => (await StatusAsync(first)).Length == 2 && (await StatusAsync(second)).Length == 2, Eventually.Patience, () => second.Output);
            Assert.That((await StatusAsync(first))[1].GetProperty("follows").GetString(), Is.EqualTo(address));
            Assert.That(await RunToolAsync(second, "status"), Does.Contain($"follows {authority}").And.Contain("takes writes"));
            Assert.That(await second.Client.GetStringAsync("/api/v1/status/flags"), Does.Not.Contain(token));
        }

        await using ServerProcess again = await ServerProcess.StartAsync(
            _folder["second"], "--cluster-listen", AnyPort, "--follow", authority, "--cluster-token", token);
        Assert.That(await StatusAsync(again), Is.Not.Empty);
    }

    [Test]
    public async Task Join_OfAServerWithDataOfItsOwn_KeepsThemAside()
    {
        await using (ServerProcess alone = await ServerProcess.StartAsync(_folder.Path))
        {
            await alone.WriteAsync("own value=1 1700000000000000000");
        }

        await using var bed = new ClusterBed();
        ServerProcess first = await bed.StartAsync(1);
        Assert.That(await first.WriteAsync("m value=2 1700000000000000000"), Is.EqualTo(204));
        string address = new Uri((await StatusAsync(first))[0].GetProperty("clusterAddress").GetString()!).Authority;
        string token = (await RunToolAsync(first, "token")).Trim();
        await using (ServerProcess joined = await ServerProcess.StartAsync(
            _folder.Path, "--cluster-listen", "127.0.0.1:0", "--cluster-join", address, "--cluster-token", token))
        {
            Assert.That(await joined.QueryNumberAsync("m", 1_700_000_000), Is.EqualTo(2));
            Assert.That(await joined.QueryNumberAsync("own", 1_700_000_000), Is.NaN);
        }

        await using ServerProcess former = await ServerProcess.StartAsync(Path.Combine(_folder.Path, "cluster", "former"));
        Assert.That(await former.QueryNumberAsync("own", 1_700_000_000), Is.EqualTo(1));
    }

    [Test]
    public async Task Start_ThatCannotJoinOrListen_EndsWithASentence()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        string nobody = $"127.0.0.1:{PeerProcess.FreePort()}";
        string token = new('0', 64);
        (string Expected, string[] Arguments)[] starts =
        [
            ($"Cannot listen for other nodes on {taken.LocalEndpoint}", ["--cluster-listen", $"{taken.LocalEndpoint}"]),
            ($"Cannot connect to {nobody}", ["--cluster-listen", AnyPort, "--follow", nobody, "--cluster-token", token]),
            ("A join token (--cluster-token) is required", ["--cluster-listen", AnyPort, "--follow", nobody]),
            ("is not a valid join token", ["--cluster-listen", AnyPort, "--follow", nobody, "--cluster-token", "abc"]),
        ];
        foreach ((int start, (string expected, string[] arguments)) in starts.Index())
        {
            (int exitCode, string output) = await ServerProcess.RunAsync(["--data-dir", _folder[$"{start}"], "--listen", "http://127.0.0.1:0", .. arguments]);
            Assert.That(exitCode, Is.EqualTo(1), output);
            Assert.That(output, Does.Contain(expected).And.Not.Contain("   at "));
        }
    }

    [Test]
    public async Task Server_OfNoCluster_LoadsNothingForIt()
    {
        await using ServerProcess alone = await ServerProcess.StartAsync(_folder["alone"]);
        await alone.WriteAsync("m value=1 1700000000000000000");
        Assert.That(await alone.QueryNumberAsync("m", 1_700_000_000), Is.EqualTo(1));
        await using ServerProcess node = await ServerProcess.StartAsync(_folder["node"], "--cluster-listen", AnyPort);

        string[] cluster = ["Tsdb.Cluster.dll", "Grpc.AspNetCore.Server.dll", "Grpc.Net.Client.dll", "Google.Protobuf.dll"];
        Assert.That(OwnSystem.LoadedFiles(node.Id), Is.SupersetOf(cluster[..2])); // proves that the check below can detect them
        Assert.That(OwnSystem.LoadedFiles(alone.Id).Intersect(cluster), Is.Empty);
        Assert.That(Directory.Exists(Path.Combine(_folder["alone"], "cluster")), Is.False);
    }

    private static async Task<JsonElement[]> StatusAsync(ServerProcess server)
    {
        using JsonDocument answer = JsonDocument.Parse(await server.Client.GetStringAsync("/api/v1/status/cluster"));
        return [.. answer.RootElement.GetProperty("data").GetProperty("nodes").Clone().EnumerateArray()];
    }

    private Task<string> RunToolAsync(ServerProcess server, string verb)
    {
        string tool = RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll");
        return DotnetCommand.RunAsync(_folder.Path, tool, "cluster", verb, "--server", $"{server.Client.BaseAddress}");
    }
}
