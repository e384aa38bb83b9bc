using System.Text.Json;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Notifying;
using Tsdb.Monitoring.Tests.Sending;
using Tsdb.Rules;
using Tsdb.Testing.Processes;

namespace Tsdb.Monitoring.Tests.Notifying;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class NotifierTests : IDisposable
{
    private readonly SenderHost _host = new();

    public void Dispose() => _host.Dispose();

    [Test]
    public async Task Send_RealAlertmanager_FiresAndResolves()
    {
        await using AlertmanagerProcess alertmanager = await AlertmanagerProcess.TryStartAsync() ?? throw new IgnoreException(AlertmanagerProcess.Missing);
        await using var notifier = new Notifier(_host.Services, [alertmanager.Url]);
        AlertNotification alert = Alert("Down", "<\"é\">\n") with { Labels = LabelSet.Of(("alertname", "Down"), ("site", "own")) };
        Apply(notifier, "alert_relabel_configs: [{action: labeldrop, regex: replica}]", ("site", "x"), ("region", "eu"), ("replica", "1"));

        await notifier.SinkFor(null).SendAsync([alert], default);
        await _host.UntilAsync(async () => (await alertmanager.AlertsAsync()).Length == 1, stepSeconds: 0);

        JsonElement stored = (await alertmanager.AlertsAsync())[0];
        Assert.That(stored.GetProperty("labels").GetRawText(), Is.EqualTo("""{"alertname":"Down","region":"eu","site":"own"}"""));
        Assert.That(stored.GetProperty("annotations").GetProperty("summary").GetString(), Is.EqualTo("<\"é\">\n"));
        Assert.That(stored.GetProperty("startsAt").GetDateTimeOffset(), Is.EqualTo(alert.StartsAt));
        Assert.That(stored.GetProperty("endsAt").GetDateTimeOffset(), Is.EqualTo(alert.EndsAt));
        Assert.That(stored.GetProperty("generatorURL").GetString(), Is.EqualTo(alert.GeneratorUrl));
        await notifier.SinkFor(null).SendAsync([alert with { EndsAt = alert.StartsAt.AddSeconds(1), IsResolved = true }], default);
        await _host.UntilAsync(async () => (await alertmanager.AlertsAsync()).Length == 0, stepSeconds: 0);
    }

    [Test]
    public async Task Send_OneAlertmanagerFails_OthersAreNotDelayedAndItGetsTheNewestState()
    {
        await using MockReceiver healthy = new(), failing = new() { Status = 503 };
        await using var notifier = new Notifier(_host.Services, []);
        Apply(notifier, $"alertmanagers: [{Entry(failing.Address, healthy.Address)}]");

        await notifier.SinkFor(null).SendAsync([Alert("A", "first")], default);
        await _host.UntilAsync(() => healthy.Accepted.Any() && failing.Requests.Count >= 2);
        await notifier.SinkFor(null).SendAsync([Alert("A", "second")], default);
        await _host.UntilAsync(() => failing.Requests.Any(request => Summaries([request]).Contains("second")));
        failing.Status = 200;
        await _host.UntilAsync(() => _host.Metric("prometheus_notifications_queue_length") == 0);

        Assert.That(Summaries(healthy.Accepted), Is.EqualTo(["first", "second"]));
        Assert.That(Summaries(failing.Accepted), Is.EqualTo(["second"]));
        Assert.That(_host.Metric("prometheus_notifications_errors"), Is.GreaterThanOrEqualTo(2));
        Assert.That(_host.Metric("prometheus_notifications_dropped"), Is.Zero);
    }

    [Test]
    public async Task Send_BeforeConfigurationAndDiscovery_IsDeliveredLater()
    {
        await using var receiver = new MockReceiver();
        await using var notifier = new Notifier(_host.Services, []);
        _host.Files.CreateDirectory(Path.GetFullPath("/sd"));

        await notifier.SinkFor(null).SendAsync([Alert("A", "before the configuration")], default);
        Apply(notifier, "alertmanagers: [{timeout: 1d, file_sd_configs: [{files: [sd/am.json], refresh_interval: 1s}]}]");
        await notifier.SinkFor(null).SendAsync([Alert("B", "before discovery")], default);
        _host.WriteFile(Path.GetFullPath("/sd/am.json"), JsonSerializer.SerializeToUtf8Bytes(new[] { new { targets = new[] { receiver.Address } } }));
        await _host.UntilAsync(() => Summaries(receiver.Accepted).Length == 2);

        Assert.That(Summaries(receiver.Accepted), Is.EqualTo(["before the configuration", "before discovery"]));
    }

    [Test]
    public async Task Apply_ChangedEntry_TakesOverUnsentAlerts()
    {
        await using MockReceiver former = new() { Status = 503 }, next = new();
        await using var notifier = new Notifier(_host.Services, []);
        Apply(notifier, $"alertmanagers: [{Entry(former.Address)}]");
        await notifier.SinkFor(null).SendAsync([Alert("A", "unsent")], default);

        Apply(notifier, $"alertmanagers: [{Entry(next.Address)}]");
        await _host.UntilAsync(() => next.Accepted.Any());

        Assert.That(Summaries(next.Accepted), Is.EqualTo(["unsent"]));
    }

