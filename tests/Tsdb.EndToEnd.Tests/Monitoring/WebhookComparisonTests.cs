using System.Text.Json.Nodes;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Monitoring;

/// <summary>The same alerts go to a webhook directly, and through a real Alertmanager that groups them by their name.</summary>
public sealed class WebhookComparisonTests
{
    private const string Rules = """
        name: freezer
        interval: 50ms
        rules:
        - {alert: Warm, expr: temp == 1, labels: {severity: warning}, annotations: {summary: 'Check {{ $labels.id }}', team: cold}}
        - {alert: Warm, expr: temp_of_room == 1, labels: {severity: critical}, annotations: {team: cold}}
        - {alert: "Door \"A\"", expr: door == 1}
        """;

    private static readonly string[] Sensors = ["temp,id=a", "temp,id=b", "temp,id=c", "temp_of_room,id=a", "door,id=a", "door,id=b"];

    [Test]
    public async Task RandomChanges_BothReceivers_GetTheSameMessages()
    {
        using var directory = new TemporaryDirectory();
        using var direct = new WebhookReceiver();
        using var relayed = new WebhookReceiver();
        await using AlertmanagerProcess alertmanager = await AlertmanagerProcess.TryStartAsync($$"""
            route: {receiver: webhook-1, group_by: [alertname], group_wait: 10ms, group_interval: 100ms}
            receivers: [{name: webhook-1, webhook_configs: [{url: "{{relayed.Url}}"}]}]
            """) ?? throw new IgnoreException(AlertmanagerProcess.Missing);
        await using ServerProcess server = await ServerProcess.StartAsync(
            directory["data"], "--rules-api", "--webhook-url", direct.Url, "--webhook-group-wait", "0s", "--alertmanager-url", $"{alertmanager.Url}");
        using var rules = new StringContent(Rules);
        (await server.Client.PostAsync("/config/v1/rules/team", rules)).EnsureSuccessStatusCode();
        var random = new Random(TestSize.Seed);
        HashSet<string> firing = [];
        for (int step = 1; step <= TestSize.Of(quick: 25, full: 1000, "TSDB_WEBHOOK_CHANGES"); step++)
        {
            string sensor = Sensors[random.Next(Sensors.Length)];
            await server.WriteAsync($"{sensor} value={(firing.Remove(sensor) || !firing.Add(sensor) ? 0 : 1)}");
            await Eventually.HoldsAsync(
                () => Task.FromResult(direct.Bodies.Count >= step && relayed.Bodies.Count >= step), Eventually.MaxWait, () => server.Output);

            Assert.That(Normalize(direct.Bodies[step - 1]), Is.EqualTo(Normalize(relayed.Bodies[step - 1])), $"TSDB_SEED={TestSize.Seed}, change {step}");
        }
    }

    // Each has its own fingerprints, address and order, and Alertmanager keeps the start of an alert that fires again at once.
    private static string Normalize(string body)
    {
        JsonNode message = JsonNode.Parse(body)!;
        IEnumerable<string> alerts = message["alerts"]!.AsArray().Select(alert => Members(alert!, "status", "labels", "annotations", "generatorURL"));
        string group = Members(message, "version", "receiver", "groupKey", "status", "groupLabels", "commonLabels", "commonAnnotations", "truncatedAlerts");
        return string.Join('\n', alerts.Order(StringComparer.Ordinal).Prepend(group));
    }

    private static string Members(JsonNode json, params string[] names) => string.Join(' ', names.Select(name => json[name]!.ToJsonString()));
}
