using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Monitoring.Ledger;
using Tsdb.Monitoring.Notifying;
using Tsdb.Rules;
using Tsdb.Storage.State;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Monitoring.Tests.Ledger;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class AlertLedgerTests : IDisposable
{
    private const string Plain = "{alert: Warm, expr: m > 0, annotations: {summary: 'at {{ $value }}'}}";

    private const string Latched = """
        {alert: Warm, expr: 'm > 0 or (NaN * max without (alertname, alertstate) (ALERTS{alertname="Warm", alertstate="firing"}) unless m <= 0)'}
        """;

    private static readonly string Golden = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Monitoring.Tests", "Ledger", "announced-alert-1.json");

    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly WebhookReceiver _receiver = new();

    public void Dispose() => _receiver.Dispose();

    [Test]
    public async Task Outage_SensorOfALatchedAlertIsDead_KeepsFiringUntilAGoodSample([Values] bool hasWebhook)
    {
        string? url = hasWebhook ? _receiver.Url : null;
        InMemoryFileSystem files = await (await StartFiringAsync(Latched, url)).StopAsync(isCrash: true);
        _time.Advance(TimeSpan.FromDays(400));

        await using AlertingNode node = await AlertingNode.StartAsync(files, _time, url);
        await node.LoadAsync(("moved", Latched));
        for (int step = 0; step < 60; step++)
        {
            await node.StepAsync();
        }

        Assert.That(node.Alerts.Select(alert => alert.State), Is.EqualTo([AlertState.Firing]));
        Assert.That(_receiver.Alerts, Has.No.Member("Warm a resolved"));
        await UntilClosedAsync(node, value: 0);
        Assert.That(_receiver.Alerts.TakeLast(1), hasWebhook ? Is.EqualTo(["Warm a resolved"]) : Is.Empty);
    }

    [TestCase("", "\"end_reason\":\"its rule was changed or deleted\"")]
    [TestCase("format=ntfy,", "Ended: Warm, because its rule was changed or deleted\n- Was: at 3")]
    public async Task Rule_IsDeleted_EndsItsAlertWithAReason(string options, string expected)
    {
        await using AlertingNode node = await StartFiringAsync(Plain, options + _receiver.Url);

        await node.LoadAsync();
        await UntilClosedAsync(node, value: 3);

        Assert.That(_receiver.Bodies[^1], Does.Contain(expected));
    }

    [Test]
    public async Task Rule_GetsATypo_EndsItsAlertWithAReason()
    {
        await using AlertingNode node = await StartFiringAsync(Plain, _receiver.Url);

        await node.LoadAsync(("f", Plain.Replace("m > 0", "mm > 0", StringComparison.Ordinal)));
        await UntilClosedAsync(node, value: 3);

        Assert.That(_receiver.Bodies[^1], Does.Contain(EndReasons.NoRule));
    }

    [TestCase("a")]
    [TestCase("gone")]
    public async Task Outage_AllExpressionsOfANameHaveChanged_OneRuleContinuesTheAlert(string id)
    {
        InMemoryFileSystem files = await (await StartFiringAsync(Plain, _receiver.Url)).StopAsync(isCrash: false);
        _time.Advance(TimeSpan.FromDays(1));

        await using AlertingNode node = await AlertingNode.StartAsync(files, _time, _receiver.Url);
        await node.LoadAsync(("f", string.Join(',', ((string[])["x", id, "y"]).Select(one => $"{{alert: Warm, expr: 'm{{id=\"{one}\"}} > 1'}}"))));

        Assert.That(node.Alerts.Select(alert => alert.State), Is.EqualTo([AlertState.Firing]));
    }

    [Test]
    public async Task Outage_AnotherRuleHasTheName_OnlyItsOwnRuleContinuesTheAlert()
    {
        InMemoryFileSystem files = await (await StartFiringAsync(Plain, _receiver.Url)).StopAsync(isCrash: false);
        _time.Advance(TimeSpan.FromHours(2));

        await using AlertingNode node = await AlertingNode.StartAsync(files, _time, _receiver.Url);
        await node.LoadAsync(("e", "{alert: Warm, expr: other > 0}"), ("f", Plain));
        Assert.That(node.Alerts.Count(), Is.EqualTo(1));
        await UntilClosedAsync(node, value: 0);

        Assert.That(_receiver.Bodies[^1], Does.Contain("resolved").And.Not.Contain(EndReasons.Annotation));
    }

    [Test]
    public async Task Rule_FailsAfterAnOutage_KeepsItsAlertOpen()
    {
        InMemoryFileSystem files = await (await StartFiringAsync(Plain, _receiver.Url)).StopAsync(isCrash: false);
        _time.Advance(TimeSpan.FromHours(2));

        await using AlertingNode node = await AlertingNode.StartAsync(files, _time, _receiver.Url);
        await node.LoadAsync(("f", "{alert: Warm, expr: 'm + on () m'}"));
        for (int step = 0; step < 60; step++)
        {
            await node.StepAsync(new("a", 3), new("b", 3));
        }

        Assert.That(_receiver.Alerts, Has.All.EqualTo("Warm a firing"));
        Assert.That(node.State.List(StateKind.AnnouncedAlert), Has.Length.EqualTo(1));
    }

    [Test]
    public async Task Restart_LongAfterAnUndeliveredResolution_SendsIt()
    {
        AlertingNode first = await StartFiringAsync(Plain, _receiver.Url);
        _receiver.StatusFor = _ => 503;
        for (int step = 0; step < 120; step++)
        {
            await first.StepAsync(new KeyValuePair<string, int>("a", 0));
        }

        InMemoryFileSystem files = await first.StopAsync(isCrash: true);
        using var receiver = new WebhookReceiver();
        await using AlertingNode node = await AlertingNode.StartAsync(files, _time, receiver.Url);
        await node.LoadAsync(("f", Plain));
        await UntilClosedAsync(node, value: 0);

        Assert.That(receiver.Alerts, Is.EqualTo(["Warm a resolved"]));
        Assert.That(receiver.Bodies[^1], Does.Contain("at 3").And.Not.Contain(EndReasons.Annotation));
    }

    [Test]
    public async Task Restart_RecoveryIsDatedBeforeTheLastEvaluation_Resolves()
    {
        AlertingNode first = await StartFiringAsync(Plain, _receiver.Url);
        await first.StepAsync();
        first.Database.Write(LabelSet.OfMetric("m", ("id", "a")), _time.GetUtcNow(), 0);
        InMemoryFileSystem files = await first.StopAsync(isCrash: false);

        await using AlertingNode node = await AlertingNode.StartAsync(files, _time, _receiver.Url);
        await node.LoadAsync(("f", Plain));
        await UntilClosedAsync(node, value: 0);

        Assert.That(_receiver.Bodies[^1], Does.Contain("resolved").And.Not.Contain(EndReasons.Annotation));
    }

    [Test]
    public async Task Restart_StoredStateOfAFiringAlertIsMissing_DoesNotResolve()
    {
        AlertingNode first = await StartFiringAsync(Plain, _receiver.Url);
        await first.Database.DeleteAsync("ALERTS_FOR_STATE");
        InMemoryFileSystem files = await first.StopAsync(isCrash: false);

        await using AlertingNode node = await AlertingNode.StartAsync(files, _time, _receiver.Url);
        await node.LoadAsync(("f", Plain));
        for (int step = 0; step < 60; step++)
        {
            await node.StepAsync(new KeyValuePair<string, int>("a", 3));
        }

        Assert.That(_receiver.Alerts, Has.All.EqualTo("Warm a firing"));
        Assert.That(node.State.List(StateKind.AnnouncedAlert), Has.Length.EqualTo(1));
    }

    [Test]
    public async Task Record_Version1_IsAsInTheGoldenFile()
    {
        await using AlertingNode node = await StartFiringAsync(Plain, _receiver.Url);
        StateRecord record = node.State.List(StateKind.AnnouncedAlert).Single();
        byte[] golden = System.Text.Encoding.UTF8.GetBytes((await File.ReadAllTextAsync(Golden)).TrimEnd());

        Assert.That(System.Text.Encoding.UTF8.GetString(record.Value!), Is.EqualTo(System.Text.Encoding.UTF8.GetString(golden)));
        Assert.That(System.Convert.ToHexStringLower(record.Key), Is.EqualTo("dffc6ea14324fb122b664ca5dcb562eb"));
        LedgerEntry decoded = LedgerRecords.Decode(record with { Value = golden }, alert => new QueuedAlert("", alert));
        Assert.That(LedgerRecords.Encode(TenantId.Default, decoded).Value, Is.EqualTo(golden));
    }

    [Test]
    public async Task Record_OfALaterVersion_IsKept()
    {
        StateRecord later = new(StateKind.AnnouncedAlert, TenantId.Default, [1], [.. """{"version":3}"""u8]) { Shard = null };
        AlertingNode first = await StartFiringAsync(Plain, _receiver.Url);
        first.State.Write(later);
        InMemoryFileSystem files = await first.StopAsync(isCrash: false);

        await using AlertingNode node = await AlertingNode.StartAsync(files, _time, _receiver.Url);
        await UntilClosedAsync(node, value: 3, left: 1);

        Assert.That($"{JsonNode.Parse(node.State.List(StateKind.AnnouncedAlert).Single().Value)!["version"]}", Is.EqualTo("3"));
    }

    [Test]
    public async Task Silenced_RecoversDuringAnOutage_IsNeverMentioned()
    {
        AlertingNode first = await AlertingNode.StartAsync(new InMemoryFileSystem(), _time, _receiver.Url);
        first.Silences.Mute("id=a");
        await first.LoadAsync(("f", Plain));
        await first.StepAsync(new KeyValuePair<string, int>("a", 3));
        string record = System.Text.Encoding.UTF8.GetString(first.State.List(StateKind.AnnouncedAlert).Single().Value!);
        InMemoryFileSystem files = await first.StopAsync(isCrash: false);

        await using (AlertingNode node = await AlertingNode.StartAsync(files, _time, _receiver.Url))
        {
            node.Silences.Mute("id=a");
            await node.LoadAsync(("f", Plain));
            await UntilClosedAsync(node, value: 0);
        }

        Assert.That(record, Is.EqualTo((await File.ReadAllTextAsync(Golden.Replace("-1.json", "-2.json", StringComparison.Ordinal))).TrimEnd()));
        Assert.That(_receiver.Alerts, Is.Empty);
    }

    [Test]
    public async Task Announced_ThenSilencedAndRestarted_GetsItsEnd()
    {
        AlertingNode first = await StartFiringAsync(Plain, _receiver.Url);
        InMemoryFileSystem files = await first.StopAsync(isCrash: false);

        await using AlertingNode node = await AlertingNode.StartAsync(files, _time, _receiver.Url);
        node.Silences.Mute("id=a");
        await node.LoadAsync(("f", Plain));
        await node.StepAsync(new KeyValuePair<string, int>("a", 3));
        await UntilClosedAsync(node, value: 0);

        Assert.That(_receiver.Alerts, Is.EqualTo(["Warm a firing", "Warm a resolved"]));
    }

    private static Task UntilClosedAsync(AlertingNode node, int value, int left = 0) => Eventually.HoldsAsync(
        async () =>
        {
            await node.StepAsync(new KeyValuePair<string, int>("a", value));
            return node.State.List(StateKind.AnnouncedAlert).Length == left;
        },
        Eventually.MaxWait,
        () => "The alert is still open.");

    private async Task<AlertingNode> StartFiringAsync(string rule, string? url)
    {
        AlertingNode node = await AlertingNode.StartAsync(new InMemoryFileSystem(), _time, url);
        await node.LoadAsync(("f", rule));
        await node.StepAsync(new KeyValuePair<string, int>("a", 3));
        await Eventually.HoldsAsync(() => Task.FromResult(url is null || _receiver.Bodies.Count > 0), Eventually.MaxWait, () => "Nothing was sent.");
        return node;
    }
}
