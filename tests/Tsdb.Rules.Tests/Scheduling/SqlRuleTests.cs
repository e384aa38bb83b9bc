using Tsdb.Model.Labels;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Tests.Scheduling;

public sealed class SqlRuleTests
{
    private const string Recent = "time > now() - INTERVAL '3 minutes'";
    private const string Fault = $"SELECT id, last(load, time) AS value FROM press WHERE {Recent} GROUP BY id HAVING last(state, time) = 'fault'";

    [Test]
    public async Task Alert_OnAState_WaitsFiresAndResolves()
    {
        await using RuleHarness rules = await StartAsync($$$"""alert: Fault, for: 1m, annotations: {text: "{{ $labels.id }} {{ $value }}"}""", Fault);
        await ReportAsync(rules, "press,id=a state=\"fault\",load=7", "press,id=b state=\"ok\",load=1");
        Assert.That(rules.Alerts.Single().State, Is.EqualTo(AlertState.Pending));

        await ReportAsync(rules, "press,id=a state=\"fault\",load=8");
        AlertNotification fired = (await rules.SentAsync(atLeast: 1)).Single();
        await ReportAsync(rules, "press,id=a state=\"ok\",load=1");

        Assert.That((fired.Labels, fired.Annotations["text"]), Is.EqualTo((LabelSet.Of(("alertname", "Fault"), ("id", "a")), "a 8")));
        Assert.That(fired.GeneratorUrl, Does.StartWith("/?query=SELECT").And.EndsWith("&sql=1&db=tsdb"));
        Assert.That((await rules.SentAsync(atLeast: 1)).Single().IsResolved);
    }

    [Test]
    public async Task Alert_ThroughAFailingQueryAndADowntime_IsOneIncident()
    {
        await using RuleHarness rules = await StartAsync("alert: Fault", $"{Fault} AND 1 / last(divisor, time) = 1");
        await ReportAsync(rules, "press,id=a state=\"fault\",load=7,divisor=1i");
        for (int minute = 0; minute < 6; minute++)
        {
            await ReportAsync(rules, "press,id=a state=\"fault\",load=7,divisor=0i");
        }

        Assert.That(rules.Status.Rules[0].Status.Error, Does.Contain("division by zero"));
        List<AlertNotification> sent = [.. await rules.SentAsync()];
        Assert.That(sent[^1].EndsAt, Is.GreaterThan(rules.Now), "an Alertmanager would have ended it");

        await ReportAsync(rules, "press,id=a state=\"fault\",load=7,divisor=1i");
        await rules.RestartAsync(minutes: 10);
        await ReportAsync(rules); // the range has no row yet
        await ReportAsync(rules, "press,id=a state=\"fault\",load=7,divisor=1i");
        sent.AddRange(await rules.SentAsync());
        Assert.That(sent, Has.None.Property(nameof(AlertNotification.IsResolved)).True);

        for (int minute = 0; minute < 3; minute++)
        {
            await ReportAsync(rules, "press,id=a state=\"ok\",load=7,divisor=1i");
        }

        sent.AddRange(await rules.SentAsync(atLeast: 1));
        Assert.That(sent[^1].IsResolved);
        Assert.That(sent.Select(alert => alert.StartsAt.ToUnixTimeSeconds()).Distinct().Count(), Is.EqualTo(1));
    }

    [Test]
    public async Task Recording_AfterADowntime_FillsItsGapWithoutLaterRows()
    {
        await using RuleHarness rules = await StartAsync("record: rows", $"SELECT count(*) FROM press WHERE {Recent}");
        await ReportAsync(rules, "press load=1");
        await rules.StopAsync();
        for (int minute = 1; minute <= 5; minute++)
        {
            rules.WriteLine("press load=1", minutesAhead: minute);
        }

        await rules.RestartAsync(minutes: 4);
        await ReportAsync(rules);
        await rules.TickUntilAsync(() => rules.Query("count_over_time(rows[1h])") == "{} 6");

        Assert.That(rules.Query("rows[1h]"), Does.EndWith(" 1 2 3 3 3 3"));
    }

    [TestCase("SELECT id, load FROM press WHERE state = 'fault'", 1, null)]
    [TestCase("SELECT id FROM press", 2, null)]
    [TestCase("SELECT max(load) FROM press WHERE load > 5", 0, null)]
    [TestCase("SELECT id, load > 5 AS hot FROM press", 0, "move that condition")]
    public async Task Row_WithoutAValue_IsAnAlertIfItNamesSomething(string query, int alerts, string? error)
    {
        await using RuleHarness rules = await StartAsync("alert: A", query);
        await ReportAsync(rules, "press,id=a state=\"fault\"", "press,id=b load=2");

        Assert.That(rules.Alerts, Has.Length.EqualTo(alerts));
        Assert.That(rules.Status.Rules[0].Status.Error, error is null ? Is.Null : Does.Contain(error));
    }

    [Test]
    public async Task Recording_WhileSendersMayStillDeliver_IsNotPaused()
    {
        await using RuleHarness rules = await StartAsync("record: rows", $"SELECT count(*) FROM press WHERE {Recent}");
        await ReportAsync(rules, "press load=1");
        rules.CatchUpDelay = TimeSpan.FromMinutes(2);
        await rules.RestartAsync(minutes: 10);

        await ReportAsync(rules, "press load=1");

        Assert.That(rules.Query("rows + 0"), Is.EqualTo("{} 1"));
    }

