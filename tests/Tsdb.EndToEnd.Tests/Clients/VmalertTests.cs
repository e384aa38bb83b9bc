using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>vmalert evaluates rules against the server, writes the results to it, and restores its alert state from them after a restart.</summary>
public sealed class VmalertTests
{
    private readonly TemporaryDirectory _directory = new();
    private readonly int _port = PeerProcess.FreePort();

    [OneTimeTearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Restart_FiringAlert_IsRestored()
    {
        ClientProgram.Require("vmalert");
        // vmalert evaluates rules 30 s in the past to allow for late samples, so the samples must be older than that.
        ServerProcess server = SharedServer.Server;
        double now = Now();
        Assert.That(await server.WriteAsync($"""
            queue,host=a length=3 {(long)(now - 120)}000000000
            queue,host=b length=30 {(long)(now - 120)}000000000
            """), Is.EqualTo(204));
        await File.WriteAllTextAsync(_directory["rules.yml"], """
            groups:
            - name: queues
              interval: 1s
              rules:
              - record: queue:length:sum
                expr: sum(queue_length)
              - alert: QueueTooLong
                expr: queue_length > 10
                for: 3s
                annotations: { summary: "{{ $value }} wait at {{ $labels.host }}" }
            """);

        JsonElement fired;
        await using (PeerProcess vmalert = await StartAsync())
        {
            fired = await FiringAsync(vmalert);
            Assert.That(fired.GetProperty("annotations").GetProperty("summary").GetString(), Is.EqualTo("30 wait at b"));
            Assert.That(fired.GetProperty("restored").GetBoolean(), Is.False);
            await vmalert.TerminateAsync(); // flushes its remote write queue
        }

        Assert.That(await server.QueryNumberAsync("last_over_time(queue:length:sum[5m])", Now()), Is.EqualTo(33));
        const string firing = "last_over_time(ALERTS{alertname=\"QueueTooLong\",alertstate=\"firing\",host=\"b\"}[5m])";
        Assert.That(await server.QueryNumberAsync(firing, Now()), Is.EqualTo(1));

        await using PeerProcess restarted = await StartAsync();
        JsonElement restored = await FiringAsync(restarted);
        Assert.That(restored.GetProperty("restored").GetBoolean(), Is.True);
        Assert.That(restored.GetProperty("activeAt").GetString(), Is.EqualTo(fired.GetProperty("activeAt").GetString()), "activeAt must be restored.");
    }

    private static double Now() => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0;

    private Task<PeerProcess> StartAsync() => PeerProcess.StartAsync(
        ClientProgram.PathOf("vmalert"), _port, "/health",
        $"-rule={_directory["rules.yml"]}", $"-httpListenAddr=127.0.0.1:{_port}", $"-datasource.url={SharedServer.Address}",
        $"-remoteWrite.url={SharedServer.Address}", $"-remoteRead.url={SharedServer.Address}", "-notifier.blackhole");

    // Waits for the alert to fire.
    private static async Task<JsonElement> FiringAsync(PeerProcess vmalert)
    {
        JsonElement? alert = null;
        await Eventually.HoldsAsync(
            async () =>
            {
                using JsonDocument document = JsonDocument.Parse(await vmalert.Client.GetStringAsync("/api/v1/alerts"));
                JsonElement alerts = document.RootElement.GetProperty("data").GetProperty("alerts");
                alert = alerts.GetArrayLength() == 0 ? null : alerts[0].Clone();
                return alert?.GetProperty("state").GetString() == "firing";
            },
            Eventually.MaxWait,
            () => $"No alert fired: {alert}\n{vmalert.Output}");
        return alert!.Value;
    }
}
