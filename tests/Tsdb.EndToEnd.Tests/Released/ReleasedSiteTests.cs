using Tsdb.EndToEnd.Tests.Mqtt;
using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Files;
using Tsdb.Testing.Forwarding;
using Tsdb.Testing.Mqtt;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Released;

/// <summary>
/// A site, recorded since 0.6.0 after a kill during an outage of its center. It has a packed block, a wide integer beside a string, a table's mapping,
/// an MQTT session, and the files FORWARD and REMOTE_WRITE. It forwards without labels.
/// Since 0.7.0, its rows are groups in one WAL, and its center is recorded too, with the site's receipt.
/// </summary>
[Platform("Linux")] // has all of 127.0.0.0/8
[NonParallelizable] // all releases have the same center
public sealed class ReleasedSiteTests
{
    private const string Role = "site";
    private const string Center = "http://127.0.6.1:21004"; // FORWARD has a hash of this URL. No other test uses it.
    private const long StartNs = 1_748_822_400_000_000_000;

    private static IEnumerable<ReleasedServer> Recorded =>
        from archive in Directory.GetFiles(ReleasedServer.Source, $"{Role}.tar.gz", SearchOption.AllDirectories)
        select new ReleasedServer(Directory.GetParent(archive)!.Name, Role);

    [TestCaseSource(nameof(Recorded))]
    public async Task Start_WithUnchangedFlags_KeepsEverything_AndSendsOnlyWhatWasUnsent(ReleasedServer release)
    {
        using var directory = new TemporaryDirectory();
        release.Unpack(directory["site"]);
        bool hasReceipt = release.IsAtLeast("0.7.0");
        if (hasReceipt)
        {
            (release with { Role = "center" }).Unpack(directory["center"]);
        }

        await DotnetCommand.RunAsync(directory.Path, ReleasedServer.Tool, "verify", "site");
        await using Broker broker = await MqttProcesses.StartBrokerAsync(directory.Path);
        await using ServerProcess center = await StartCenterAsync(directory);
        await using ServerProcess site = await StartSiteAsync(directory, broker, release);

        await CheckAsync(site);
        await site.SendAsync("POST /api/v1/admin/tsdb/compact");
        await CheckAsync(site);
        Assert.That(await site.SendAsync("GET /api/v1/status/mqtt"), Does.Contain(await File.ReadAllTextAsync(directory["site/client-id"])));

        // A site without a receipt gets a new center, so whatever it sent a second time would show there.
        await Site.UntilSentAsync(site);
        string measurements = hasReceipt ? """[["both"],["door"],["order"],["room"],["unsent"]]""" : """[["unsent"]]""";
        Assert.That(await center.SendAsync("GET /query?db=plant&q=SHOW MEASUREMENTS"), Does.Contain(measurements));
        Assert.That((await Site.StatusAsync(site)).GetProperty("sentValues").GetInt64(), Is.EqualTo(hasReceipt ? 2 : 1), site.Output);
        await UntilAsync(center, "GET /api/v1/query?query=unsent_n{via='remote_write'}&time=1748822400", "\"7\"");
    }

