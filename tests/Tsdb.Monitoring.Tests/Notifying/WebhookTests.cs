using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Notifying;
using Tsdb.Monitoring.Tests.Sending;
using Tsdb.Monitoring.Webhooks;
using Tsdb.Rules;
using Tsdb.Testing.Processes;
using static System.Text.Encoding;

namespace Tsdb.Monitoring.Tests.Notifying;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class WebhookTests : IDisposable
{
    private const string Markup = "é\", \"x\": \"\\ <!channel> @here <http://a.example|b> &lt; {{ . }}\r\nX-Email: a";

    private readonly SenderHost _host = new();
    private readonly WebhookReceiver _receiver = new();

    private DateTimeOffset Now => _host.Time.GetUtcNow();

    public void Dispose()
    {
        _receiver.Dispose();
        _host.Dispose();
    }

    [Test]
    public async Task Send_ResentByTheRule_ReportsChangesAndReminders()
    {
        await using Notifier notifier = Start();
        for (int minutes = 0; minutes < 6 * 60; minutes += 3)
        {
            await DeliverAsync(notifier, Alert("a"));
            _host.Time.Advance(TimeSpan.FromMinutes(3));
        }

        AlertNotification resolved = Resolved("a");
        await DeliverAsync(notifier, resolved);
        await DeliverAsync(notifier, resolved);
        await DeliverAsync(notifier, Alert("a") with { StartsAt = Now });
        _host.Time.Advance(TimeSpan.FromDays(1)); // it expires, which is no resolution
        await DeliverAsync(notifier, Alert("b"));

        Assert.That(_receiver.Alerts, Is.EqualTo(["Warm a firing", "Warm a firing", "Warm a resolved", "Warm a firing", "Warm b firing"]));
    }

    [TestCase("json", 2)]
    [TestCase("ntfy", 6)]
    [TestCase("slack", 7)]
    public async Task Send_ThousandAlertsWhileDownForAMinute_NamesAllInFewMessages(string format, int maxMessages)
    {
        await using Notifier notifier = Start($"format={format},");
        string[] rooms = [.. Enumerable.Range(0, 1000).Select(i => $"no-{i:0000}")];
        _receiver.StatusFor = _ => 503;

        await notifier.SinkFor(null).SendAsync([.. rooms.Select(Alert)], default);
        await _host.UntilAsync(() => _receiver.Failures > 0, stepSeconds: 5);
        await notifier.SinkFor(null).SendAsync([Resolved(rooms[0]), .. rooms[1..].Select(Alert)], default);
        await _host.UntilAsync(() => _receiver.Failures > 2 && Now > _host.Time.Start.AddMinutes(1), stepSeconds: 5);
        _receiver.StatusFor = _ => 200;
        await DeliverAsync(notifier);

        string[] texts = [.. format == "json" ? _receiver.Alerts : _receiver.Bodies.Select(body => format == "ntfy" ? body : SlackText(body))];
        Assert.That(Regex.Matches(string.Concat(texts), @"no-\d+").Select(match => match.Value), Is.EqualTo([.. rooms, rooms[0]]));
        Assert.That(texts[^1], Does.Contain("resolved").IgnoreCase);
        Assert.That(texts.Select(UTF8.GetByteCount), Has.All.AtMost(format == "slack" ? 3000 : 4095));
        Assert.That(_receiver.Bodies, Has.Count.AtMost(maxMessages));
        Assert.That(_host.Metric("prometheus_notifications_dropped"), Is.Zero);
        await TestContext.Out.WriteLineAsync($"{_receiver.Bodies.Count} messages");
    }

    [TestCase(429, "Retry-After: 45", 45)]
    [TestCase(429, null, 60)]
    [TestCase(302, "Location: /login", 5)]
    public async Task Send_NotAccepted_IsRetriedAfterThePause(int status, string? header, int seconds)
    {
        await using Notifier notifier = Start();
        List<DateTimeOffset> times = [];
        _receiver.Header = header;
        _receiver.StatusFor = _ =>
        {
            times.Add(Now);
            return times.Count == 1 ? status : 200;
        };

        await DeliverAsync(notifier, Alert("a"));

        Assert.That((times[1] - times[0]).TotalSeconds, Is.AtLeast(seconds));
        Assert.That(_receiver.Alerts, Is.EqualTo(["Warm a firing"]));
    }