    [TestCase("SELECT id, load, time FROM press", "{id=\"a\"} 1; {id=\"b\"} 2")]
    [TestCase("SELECT max(load) AS value, min(load), nullif(min(id), 'a') AS absent FROM press", "{} 2")]
    [TestCase("SELECT id, load > 1 AS value FROM press", "{id=\"a\"} 0; {id=\"b\"} 1")]
    [TestCase("SELECT now() + INTERVAL '90 seconds' - max(time) FROM press", "{} 90")]
    [TestCase("SELECT avg(load) FROM press WHERE id = 'c'", "")]
    [TestCase("SELECT load, max(id) AS id, sum(load) FROM press GROUP BY load", "{id=\"a\",load=\"1\"} 1; {id=\"b\",load=\"2\"} 2")]
    [TestCase("SELECT upper(id) AS name, sum(load) FROM press GROUP BY id", "{name=\"A\"} 1; {name=\"B\"} 2")]
    public async Task Row_IsASample(string query, string expected)
    {
        await using RuleHarness rules = await StartAsync("record: r", query);
        await ReportAsync(rules, "press,id=a load=1", "press,id=b load=2");

        Assert.That((rules.Status.Rules[0].Status.Error, rules.Query("sort(r + 0)")), Is.EqualTo(((string?)null, expected)));
    }

    [TestCase("SELECT id, last(load, time) AS value FROM press GROUP BY id HAVING last(state, time) = 'fault'", "{id=\"a\"} 7")]
    [TestCase("SELECT id, last(load, time) FROM press GROUP BY id HAVING last(load, time) > 1", "{id=\"a\"} 7")]
    [TestCase("SELECT id, state, load FROM press WHERE load > 1", "{id=\"a\",state=\"fault\"} 7")]
    public async Task StrayValue_OfAnotherType_ChangesNeitherTheLabelsNorTheValue(string query, string expected)
    {
        await using RuleHarness rules = await StartAsync("record: r", query);
        await ReportAsync(rules, "press,id=a load=7,state=\"fault\"", "press,id=b load=\"unavailable\",state=0");

        Assert.That((rules.Status.Rules[0].Status.Error, rules.Query("r + 0")), Is.EqualTo(((string?)null, expected)));
    }

    [Test]
    public async Task Alert_GroupedByAFieldWithAStrayNumber_HasThatFieldAsItsOnlyKey()
    {
        await using RuleHarness rules = await StartAsync("alert: A", "SELECT count(*) AS value FROM press GROUP BY state");
        await ReportAsync(rules, "press,id=a state=\"fault\"", "press,id=b state=0i");

        Assert.That(
            rules.Alerts.Select(alert => $"{alert.Labels}"), Is.EquivalentTo(["{alertname=\"A\",state=\"fault\"}", "{alertname=\"A\",state=\"0\"}"]));
    }

    [TestCase("SELECT load FROM press", "several rows have the labels {}")]
    [TestCase("SELECT id, load AS a, load AS b FROM press", "several numeric columns (a, b): name one value")]
    [TestCase("SELECT id AS value, load FROM press", "must be a number")]
    [TestCase("SELECT id FROM press", "must have a numeric column")]
    [TestCase("SELECT selector_last(load, time) AS s FROM press", "is a struct")]
    [TestCase("SELECT 1 FROM pres", "did you mean \"press\"")]
    public async Task Result_ThatIsNoVector_IsAnErrorOfTheRule(string query, string reason)
    {
        await using RuleHarness rules = await StartAsync("record: r", query);
        await ReportAsync(rules, "press,id=a load=1", "press,id=b load=2");

        Assert.That(rules.Status.Rules[0].Status.Error, Does.Contain(reason));
        Assert.That(rules.Query("r"), Is.Empty);
    }

    [TestCase("type: sql, rules: [{alert: A, expr: 'SELECT FROM'}]", "could not parse expression: 1:8")]
    [TestCase("rules: [{alert: A, expr: 'select 1 from t'}]", "give the group type: sql")]
    [TestCase("type: graphite, rules: []", "expected sql or prometheus")]
    [TestCase("db: plant, rules: []", "only a group with type: sql")]
    public void Group_Invalid_IsRejected(string keys, string reason) =>
        Assert.That(() => RuleGroups.Parse($"groups: [{{name: g, {keys}}}]"), Throws.TypeOf<ConfigurationException>().With.Message.Contains(reason));

    [TestCase("SELECT 1 FROM t WHERE time > now() - INTERVAL 5 MINUTE", 5)]
    [TestCase("SELECT date_bin(INTERVAL '1 minute', time) FROM t WHERE time > now() - '2 hours'", 120)]
    [TestCase("SELECT integral(v, INTERVAL '1 hour') FROM t", 0)]
    public void Group_AsWrittenBack_KeepsItsLanguageAndRange(string query, int minutes)
    {
        RuleGroup group = RuleGroups.Parse($"groups: [{{name: g, type: sql, db: plant, rules: [{{alert: A, expr: \"{query}\"}}]}}]").Groups[0];

        Rule rule = new RuleFileReader("f", Query.QueryFeatures.Default).ReadGroup(RuleGroupWriter.Write(group, own => own.Query), "default")!.Rules[0];

        Assert.That((rule.Database, rule.Query, rule.Inputs.RangeMs), Is.EqualTo(("plant", query, minutes * 60_000L)));
    }

    private static Task<RuleHarness> StartAsync(string keys, string query) => RuleHarness.StartAsync($"{{{keys}, expr: \"{query}\"}}", type: "sql");

    private static Task ReportAsync(RuleHarness rules, params string[] lines)
    {
        Array.ForEach(lines, line => rules.WriteLine(line, minutesAhead: 1));
        return rules.StepAsync();
    }
}