    /// <summary>Records the server in <c>TSDB_SERVER_DIR</c> as release <c>TSDB_RELEASE</c>.</summary>
    [Test]
    [Explicit]
    [Category(DrawnMachines.Off)]
    public async Task RecordServerOfASite()
    {
        string version = Environment.GetEnvironmentVariable("TSDB_RELEASE") ?? throw new InvalidOperationException("Set TSDB_RELEASE to the version.");
        var release = new ReleasedServer(version, Role);
        using var directory = new TemporaryDirectory();
        await using Broker broker = await MqttProcesses.StartBrokerAsync(directory.Path);
        await using ServerProcess center = await StartCenterAsync(directory);
        await using (ServerProcess site = await StartSiteAsync(directory, broker, release))
        {
            await broker.PublishAsync("room/hall", ["""{"celsius":21.5}"""]);
            await site.SendAsync("POST /write?db=plant", ShardedCluster.Lines(4000, i => $"order,id={i % 2000} n={i}i,state=\"open\" {StartNs + i}"));
            await Site.WriteAsync(site, $"both v=9007199254740993i {StartNs}");
            await Site.WriteAsync(site, $"both v=\"text\" {StartNs}");
            await site.SendAsync("POST /api/v1/import/table?db=plant&measurement=door&columns=number:tag", new StringContent("""{"number":7,"n":1}"""));
            await UntilAsync(center, "GET /query?q=SELECT count(celsius) FROM room&db=plant", ",1]");
            await site.SendAsync("POST /api/v1/admin/tsdb/compact");
            await Site.UntilSentAsync(site);
            await site.TerminateAsync();
            Assert.That(await site.WaitForExitAsync(), Is.Zero);
        }

        await center.KillAsync();
        await using (ServerProcess site = await StartSiteAsync(directory, broker, release))
        {
            await Site.WriteAsync(site, $"unsent n=7,note=\"late\" {StartNs}");
            await CheckAsync(site);
            string clientId = $"{ShardedCluster.DataOf(await site.SendAsync("GET /api/v1/status/mqtt")).GetProperty("clientId")}";
            await site.KillAsync();
            await File.WriteAllTextAsync(directory["site/client-id"], clientId);
        }

        Assert.That(Directory.GetFiles(directory["site"], "meta.json", SearchOption.AllDirectories).Select(File.ReadAllText), Has.Some.Match(@"ion"": ?8"));
        release.Pack(directory["site"]);
        (release with { Role = "center" }).Pack(directory["center"]);
    }

    private static Task<ServerProcess> StartCenterAsync(TemporaryDirectory directory) =>
        ServerProcess.StartAsync(directory["center"], "--listen", Center, "--storage-wal-segment-bytes", "1MiB");

    private static async Task<ServerProcess> StartSiteAsync(TemporaryDirectory directory, Broker broker, ReleasedServer release)
    {
        await File.WriteAllTextAsync(directory["prometheus.yml"], $$"""
            global: {external_labels: {via: remote_write} }
            remote_write:
            - url: {{Center}}/api/v1/write
              write_relabel_configs: [{source_labels: [__name__], regex: unsent_n, action: keep}, {regex: db, action: labeldrop}]
            """);

        // By default, the shard count follows the CPUs. With another count, the WAL starts anew, and the site sends everything again.
        ServerProcess site = await ServerProcess.StartAsync(
            directory["site"],
            [
                "--storage-shard-count", "2", "--storage-wal-segment-bytes", "1MiB", "--prometheus-config", directory["prometheus.yml"],
                .. release.IsAtLeast("0.7.0") ? Site.Flags(Center) : ["--forward-url", Center],
                "--mqtt-broker", broker.Url, "--mqtt-topics", "room/{name}?db=plant",
            ]);
        await UntilAsync(site, "GET /api/v1/status/mqtt", "\"connected\":true");
        return site;
    }

    private static async Task CheckAsync(ServerProcess site)
    {
        const string Query = "GET /query?db=plant&epoch=ns&q=";
        Assert.That(await site.SendAsync($"{Query}SELECT sum(n), count(state) FROM \"order\""), Does.Contain(",7998000,4000]"));
        Assert.That(await site.SendAsync($"{Query}SELECT v::integer FROM both"), Does.Contain(",9007199254740993]"));
        Assert.That(await site.SendAsync($"{Query}SELECT v::string FROM both"), Does.Contain(",\"text\"]"));
        Assert.That(await site.SendAsync($"{Query}SELECT celsius FROM room"), Does.Contain(",21.5]"));
        Assert.That(await site.SendAsync("GET /api/v1/import/table/mapping?db=plant&measurement=door"), Does.Match(@"""number"",\s*""role"": ?""tag"""));
    }

    private static Task UntilAsync(ServerProcess server, string request, string expected) => Eventually.HoldsAsync(
        async () => (await server.TrySendAsync(request)).Text.Contains(expected, StringComparison.Ordinal), Eventually.MaxWait, () => server.Output);
}
