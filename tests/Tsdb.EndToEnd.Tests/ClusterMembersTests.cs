using System.Net;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Servers that leave a cluster, are taken out of it or die, and what status says of them: by real processes, as a person does it.</summary>
public sealed class ClusterMembersTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private ClusterBed _bed = null!;

    [SetUp]
    public void Begin() => _bed = new ClusterBed();

    [TearDown]
    public async Task End() => await _bed.DisposeAsync();

    [Test]
    public async Task Leave_MakesASingleServer_UnlessTheOthersNeedIt()
    {
        await StartThreeAsync();
        Assert.That(await _bed.Servers[1].WriteAsync("m value=1 1700000000000000000"), Is.EqualTo(204));

        ServerProcess left = _bed.Servers[1]; // which takes the writes, and as a rule leads the votes, too
        await RunToolAsync(left, "leave");
        await Eventually.HoldsAsync(
            () => Task.FromResult(left.Output.Contains("is a single one, whatever its --cluster settings say", StringComparison.Ordinal)
                && left.Output.Split("Ready: ").Length == 3),
            Patience,
            () => left.Output);
        using var single = new HttpClient { BaseAddress = new Uri("http://" + left.Output.Split("listens on http://")[^1].Split([',', ' ', '\n'])[0]) };
        Assert.That(await single.GetStringAsync("/api/v1/query?query=m&time=1700000000"), Does.Contain("\"1\""));
        using HttpResponseMessage status = await single.GetAsync("/api/v1/status/cluster");
        Assert.That(status.StatusCode, Is.EqualTo(HttpStatusCode.BadRequest));

        Assert.That(await _bed.Servers[2].WriteAsync("m value=2 1700000001000000000"), Is.EqualTo(204));
        Assert.That(await _bed.Servers[3].QueryNumberAsync("m", 1_700_000_001), Is.EqualTo(2));
        Assert.That(await single.GetStringAsync("/api/v1/query?query=m&time=1700000001"), Does.Contain("\"1\""));

        await _bed.KillAsync(3);
        using HttpResponseMessage refusal = await _bed.Servers[2].Client.PostAsync("/api/v1/admin/cluster/leave", null);
        Assert.That(refusal.StatusCode, Is.EqualTo(HttpStatusCode.Conflict));
        Assert.That(await refusal.Content.ReadAsStringAsync(), Does.Contain("majority")); // of those that vote then, or now
    }

    [Test]
    public async Task Leave_OneOfTwo_TheOtherGoesOnAlone()
    {
        await _bed.StartAsync([1, 2]);
        await Eventually.HoldsAsync(async () => await ReadyAsync(2) == HttpStatusCode.OK, Patience, () => "The second server is not ready.");

        await RunToolAsync(_bed.Servers[2], "leave");

        Assert.That(await _bed.Servers[1].WriteAsync("m value=1 1700000000000000000"), Is.EqualTo(204));
        await _bed.StartAsync(3); // which takes a decision
        Assert.That((await StatusAsync(_bed.Servers[3])).GetProperty("nodes").GetArrayLength(), Is.EqualTo(2));
    }

    [Test]
    public async Task Status_ShowsEveryMember_AlsoWithoutAMajority()
    {
        await StartThreeAsync();
        JsonElement whole = await StatusAsync(_bed.Servers[2]);
        Assert.That(whole.GetProperty("missing").GetArrayLength(), Is.Zero, whole.ToString());
        Assert.That(whole.GetProperty("nodes").EnumerateArray().Select(node => node.GetProperty("number").GetInt32()), Is.EqualTo(new[] { 2, 1, 3 }));
        Assert.That(await ReadyAsync(2), Is.EqualTo(HttpStatusCode.OK));
        string metrics = await _bed.Servers[2].Client.GetStringAsync("/metrics");
        Assert.That(metrics, Does.Contain("cluster_members").And.Contain("cluster_copies").And.Contain("cluster_follow_seconds").And.Contain("cluster_calls"));
        JsonElement explained = JsonDocument.Parse(await _bed.Servers[2].Client.GetStringAsync("/api/v1/explain?query=m")).RootElement.GetProperty("data");
        Assert.That(
            whole.GetProperty("nodes")[0].GetProperty("clusterAddress").GetString(), Does.Contain(explained.GetProperty("node").GetString()));
        Assert.That(await _bed.Servers[2].WriteAsync("m value=1 1700000000000000000"), Is.EqualTo(204));
        Assert.That(await RunToolAsync(_bed.Servers[2], "verify"), Does.Contain("1 day(s), 2023-11-14 to 2023-11-14").And.Contain("No differences."));

        await _bed.KillAsync(1);
        await _bed.KillAsync(3);
        JsonElement rest = await StatusAsync(_bed.Servers[2]);
        Assert.That(rest.GetProperty("hasMajority").GetBoolean(), Is.False);
        Assert.That(rest.GetProperty("nodes").GetArrayLength(), Is.EqualTo(3));
        string screen = await RunToolAsync(_bed.Servers[2], "status");
        Assert.That(screen, Does.Contain("No quorum: 1 of 3").And.Contain("has been unreachable since").And.Contain("does not answer"));
        await Eventually.HoldsAsync(
            async () => await ReadyAsync(2) == HttpStatusCode.ServiceUnavailable, Patience, () => "A server without a majority is ready.");
    }

    [Test]
    public async Task Remove_HoldsAgainstTheServerThatComesBack()
    {
        await StartThreeAsync();
        JsonElement status = await StatusAsync(_bed.Servers[1]);
        string address = new Uri(status.GetProperty("nodes")[2].GetProperty("clusterAddress").GetString()!).Authority;
        await _bed.KillAsync(3);
        await RunToolAsync(_bed.Servers[1], "remove", address);

        Assert.That(() => _bed.StartAsync(3), Throws.InvalidOperationException.With.Message.Contains("This server was taken out of the cluster"));
        Assert.That((await StatusAsync(_bed.Servers[2])).GetProperty("nodes").GetArrayLength(), Is.EqualTo(2));
    }

    [Test]
    public async Task Join_OfAServerWithDataOfItsOwn_KeepsThemAside()
    {
        using var folder = new TemporaryDirectory();
        await using (ServerProcess alone = await ServerProcess.StartAsync(folder.Path))
        {
            await alone.WriteAsync("own value=1 1700000000000000000");
        }

        ServerProcess first = await _bed.StartAsync(1);
        Assert.That(await first.WriteAsync("m value=2 1700000000000000000"), Is.EqualTo(204));
        string address = new Uri((await StatusAsync(first)).GetProperty("nodes")[0].GetProperty("clusterAddress").GetString()!).Authority;
        string token = (await RunToolAsync(first, "token")).Trim();
        await using (ServerProcess joined = await ServerProcess.StartAsync(
            folder.Path, "--cluster-listen", "127.0.0.1:0", "--cluster-join", address, "--cluster-token", token))
        {
            Assert.That(await joined.QueryNumberAsync("m", 1_700_000_000), Is.EqualTo(2));
            Assert.That(await joined.QueryNumberAsync("own", 1_700_000_000), Is.NaN);
        }

        await using ServerProcess former = await ServerProcess.StartAsync(Path.Combine(folder.Path, "cluster", "former"));
        Assert.That(await former.QueryNumberAsync("own", 1_700_000_000), Is.EqualTo(1));
    }

    [Test]
    public async Task Write_ToAnyServer_TakesTheClientsTraceToTheOneThatWrites()
    {
        using var settings = new TemporaryDirectory();
        string file = settings["logging.json"];
        await File.WriteAllTextAsync(
            file,
            """
            {
              "Logging": {
                "LogLevel": { "Microsoft.AspNetCore.Hosting.Diagnostics": "Information" },
                "Console": { "FormatterOptions": { "IncludeScopes": true } }
              }
            }
            """);
        ServerProcess first = await _bed.StartAsync(1, "--config", file);
        ServerProcess second = await _bed.StartAsync(2);
        const string Trace = "0af7651916cd43dd8448eb211c80319c";
        using var request = new HttpRequestMessage(HttpMethod.Post, "/write") { Content = new StringContent("m value=1") };
        request.Headers.Add("traceparent", $"00-{Trace}-b7ad6b7169203331-01");

        using HttpResponseMessage response = await second.Client.SendAsync(request);

        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.NoContent));
        await Eventually.HoldsAsync(() => Task.FromResult(first.Output.Contains(Trace, StringComparison.Ordinal)), Patience, () => first.Output);
    }

    private async Task StartThreeAsync()
    {
        await _bed.StartAsync([1, 2, 3]);
        await Eventually.HoldsAsync(
            async () => (await StatusAsync(_bed.Servers[1])).GetProperty("nodes").EnumerateArray()
                .Count(node => node.GetProperty("copiesInSync").GetInt32() == 1024) == 3,
            Patience,
            () => "The copies are not in sync.");
    }

    private async Task<HttpStatusCode> ReadyAsync(int server)
    {
        using HttpResponseMessage response = await _bed.Servers[server].Client.GetAsync("/-/ready");
        return response.StatusCode;
    }

    private static async Task<JsonElement> StatusAsync(ServerProcess server)
    {
        using JsonDocument answer = JsonDocument.Parse(await server.Client.GetStringAsync("/api/v1/status/cluster"));
        return answer.RootElement.GetProperty("data").Clone();
    }

    private static Task<string> RunToolAsync(ServerProcess server, params string[] arguments)
    {
        string tool = RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll");
        return DotnetCommand.RunAsync(Path.GetTempPath(), [tool, "cluster", .. arguments, "--server", $"{server.Client.BaseAddress}"]);
    }
}