    [Test]
    public void Failure_LongRetryAfter_PausesForAMinute()
    {
        using var response = new HttpResponseMessage(HttpStatusCode.TooManyRequests) { Headers = { RetryAfter = new(TimeSpan.FromSeconds(1900)) } };

        Assert.That(WebhookFailure.Of(response, Now).RetryAfter, Is.EqualTo(TimeSpan.FromMinutes(1)));
    }

    [Test]
    public async Task Template_ListsMoreThanFits_StillHasTheWholeGroup([Values("ntfy", "slack")] string format)
    {
        await using Notifier notifier = Start($"format={format},", "{{ len .Alerts.Firing }} firing{{ range .Alerts }} {{ .Labels }}{{ end }}");
        await DeliverAsync(notifier, [.. Enumerable.Range(0, 80).Select(i => Alert($"{i}{new string('x', 80)}"))]);

        Assert.That(_receiver.Bodies.Single(), Does.Contain("80 firing"));
    }

    [Test]
    public async Task Template_OneOfTwoResolves_HasTheWholeGroup([Values("ntfy", "slack")] string format)
    {
        await using Notifier notifier = Start($"format={format},", "{{ .Status }} {{ len .Alerts.Firing }} of {{ len .Alerts }}");
        await DeliverAsync(notifier, Alert("a"), Alert("b"));
        await DeliverAsync(notifier, Resolved("a"));

        Assert.That(_receiver.Bodies[^1], Does.Contain("firing 1 of 2"));
    }

    [Test]
    public async Task Send_OneAlertIsRejected_DropsOnlyThat()
    {
        await using Notifier notifier = Start();
        _receiver.StatusFor = body => body.Contains("cellar", StringComparison.Ordinal) ? 400 : 200;

        await DeliverAsync(notifier, Alert("a"), Alert("cellar"), Alert("b"), Alert("c"));

        Assert.That(_receiver.Alerts, Is.EqualTo(["Warm a firing", "Warm b firing", "Warm c firing"]));
        Assert.That(_host.Log, Does.Contain("Dropped 1 alerts for hook: HTTP status 400").And.Not.Contain("hunter"));
    }

    [Test]
    public async Task Json_AlertsOfTwoRules_HasAGroupForEachThatResolvesWithItsLastAlert()
    {
        await using Notifier notifier = Start();
        await DeliverAsync(notifier, Alert("a"), Alert("a") with { Labels = LabelSet.Of(("alertname", "Wet")) }, Alert("b"));
        await DeliverAsync(notifier, Resolved("a"));
        await DeliverAsync(notifier, Resolved("b"));

        Assert.That(
            _receiver.Bodies.Select(body => JsonNode.Parse(body)!).Select(body => $"{body["groupKey"]} {body["status"]} {body["alerts"]!.AsArray().Count}"),
            Is.EqualTo([
                """{}:{alertname="Warm"} firing 2""", """{}:{alertname="Wet"} firing 1""", """{}:{alertname="Warm"} firing 2""",
                """{}:{alertname="Warm"} resolved 1"""]));
    }

    [Test]
    public async Task Json_OneOfManyResolves_KeepsTheGroupOpenWithoutListingIt()
    {
        await using Notifier notifier = Start();
        await DeliverAsync(notifier, [.. Enumerable.Range(0, 200).Select(i => Alert($"{i}"))]);
        await DeliverAsync(notifier, Resolved("7"));

        JsonNode body = JsonNode.Parse(_receiver.Bodies[^1])!;
        Assert.That($"{body["status"]} {body["alerts"]!.AsArray().Count} {body["truncatedAlerts"]}", Is.EqualTo("firing 1 199"));
    }

    [Test]
    public async Task Send_PerAlert_SendsAllAfterOnePause()
    {
        await using Notifier notifier = Start("group=alert,", """["{{ .Status }} {{ .GroupLabels.room }}"]""");
        await notifier.SinkFor(null).SendAsync([Alert("a"), Alert("b"), Alert("c"), Resolved("b")], default);

        await _host.UntilAsync(() => _receiver.Bodies.Count > 0, stepSeconds: 5);
        await _host.UntilAsync(() => _receiver.Bodies.Count == 4, stepSeconds: 0);

        Assert.That(string.Concat(_receiver.Bodies), Is.EqualTo("""["firing a"]["firing b"]["firing c"]["resolved b"]"""));
    }