    [Test]
    public async Task Dispose_QueuedAlertsOfTenants_AreSentWithHeaderAndLabel()
    {
        await using var receiver = new MockReceiver();
        var notifier = new Notifier(_host.Services, []);
        Apply(notifier, $$"""
            alertmanagers:
            - path_prefix: am/
              static_configs: [{targets: ["{{receiver.Address}}", "127.0.0.1:1"]}]
              relabel_configs: [{action: drop, source_labels: [__address__], regex: ".*:1"}]
              alert_relabel_configs: [{action: drop, source_labels: [alertname], regex: Quiet}]
            """);
        Assert.That(notifier.ActiveUrls, Is.EqualTo([$"http://{receiver.Address}/am/api/v2/alerts"]));
        Assert.That(notifier.DroppedUrls, Is.EqualTo(["http://127.0.0.1:1/am/api/v2/alerts"]));

        await notifier.SinkFor("shop").SendAsync([Alert("A", "") with { Labels = LabelSet.Of(("tenant", "forged")) }, Alert("Quiet", "")], default);
        await notifier.SinkFor(null).SendAsync([Alert("B", "")], default);
        await notifier.DisposeAsync();

        Assert.That(
            receiver.Accepted.SelectMany(request => AlertsOf(request).Select(alert => $"{request.Headers["X-Scope-OrgID"]} {alert.GetProperty("labels")}")),
            Is.EquivalentTo(["""shop {"tenant":"shop"}""", """ {"alertname":"B"}"""]));
    }

    [Test]
    public async Task Send_FullQueueOrRejectedAlerts_CountsAndLogsTheDrops()
    {
        await using var receiver = new MockReceiver { Status = 400 };
        await using var notifier = new Notifier(_host.Services, []);

        await notifier.SinkFor(null).SendAsync([.. Enumerable.Range(0, AlertQueue.Capacity + 3).Select(i => Alert($"A{i}", ""))], default);
        Apply(notifier, $"alertmanagers: [{Entry(receiver.Address)}]");
        await _host.UntilAsync(() => _host.Metric("prometheus_notifications_queue_length") == 0);

        Assert.That(_host.Metric("prometheus_notifications_dropped"), Is.EqualTo(AlertQueue.Capacity + 3));
        Assert.That(_host.Log, Does.Contain("Dropped 3 alerts").And.Contain("HTTP status 400"));
    }

    [Test]
    public async Task Send_OneTenantFloodsAndGetsNoResponse_OthersAreNeitherDelayedNorDropped()
    {
        var receiver = new MockReceiver { HangingTenant = "lab" };
        await using var notifier = new Notifier(_host.Services, []);
        await notifier.SinkFor("shop").SendAsync([Alert("A", "before")], default);
        await notifier.SinkFor("lab").SendAsync([.. Enumerable.Range(0, 2 * AlertQueue.Capacity).Select(i => Alert($"A{i}", ""))], default);
        Apply(notifier, $"alertmanagers: [{Entry(receiver.Address)}]");
        await _host.UntilAsync(() => receiver.Accepted.Any(), stepSeconds: 0);
        await notifier.SinkFor("shop").SendAsync([Alert("B", "after")], default);

        await _host.UntilAsync(() => Summaries(receiver.Accepted) is ["before", "after"], stepSeconds: 0);
        Assert.That(_host.Metric("prometheus_notifications_queue_length"), Is.EqualTo(AlertQueue.Capacity));
        await receiver.DisposeAsync(); // ends the request that the notifier would wait for
    }

    [Test]
    public void Queue_LargeAlerts_AreBoundedByTheirLength()
    {
        (var queue, string text) = (new AlertQueue(), new string('x', 500_000));

        Assert.That(queue.Add(Enumerable.Range(0, 100).Select(i => new QueuedAlert("lab", Alert($"A{i}", text)))), Is.EqualTo(67));
        Assert.That(queue.Peek("lab"), Has.Length.EqualTo(2));
    }

    [TestCase("alertmanagers: [null]")]
    [TestCase("alertmanagers: [{api_version: v3}]")]
    [TestCase("alertmanagers: [{sigv4: {region: eu}}]")]
    [TestCase("alertmanagers: [{relabel_configs: [null]}]")]
    [TestCase("alertmanagers: [{static_configs: [{targets: ['http://a:9093']}]}]")]
    [TestCase("alertmanager: []")]
    public void Read_InvalidSection_NamesThePosition(string yaml) =>
        Assert.That(() => _host.Read(yaml, AlertingConfig.Read), Throws.TypeOf<ConfigurationException>().With.Message.StartsWith("f.yml:1: alertmanager"));

    // The timeout is long because the fake clock runs fast.
    private static string Entry(params string[] addresses) => $"{{timeout: 1d, static_configs: [{{targets: ['{string.Join("', '", addresses)}']}}]}}";

    private static JsonElement.ArrayEnumerator AlertsOf(MockReceiver.Request request) => JsonElement.Parse(request.Body).EnumerateArray();

    private static string?[] Summaries(IEnumerable<MockReceiver.Request> requests) =>
        [.. requests.SelectMany(request => AlertsOf(request)).Select(alert => alert.GetProperty("annotations").GetProperty("summary").GetString())];

    private AlertNotification Alert(string name, string summary) => new(
        LabelSet.Of(("alertname", name)), new Dictionary<string, string> { ["summary"] = summary }, _host.Time.Start.AddMinutes(-1),
        _host.Time.Start.AddMinutes(10), IsResolved: false, "http://localhost/graph?g0.expr=up+%3D%3D+0&g0.tab=1");

    private void Apply(Notifier notifier, string yaml, params (string, string)[] externalLabels) =>
        notifier.Apply(_host.Read(yaml, AlertingConfig.Read), LabelSet.Of(externalLabels));
}
