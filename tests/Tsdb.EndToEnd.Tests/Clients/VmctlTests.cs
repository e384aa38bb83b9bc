using System.Text.Json;
using Snappier;
using Tsdb.Testing.Files;
using Tsdb.Testing.Influx;
using Tsdb.Testing.Processes;
using Tsdb.Testing.RemoteWrite;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>Migrates data from other databases with vmctl, using the commands in the manual.</summary>
public sealed class VmctlTests
{
    private const string Page = "using/import.md";

    private readonly TemporaryDirectory _directory = new();

    [OneTimeTearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Migrate_FromVictoriaMetrics_CopiesEverySample()
    {
        ClientProgram.Require("vmctl", "victoria-metrics");
        int port = PeerProcess.FreePort();
        await using PeerProcess victoria = await PeerProcess.StartAsync(
            ClientProgram.PathOf("victoria-metrics"), port, "/health",
            $"-storageDataPath={_directory["victoria"]}", $"-httpListenAddr=127.0.0.1:{port}", "-retentionPeriod=100y");
        using var lines = new StringContent("""
            {"metric":{"__name__":"moved_room","room":"a"},"values":[20.5,-3.25,0],"timestamps":[1767225600000,1767225660500,1769904000000]}
            {"metric":{"__name__":"moved_room","room":"Küche, \"links\""},"values":[1],"timestamps":[1767225600000]}
            {"metric":{"__name__":"moved_total"},"values":[7,8],"timestamps":[1767225600000,1767225601000]}

            """);
        (await victoria.Client.PostAsync("/api/v1/import", lines)).EnsureSuccessStatusCode();
        (await victoria.Client.GetAsync("/internal/force_flush")).EnsureSuccessStatusCode(); // otherwise the samples become visible 1 s later

        await MigrateAsync(
            "vm-native",
            ("http://victoria:8428", victoria.Client.BaseAddress!.GetLeftPart(UriPartial.Authority)),
            ("http://127.0.0.1:9201", SharedServer.Address));
        const string export = "/api/v1/export?match[]={__name__=~\"moved_.*\"}";
        string[] expected = await LinesAsync(victoria.Client, export);
        Assert.That(expected, Has.Length.EqualTo(3));
        Assert.That(await LinesAsync(SharedServer.Server.Client, export), Is.EqualTo(expected));
    }

    [Test]
    public async Task Migrate_FromPrometheusSnapshot_CopiesEverySample()
    {
        ClientProgram.Require("vmctl", "prometheus");
        int port = PeerProcess.FreePort();
        await File.WriteAllTextAsync(_directory["prometheus.yml"], "");
        await using PeerProcess prometheus = await PeerProcess.StartAsync(
            ClientProgram.PathOf("prometheus"), port, "/-/ready",
            $"--config.file={_directory["prometheus.yml"]}", $"--storage.tsdb.path={_directory["prometheus"]}", $"--web.listen-address=127.0.0.1:{port}",
            "--web.enable-remote-write-receiver", "--web.enable-admin-api");
        long nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        V1Message message = new V1Message()
            .Series([(nowMs - 2000, 1), (nowMs - 1000, double.PositiveInfinity), (nowMs, 0.1)], ("__name__", "snapped"), ("host", "a"))
            .Series(nowMs, 5, ("__name__", "snapped"), ("host", "b"));
        using var body = new ByteArrayContent(Snappy.CompressToArray(message.Bytes));
        body.Headers.Add("Content-Encoding", "snappy");
        body.Headers.Add("Content-Type", "application/x-protobuf");
        (await prometheus.Client.PostAsync("/api/v1/write", body)).EnsureSuccessStatusCode();
        using HttpResponseMessage snapshot = await prometheus.Client.PostAsync("/api/v1/admin/tsdb/snapshot", null);
        using JsonDocument document = JsonDocument.Parse(await snapshot.Content.ReadAsStringAsync());
        string name = document.RootElement.GetProperty("data").GetProperty("name").GetString()!;

        await MigrateAsync(
            "prometheus",
            ("/snapshots/20260101T000000Z", Path.Combine(_directory["prometheus"], "snapshots", name)),
            ("http://127.0.0.1:9201", SharedServer.Address));
        JsonElement expected = await prometheus.QueryAsync("snapped[1m]", nowMs / 1000.0);
        Assert.That(expected.GetArrayLength(), Is.EqualTo(2));
        Assert.That((await SharedServer.Server.QueryAsync("snapped[1m]", nowMs / 1000.0)).GetRawText(), Is.EqualTo(expected.GetRawText()));
    }

    [Test]
    public async Task Migrate_FromInfluxDB_CopiesEveryField()
    {
        ClientProgram.Require("vmctl", "influxd");
        await using PeerProcess influx = await InfluxProcess.StartAsync(ClientProgram.PathOf("influxd"), _directory["influx"]);
        (await influx.Client.PostAsync("/query?q=CREATE DATABASE telegraf", null)).EnsureSuccessStatusCode();
        using var lines = new StringContent("""
            hall,host=a usage=90.5,busy=3i 1767225600000000000
            hall,host=a usage=80.25,busy=4i 1767225610000000000
            hall,host=b usage=70,open=true 1767225610000000000

            """);
        (await influx.Client.PostAsync("/write?db=telegraf", lines)).EnsureSuccessStatusCode();

        await MigrateAsync(
            "influx",
            ("http://influx:8086", influx.Client.BaseAddress!.GetLeftPart(UriPartial.Authority)),
            ("http://127.0.0.1:9201", SharedServer.Address));
        Assert.That(await LinesAsync(SharedServer.Server.Client, "/api/v1/export?match[]={__name__=~\"hall_.*\"}"), Is.EqualTo(new[]
        {
            """{"metric":{"__name__":"hall_busy","db":"telegraf","host":"a"},"values":[3,4],"timestamps":[1767225600000,1767225610000]}""",
            """{"metric":{"__name__":"hall_open","db":"telegraf","host":"b"},"values":[1],"timestamps":[1767225610000]}""",
            """{"metric":{"__name__":"hall_usage","db":"telegraf","host":"a"},"values":[90.5,80.25],"timestamps":[1767225600000,1767225610000]}""",
            """{"metric":{"__name__":"hall_usage","db":"telegraf","host":"b"},"values":[70],"timestamps":[1767225610000]}""",
        }));
    }

    // Runs a command from the manual. Without a terminal, vmctl cannot prompt for confirmation or draw a progress bar.
    private async Task MigrateAsync(string mode, params (string InManual, string Here)[] replacements)
    {
        IEnumerable<string> arguments = ManualCommand.Read(Page, $"vmctl {mode}", replacements);
        (int exitCode, string output) = await ClientProgram.RunAsync(
            _directory.Path, ClientProgram.PathOf("vmctl"), [.. arguments, "-s", "--disable-progress-bar"]);
        Assert.That((exitCode, output), Is.EqualTo((0, output)));
        Assert.That(output, Does.Contain("Import finished!"));
    }

    private static async Task<string[]> LinesAsync(HttpClient client, string path) =>
        [.. (await client.GetStringAsync(path)).Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)];
}
