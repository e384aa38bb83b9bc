using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.Server.Hosting;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Upgrade;

/// <summary>Servers since 0.5.0, killed with two alerts from a chart: one firing, and one whose resolution the webhook had not accepted.</summary>
/// <remarks>Since 0.7.0, a silence has withheld a third one.</remarks>
public sealed class ReleasedAlertTests
{
    // As the alert dialog writes them.
    private const string Rules = """
        name: freezer
        interval: 250ms
        rules:
        - alert: Warm
          expr: >
            last_over_time(temp[7d]) > -10
            or (NaN * max without (alertname, alertstate) (ALERTS{alertname="Warm", alertstate="firing"}) unless last_over_time(temp[7d]) <= -10)
        - alert: Silent
          expr: >
            (present_over_time(temp[7d]) or max without (alertname, alertstate) (ALERTS{alertname="Silent", alertstate="firing"}))
            unless present_over_time(temp[45m])
        """;

    private static string Source => Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Server.Tests", "Upgrade", "Alerts");

    private static IEnumerable<string> Archives => Directory.GetFiles(Source).Select(path => Path.GetFileName(path));

    [TestCaseSource(nameof(Archives))]
    public async Task Start_AMinuteAfterTheKill_SendsBothResolutions(string archive)
    {
        using var directory = new TemporaryDirectory();
        using var receiver = new WebhookReceiver();
        await using (var tar = new GZipStream(File.OpenRead(Path.Combine(Source, archive)), CompressionMode.Decompress))
        {
            await TarFile.ExtractToDirectoryAsync(tar, directory.Path, overwriteFiles: false);
        }

        var killedAt = DateTimeOffset.Parse(await File.ReadAllTextAsync(directory["time"]), CultureInfo.InvariantCulture);
        TimeProvider clock = new ShiftedClock(killedAt.AddMinutes(1) - TimeProvider.System.GetUtcNow());
        await using RunningServer server = await RunningServer.StartAsync(
            services => services.AddSingleton(clock),
            ("DataDirectory", directory["data"]), ("Rules:Api", "true"), ("Webhook:Url", receiver.Url), ("Webhook:GroupWait", "0s"));
        await server.Services.GetRequiredService<DatabaseHost>().WhenReady;

        await HearAsync(receiver, "Warm before resolved");
        Assert.That(receiver.Alerts, Does.Not.Contain("Warm after resolved"));
        Assert.That((await server.WriteAsync("/write", "temp,id=muted value=-18\ntemp,id=after value=-18")).Status, Is.EqualTo(204));
        await HearAsync(receiver, "Warm after resolved");
        Assert.That(receiver.Alerts, Has.None.Contains("muted"));
    }

    /// <summary>Records the server in <c>TSDB_SERVER_DIR</c> as release <c>TSDB_RELEASE</c>.</summary>
    [Test]
    [Explicit]
    public async Task RecordAlerts()
    {
        string release = Environment.GetEnvironmentVariable("TSDB_RELEASE") ?? throw new InvalidOperationException("Set TSDB_RELEASE to the version.");
        using var directory = new TemporaryDirectory();
        using var receiver = new WebhookReceiver();
        await using (ServerProcess server = await ServerProcess.StartAsync(
            directory["data"], "--storage-wal-segment-bytes", "1MiB", "--rules-api", "--webhook-url", receiver.Url, "--webhook-group-wait", "0s"))
        {
            using var rules = new StringContent(Rules);
            (await server.Client.PostAsync("/config/v1/rules/charts", rules)).EnsureSuccessStatusCode();
            using var silence = new StringContent(
                """{"matchers":[{"name":"id","value":"muted","isRegex":false}],"endsAt":"2200-01-01T00:00:00Z"}""", null, "application/json");
            (await server.Client.PostAsync("/api/v2/silences", silence)).EnsureSuccessStatusCode();
            await server.WriteAsync("temp,id=before value=3\ntemp,id=after value=3\ntemp,id=muted value=3");
            await HearAsync(receiver, "Warm before firing");
            await HearAsync(receiver, "Warm after firing");

            receiver.StatusFor = _ => 503;
            await server.WriteAsync("temp,id=before value=-18");
            const string DurableEvaluations = "count_over_time((ALERTS{id='after'} unless on () ALERTS{id='before'})[1m:250ms])";
            await Eventually.HoldsAsync(
                async () => await server.QueryNumberAsync(DurableEvaluations, TimeProvider.System.GetUtcNow().ToUnixTimeSeconds()) > 8,
                Eventually.MaxWait,
                () => server.Output);
            await server.KillAsync();
        }

        await File.WriteAllTextAsync(directory["time"], $"{TimeProvider.System.GetUtcNow():O}");
        await using var archive = new GZipStream(File.Create(Path.Combine(Source, $"{release}.tar.gz")), CompressionLevel.SmallestSize);
        await TarFile.CreateFromDirectoryAsync(directory.Path, archive, includeBaseDirectory: false);
    }

    private static Task HearAsync(WebhookReceiver receiver, string alert) =>
        Eventually.HoldsAsync(() => Task.FromResult(receiver.Alerts.Contains(alert)), Eventually.MaxWait, () => string.Join('\n', receiver.Alerts));

    // Alerts are restored only for Rules:OutageTolerance.
    private sealed class ShiftedClock(TimeSpan shift) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + shift;
    }
}
