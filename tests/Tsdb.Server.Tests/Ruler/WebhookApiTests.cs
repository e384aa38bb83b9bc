using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Tsdb.Server.Tests.Tenants;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Ruler;

public sealed class WebhookApiTests
{
    private const string TestPath = "/api/v1/webhooks/test";

    [TestCase("", "Up firing")]
    [TestCase("tenant=shop,", "Up shop firing")]
    public async Task Webhook_OfOneTenant_IsOutOfReachOfTheOther(string options, string expected)
    {
        using var receiver = new WebhookReceiver();
        await using (TenantHarness harness = await TenantHarness.StartAsync(("Rules:Api", "true"), ("Webhook:Url", options + receiver.Url)))
        {
            await harness.TenantAsync("shop", "rule_interval=1s");
            string[] tokens = [await harness.TokenAsync("a", "read,rules"), await harness.TokenAsync("b", "read,rules", "tenant=shop")];
            (string owner, string other) = options is "" ? (tokens[0], tokens[1]) : (tokens[1], tokens[0]);

            Assert.That((await harness.SendAsync(await harness.TokenAsync("c", "read,write"), $"POST {TestPath}")).Status, Is.EqualTo(403));
            foreach (string request in (string[])["GET /api/v1/webhooks", $"POST {TestPath}"])
            {
                Assert.That((await harness.SendAsync(other, request)).Text, Does.Contain("\"webhooks\":[]"));
                Assert.That((await harness.SendAsync(owner, request)).Text, Does.Contain("""[{"name":"webhook-1","format":"json","queued":0,"""));
            }

            await Task.WhenAll(tokens.Select(token => FireAsync(harness, token)));
            foreach (string request in (string[])["GET /api/v2/status", "GET /api/v2/alerts/groups"])
            {
                Assert.That((await harness.SendAsync(other, request)).Text, Does.Contain("none").And.Not.Contain("webhook-1"));
                Assert.That((await harness.SendAsync(owner, request)).Text, Does.Contain("webhook-1"));
            }
        }

        Assert.That(receiver.Alerts, Is.EqualTo(["TsdbTest firing", expected]));
    }

    [Test]
    public async Task Webhooks_WithMatchers_ListTheRulesThatTheyCover()
    {
        const string Group = """
            name: g
            rules:
            - {alert: Page, expr: a > 1, labels: {severity: critical}}
            - {alert: Chat, expr: 'a{team="shop"} > 1', labels: {severity: warning}}
            - {alert: Either, expr: a > 1, labels: {severity: '{{ $labels.level }}'}}
            - {alert: Plain, expr: a > 1}
            - {record: b, expr: a}
            """;
        using var receiver = new WebhookReceiver();
        using var directory = new TemporaryDirectory();
        string[] matchers = ["", "match=severity=critical,", "match=severity!=critical,", "match=severty=critical,", "match=team=shop,match=alertname=~C.*,"];
        await using RunningServer server = await RunningServer.StartInAsync(
            directory["data"], ["--rules-api", .. matchers.SelectMany(matcher => (string[])["--webhook-url", matcher + receiver.Url])]);
        Assert.That((await server.WriteAsync("/config/v1/rules/a", Group)).Status, Is.EqualTo(202));

        foreach (Response response in (Response[])[await server.GetAsync("/api/v1/webhooks"), await server.PostFormAsync(TestPath)])
        {
            Assert.That(response.Data.GetProperty("webhooks").EnumerateArray().Select(CoverageOf), Is.EqualTo([
                " | Chat Either Page Plain |  | ",
                "severity=\"critical\" | Page | Either Plain | severity",
                "severity!=\"critical\" | Chat Plain | Either | severity",
                "severty=\"critical\" |  | Chat Either Page Plain | severty",
                "team=\"shop\" alertname=~\"C.*\" | Chat |  | ",
            ]));
        }

        static string CoverageOf(JsonElement webhook) => string.Join(
            " | ", "matchers rules undecidedRules undecidedLabels".Split(' ').Select(list => string.Join(' ', webhook.GetProperty(list).EnumerateArray())));
    }

    [Test]
    [NonParallelizable] // the listener would trace the requests of other tests
    public async Task Test_ReceiverFails_GivesTheReasonButNeverTheUrl()
    {
        using var receiver = new WebhookReceiver { StatusFor = _ => 404 };
        using var log = new ListLoggerFactory();
        ConcurrentQueue<string> shown = [];
        using var spans = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "System.Net.Http",
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = span => shown.Enqueue($"{span.GetTagItem("url.full")}"),
        };
        ActivitySource.AddActivityListener(spans);
        await using RunningServer server = await RunningServer.StartLoggedAsync(log, ("Webhook:Url", receiver.Url));

        Assert.That((await server.PostFormAsync(TestPath)).Text, Does.Contain("\"error\":\"HTTP status 404 (NotFound)\""));

        foreach (string path in (string[])["webhooks", "alertmanagers", "status/config", "status/flags", "../v2/status", "../../metrics"])
        {
            shown.Enqueue(await server.Client.GetStringAsync($"/api/v1/{path}"));
        }

        Assert.That(shown, Has.Some.Match("prometheus_notifications_errors_total{.*alertmanager=\"webhook-1\".*} 1"));
        Assert.That(
            shown.Concat(log.Logger.Messages.Select(entry => entry.Message)),
            Has.None.Contains("hunter3").And.None.Contains(new Uri(receiver.Url).Authority));
    }

    private static async Task FireAsync(TenantHarness harness, string token)
    {
        using var group = new StringContent("{name: g, interval: 1s, rules: [{alert: Up, expr: vector(1)}]}");
        Response stored = await harness.SendAsync(token, "POST /config/v1/rules/a", group);
        Assert.That(stored.Status, Is.EqualTo(202), stored.Text);
        await Eventually.HoldsAsync(
            async () => (await harness.SendAsync(token, "GET /api/v1/alerts")).Text.Contains("firing", StringComparison.Ordinal),
            Eventually.MaxWait,
            () => "No alert fires.");
    }
}