    [Test]
    public async Task Send_ReceiverAnswersOncePerConnection_GetsEachMessageOnANewOne()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using Notifier notifier = Start("group=alert,", url: $"http://{listener.LocalEndpoint}/");
        await notifier.SinkFor(null).SendAsync([Alert("a"), Alert("b")], default);
        await _host.UntilAsync(listener.Pending, stepSeconds: 5);

        using Socket first = await AnswerAsync(), second = await AnswerAsync();

        await _host.UntilAsync(() => notifier.WebhooksOf(null)[0].Queued == 0, stepSeconds: 0);
        Assert.That(notifier.WebhooksOf(null)[0].Errors, Is.Zero);

        async Task<Socket> AnswerAsync()
        {
            Socket socket = await listener.AcceptSocketAsync().WaitAsync(Eventually.MaxWait);
            await socket.ReceiveAsync(new byte[4096]);
            await socket.SendAsync("HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
            return socket;
        }
    }

    [Test]
    public async Task Send_TextIsTooLongForTheReceiver_IsShortenedUnderItsFingerprint([Values] bool isLabel)
    {
        await using Notifier notifier = Start(template: """["{{ range .Alerts }}{{ .Fingerprint }} {{ .Annotations.summary }} {{ .Labels.room }}{{ end }}"]""");
        _receiver.StatusFor = body => body.Length > 2000 ? 400 : 200;
        string text = new('x', 30_000);
        AlertNotification alert = isLabel ? Alert(text) : Alert("a") with { Annotations = new Dictionary<string, string> { ["summary"] = text } };

        await DeliverAsync(notifier, alert);

        Assert.That($"{JsonNode.Parse(_receiver.Bodies.Single())![0]}", Does.StartWith(WebhookMessage.FingerprintOf(alert)).And.Contain($"{text[..1700]}…"));
        Assert.That(_host.Metric("prometheus_notifications_dropped"), Is.Zero);
    }

    [TestCase("{{ .GroupLabels.alertname }} {{ .GroupKey }}", """Warm {}:{alertname="Warm"}""")]
    [TestCase("{{ with index .Alerts 0 }}{{ (.StartsAt.Add 28800e9).Sub .StartsAt }}{{ end }}", "8h0m0s")]
    [TestCase("{{ .Alerts.Firing | len }} {{ range .Alerts.Resolved }}{{ .Labels.room }}{{ end }}", "1 b")]
    [TestCase("{{ range (index .Alerts 0).Labels.SortedPairs }}{{ .Name }}={{ .Value }};{{ end }}", "alertname=Warm;room=a;")]
    [TestCase("{{ .GroupLabels.SortedPairs.Values | join \" \" }} {{ join \",\" (index .Alerts 0).Labels.Names }}", "Warm alertname,room")]
    [TestCase("{{ ((index .Alerts 0).Labels.Remove .GroupLabels.Names).Values | join \" \" }}", "a")]
    [TestCase("{{ with index .Alerts 0 }}{{ .EndsAt }} {{ .EndsAt.IsZero }} {{ if .EndsAt }}ended{{ end }}{{ end }}", "0001-01-01 00:00:00 +0000 UTC true ")]
    [TestCase("{{ (index .Alerts 0).EndsAt | date \"2006\" }} {{ trimSpace \" a \" }} {{ stringSlice \"b\" | len }}", "0001 a 1")]
    [TestCase("{{ toTime 1783000000 | tz \"Europe/Berlin\" }}", "2026-07-02 15:46:40 +0200 CEST")]
    [TestCase("{{ (toTime 1783000000 | tz \"Europe/Berlin\").AddDate 0 6 0 }}", "2027-01-02 15:46:40 +0100 CET")]
    [TestCase("{{ toTime 1783000000 | tz \"America/St_Johns\" | date \"3:04pm Z07:00\" }}", "11:16am -02:30")]
    [TestCase("{{ if (index .Alerts 0).EndsAt | tz \"Asia/Tokyo\" }}ended{{ end }}", "")]
    public async Task Template_OfAlertmanager_HasItsFields(string text, string expected)
    {
        await using Notifier notifier = Start(template: $"[\"{text}\"]");
        await DeliverAsync(notifier, Alert("a"), Resolved("b"));

        Assert.That($"{JsonNode.Parse(_receiver.Bodies.Single())![0]}", Is.EqualTo(expected));
        Assert.That(_host.Log, Is.Empty);
    }

    [Test]
    public async Task Template_UnknownField_IsLoggedAtTheStart()
    {
        await using Notifier notifier = Start(template: """["{{ .Title }}"]""");

        Assert.That(_host.Log, Does.Contain("The template of hook prints <no value>"));
    }

