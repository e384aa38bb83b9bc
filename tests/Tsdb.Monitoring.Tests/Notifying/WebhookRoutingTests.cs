using System.Text.Json.Nodes;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Notifying;
using Tsdb.Monitoring.Tests.Sending;
using Tsdb.Monitoring.Webhooks;
using Tsdb.Rules;
using Tsdb.Testing.Processes;

namespace Tsdb.Monitoring.Tests.Notifying;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class WebhookRoutingTests : IDisposable
{
    private readonly SenderHost _host = new();
    private readonly WebhookReceiver _receiver = new();

    public void Dispose()
    {
        _receiver.Dispose();
        _host.Dispose();
    }

    [TestCase("match=room=a,", "a")]
    [TestCase("match=room!=a,match=alertname=~W.*,", "b b,c")]
    [TestCase("match={room=\"b,c\", team=\"\"},format=json,", "b,c")]
    public async Task Match_Alerts_SendsOnlyThoseThatMeetAll(string options, string rooms)
    {
        await using (Notifier notifier = Start(options))
        {
            await notifier.SinkFor(null).SendAsync([Alert("a"), Alert("b"), Alert("b,c")], default);
        }

        Assert.That(_receiver.Alerts, Is.EqualTo(rooms.Split(' ').Select(room => $"Warm {room} firing")));
    }

    [Test]
    public async Task Interval_LaterAlerts_AreSentAfterItOrAtTheShutdown()
    {
        await using (Notifier notifier = Start("format=ntfy,"))
        {
            await notifier.SinkFor(null).SendAsync([Alert("a")], default);
            await _host.UntilAsync(() => notifier.WebhooksOf(null)[0].Queued == 0, stepSeconds: 0);
            await notifier.SinkFor(null).SendAsync([Alert("b")], default);
            await _host.UntilAsync(() => _receiver.Bodies.Count == 2, stepSeconds: 20);
            Assert.That(_host.Time.GetUtcNow() - _host.Time.Start, Is.AtLeast(TimeSpan.FromMinutes(5)));
            await notifier.SinkFor(null).SendAsync([Alert("c")], default);
        }

        Assert.That(_receiver.Bodies, Has.Count.EqualTo(3).And.One.Contains("room=c"));
    }

    [TestCase("https://wiki.example/a|b>?x&y", "https://wiki.example/a%7Cb%3E?x&amp;y")]
    [TestCase("javascript:alert(1)", null)]
    public async Task Slack_Runbook_IsALinkIfItIsAWebAddress(string runbook, string? expected)
    {
        await using (Notifier notifier = Start("format=slack,"))
        {
            Dictionary<string, string> annotations = new() { ["runbook_url"] = runbook };
            await notifier.SinkFor(null).SendAsync([Alert("a") with { Annotations = annotations }, Alert("b") with { Annotations = annotations }], default);
        }

        string[] texts = [.. JsonNode.Parse(_receiver.Bodies.Single())!["blocks"]!.AsArray().Select(block => $"{block!["text"]!["text"]}")];
        Assert.That(texts[0], Does.EndWith(expected is null ? "UTC" : $"UTC\nRunbook: {expected}"));
        Assert.That(texts.Skip(2), expected is null ? Is.Empty : Is.EqualTo([$"<{expected}|Runbook>"]));
    }

    private AlertNotification Alert(string room) => new(
        LabelSet.Of(("alertname", "Warm"), ("room", room)), new Dictionary<string, string>(), _host.Time.Start, _host.Time.Start.AddDays(1), IsResolved: false,
        "http://localhost");

    private Notifier Start(string options)
    {
        var webhook = new WebhookOptions("hook", WebhookConfig.Parse(options + _receiver.Url), [""], TimeSpan.Zero, TimeSpan.FromHours(4), () => "");
        var notifier = new Notifier(_host.Services, [], webhook with { GroupInterval = TimeSpan.FromMinutes(5), Timeout = TimeSpan.FromDays(7) });
        notifier.Apply(_host.Read("{}", AlertingConfig.Read), LabelSet.Empty);
        return notifier;
    }
}
