using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Ruler;

/// <summary>The lists of Alertmanager's API that Grafana and karma read.</summary>
public sealed class AlertmanagerApiTests : IDisposable
{
    private const string Group = """
        name: g
        interval: 1s
        rules:
        - {alert: Warm, expr: vector(1), labels: {room: a, severity: critical}}
        - {alert: Warm, expr: vector(1), labels: {room: b, severity: critical}}
        - {alert: Dusty, expr: vector(1)}
        """;

    private readonly TemporaryDirectory _directory = new();
    private readonly WebhookReceiver _receiver = new();
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartInAsync(
            _directory["data"], "--rules-api", "--webhook-url", $"match=severity=critical,{_receiver.Url}",
            "--webhook-url", $"group=alert,match=room=~b|o'clock,{_receiver.Url}");
        await _server.WriteAsync("/config/v1/rules/a", Group);
        await SilenceAsync("b", "2000");
        await SilenceAsync("later", "2998");
        await _server.Client.DeleteAsync($"/api/v2/silence/{await SilenceAsync("ended", "2000")}");
        await Eventually.HoldsAsync(
            async () => (await _server.GetAsync("/api/v2/alerts")).Json.GetArrayLength() == 3, Eventually.MaxWait, () => "The alerts do not fire.");
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    public void Dispose()
    {
        _receiver.Dispose();
        _directory.Dispose();
    }

    [TestCase("", "active pending expired")]
    [TestCase("expired=false", "active pending")]
    [TestCase("active=false&expired=true", "pending expired")]
    [TestCase("pending=false&filter=room=b", "active")]
    [TestCase("active=false&pending=false&expired=false", "")]
    public async Task Silences_StateFilter_OmitsThatState(string query, string expected) => Assert.That(
        string.Join(' ', (await _server.GetAsync($"/api/v2/silences?{query}")).Json.EnumerateArray().Select(StateOf)), Is.EqualTo(expected));

    [TestCase("", "none Dusty: active", "webhook-1 Warm: active suppressed", "webhook-2 Warm b critical: suppressed")]
    [TestCase("silenced=false", "none Dusty: active", "webhook-1 Warm: active")]
    [TestCase("active=false&receiver=.*-1", "webhook-1 Warm: suppressed")]
    [TestCase("filter=room=a&inhibited=false", "webhook-1 Warm: active")]
    public async Task Groups_AreThoseOfEachWebhook(string query, params string[] expected) => Assert.That(
        from one in (await _server.GetAsync($"/api/v2/alerts/groups?{query}")).Json.EnumerateArray()
        let labels = string.Join(' ', one.GetProperty("labels").EnumerateObject().Select(label => label.Value))
        let states = string.Join(' ', one.GetProperty("alerts").EnumerateArray().Select(StateOf).Order(StringComparer.Ordinal))
        select $"{one.GetProperty("receiver").GetProperty("name")} {labels}: {states}",
        Is.EquivalentTo(expected));

    [TestCase("silences?expired=maybe")]
    [TestCase("alerts/groups?receiver=(")]
    public async Task List_InvalidParameter_Returns400(string target) => Assert.That((await _server.GetAsync($"/api/v2/{target}")).Status, Is.EqualTo(400));

    // Grafana and karma dereference the members that Alertmanager's OpenAPI document requires.
    [Test]
    public async Task StatusAndGroups_HaveTheRequiredMembers()
    {
        JsonElement status = (await _server.GetAsync("/api/v2/status")).Json;

        Assert.That(NamesOf(status), Is.EqualTo("cluster versionInfo config uptime"));
        Assert.That(NamesOf(status.GetProperty("versionInfo")), Is.EqualTo("version revision branch buildUser buildDate goVersion"));
        Assert.That(status.GetProperty("cluster").GetRawText(), Is.EqualTo("""{"status":"disabled","peers":[]}"""));
        Assert.That(NamesOf((await _server.GetAsync("/api/v2/alerts/groups")).Json[0]), Is.EqualTo("labels routeLabels receiver alerts"));
        Assert.That(status.GetProperty("config").GetProperty("original").GetString(), Is.EqualTo("""
            route:
              receiver: none
              group_by: [alertname]
              routes:
              - {receiver: webhook-1, continue: true, matchers: ['severity="critical"']}
              - {receiver: webhook-2, continue: true, matchers: ['room=~"b|o''clock"'], group_by: ['...']}
            receivers:
            - name: none
            - name: webhook-1
            - name: webhook-2

            """));

        static string NamesOf(JsonElement value) => string.Join(' ', value.EnumerateObject().Select(member => member.Name));
    }

    private static string StateOf(JsonElement item) => $"{item.GetProperty("status").GetProperty("state")}";

    private async Task<string> SilenceAsync(string room, string startYear)
    {
        Response response = await _server.WriteAsync(
            "/api/v2/silences",
            $$"""{"matchers":[{"name":"room","value":"{{room}}"}],"startsAt":"{{startYear}}-01-01T00:00:00Z","endsAt":"2999-01-01T00:00:00Z"}""");
        return $"{response.Json.GetProperty("silenceID")}";
    }
}