    [Test]
    public async Task Send_ReplacedWhileQueued_SendsNothingUntilTheRuleResends()
    {
        await using Notifier notifier = Start();
        await notifier.SinkFor(null, isResponsible: () => false).SendAsync([Alert("a"), Resolved("b")], default);
        await DeliverAsync(notifier);
        await DeliverAsync(notifier, Alert("a"));

        Assert.That(_receiver.Alerts, Is.EqualTo(["Warm a firing"]));
    }

    [Test]
    public async Task Dispose_FullQueue_SendsAllButTheOldest()
    {
        await using (Notifier notifier = Start())
        {
            await notifier.SinkFor(null).SendAsync([.. Enumerable.Range(0, AlertQueue.Capacity + 1).Select(i => Alert($"{i}"))], default);
        }

        Assert.That(_receiver.Alerts, Has.Count.EqualTo(AlertQueue.Capacity).And.No.Member("Warm 0 firing"));
        Assert.That(_host.Metric("prometheus_notifications_dropped"), Is.EqualTo(1));
    }

    [Test]
    public async Task Json_AnyLabel_HasTheMembersOfAlertmanager()
    {
        await using Notifier notifier = Start();
        await DeliverAsync(notifier, Alert(Markup), Resolved("b"));

        JsonObject body = JsonNode.Parse(_receiver.Bodies.Single())!.AsObject();
        JsonObject first = body["alerts"]![0]!.AsObject();
        Assert.That(
            string.Join(' ', body.Concat(first).Select(member => member.Key)),
            Is.EqualTo("version groupKey truncatedAlerts status receiver groupLabels commonLabels commonAnnotations externalURL alerts "
                + "status labels annotations startsAt endsAt generatorURL fingerprint"));
        Assert.That($"{body["status"]} {body["commonLabels"]!.ToJsonString()}", Is.EqualTo("""firing {"alertname":"Warm"}"""));
        Assert.That($"{first["endsAt"]}", Is.EqualTo("0001-01-01T00:00:00Z"));
        Assert.That(_receiver.Alerts, Is.EqualTo([$"Warm {Markup} firing", "Warm b resolved"]));
        Assert.That(_receiver.Accepted[0].Headers["Authorization"], Is.EqualTo($"Basic {System.Convert.ToBase64String("hunter1:hunter2"u8)}"));
    }

    [TestCase(Markup)]
    [TestCase("=?UTF-8?Q?a?=")]
    public async Task Ntfy_MarkupAndALongValue_StayTextWithinTheLimit(string name)
    {
        await using Notifier notifier = Start("format=ntfy,");
        await DeliverAsync(notifier, Alert("") with { Labels = LabelSet.Of(("alertname", name), ("room", string.Concat(Enumerable.Repeat("🧊", 2000)))) });

        string title = $"Firing: {name.ReplaceLineEndings("  ")}";
        Assert.That(_receiver.Accepted[0].Headers["X-Title"], Is.EqualTo($"=?UTF-8?B?{System.Convert.ToBase64String(UTF8.GetBytes(title))}?="));
        Assert.That(_receiver.Bodies.Single(), Does.StartWith($"{title}\n- Too warm (room=🧊").And.EndWith("🧊…"));
        Assert.That(_receiver.Accepted[0].Body, Has.Length.LessThan(4096));
    }

    [TestCase(null)]
    [TestCase("{{ (index .Alerts 0).Labels.alertname }}")]
    public async Task Slack_Markup_IsEscapedPlainText(string? template)
    {
        await using Notifier notifier = Start("format=slack,", template);
        await DeliverAsync(notifier, Alert("") with { Labels = LabelSet.Of(("alertname", Markup)) });

        JsonNode body = JsonNode.Parse(_receiver.Bodies.Single())!;
        string[] texts = [$"{body["text"]}", SlackText(_receiver.Bodies[0])];
        Assert.That(texts, Has.All.Contains("&lt;!channel&gt; @here &lt;http://a.example|b&gt; &amp;lt; {{ . }}  X-Email"));
        Assert.That($"{body["blocks"]![0]!["text"]!["type"]} {body["mrkdwn"]}", Is.EqualTo("plain_text false"));
        Assert.That($"{body["blocks"]![1]!["text"]!["text"]}", Is.EqualTo("<http://localhost/graph?a&amp;b|Open>"));
    }

    [Test]
    public async Task Template_Markup_StaysInItsString()
    {
        await using Notifier notifier = Start(
            template: """{"n": {{ len .Alerts }}, "text": "{{ range .Alerts }}{{ $.Status | toUpper }} {{ .StartsAt.Unix }}\n{{ .Labels.room }}{{ end }}"}""");
        await DeliverAsync(notifier, Alert(Markup));

        Assert.That(
            JsonNode.Parse(_receiver.Bodies.Single())!.AsObject().Select(member => $"{member.Value}"),
            Is.EqualTo(["1", $"FIRING {_host.Time.Start.ToUnixTimeSeconds()}\n{Markup}"]));
    }

    [Test]
    public async Task Template_FailsForAnAlert_SendsTheDefaultForm()
    {
        await using Notifier notifier = Start(template: """["{{ with .CommonLabels.room }}{{ humanize . }}{{ end }}"]""");
        await DeliverAsync(notifier, Alert("a"));

        Assert.That(_receiver.Alerts, Is.EqualTo(["Warm a firing"]));
        Assert.That(_host.Log, Does.Contain("The template of hook failed"));
    }

    [TestCase("{{ if }}", "template: ")]
    [TestCase("", "empty")]
    [TestCase("[{{ .Status }}]", "not JSON")]
    [TestCase("[{{ range .Alerts }}1{{ end }}{{ query \"up\" }}]", "cannot run queries")]
    public void Template_Invalid_FailsAtTheStart(string template, string reason) =>
        Assert.That(() => Start(template: template), Throws.TypeOf<ConfigurationException>().With.Message.Contains(reason));

    [TestCase("https://ntfy.sh/a", ExpectedResult = "ntfy")]
    [TestCase("https://hooks.slack.com/services/a", ExpectedResult = "slack")]
    [TestCase("https://a.example/?tags=a,b", ExpectedResult = "json")]
    [TestCase("tenant=shop,format=json,https://ntfy.sh/", ExpectedResult = "json")]
    public string Parse_Url_ChoosesTheFormat(string text) => WebhookConfig.Parse(text).Format;

    [TestCase("a.example/hunter")]
    [TestCase("format=hunter,https://a.example/")]
    [TestCase("group=hunter,https://a.example/")]
    [TestCase("hunter=a,https://a.example/")]
    [TestCase("tenant=a,tenant=b,https://a.example/hunter")]
    [TestCase("https://a.example/hunter,tenant=shop")]
    [TestCase("format=ntfy,https://hunter.example")]
    [TestCase("match=a==hunter,https://a.example/")]
    [TestCase("match=hunter,https://a.example/")]
    [TestCase("match=a=~(hunter,https://a.example/")]
    [TestCase("match={a=hunter,https://a.example/")]
    public void Parse_Invalid_QuotesNothing(string text) =>
        Assert.That(() => WebhookConfig.Parse(text), Throws.TypeOf<FormatException>().With.Message.Not.Contains("hunter"));

    private static string SlackText(string body) => $"{JsonNode.Parse(body)!["blocks"]![0]!["text"]!["text"]}";

    private AlertNotification Alert(string room) => new(
        LabelSet.Of(("alertname", "Warm"), ("room", room)), new Dictionary<string, string> { ["summary"] = "Too warm" }, _host.Time.Start,
        Now.AddDays(0.5), IsResolved: false, "http://localhost/graph?a&b");

    private AlertNotification Resolved(string room) => Alert(room) with { EndsAt = Now, IsResolved = true };

    private async Task DeliverAsync(Notifier notifier, params AlertNotification[] alerts)
    {
        await notifier.SinkFor(null).SendAsync(alerts, default);
        await _host.UntilAsync(() => notifier.WebhooksOf(null)[0].Queued == 0, stepSeconds: 5);
    }

    private Notifier Start(string options = "", string? template = null, string? url = null)
    {
        if (template is not null)
        {
            _host.WriteFile(Path.GetFullPath("/message"), UTF8.GetBytes(template));
            options += "template=/message,";
        }

        var webhook = new WebhookOptions(
            "hook", WebhookConfig.Parse(options + (url ?? _receiver.Url)), [""], TimeSpan.FromSeconds(5), TimeSpan.FromHours(4), () => "http://localhost");
        var notifier = new Notifier(_host.Services, [], webhook with { Timeout = TimeSpan.FromDays(7) }); // the fake clock runs fast
        notifier.Apply(_host.Read("{}", AlertingConfig.Read), LabelSet.Empty);
        return notifier;
    }
}
