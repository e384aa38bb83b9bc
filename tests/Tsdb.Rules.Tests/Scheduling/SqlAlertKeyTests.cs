using Tsdb.Model.Labels;

namespace Tsdb.Rules.Tests.Scheduling;

/// <summary>An alert in SQL is identified by the keys of its query.</summary>
public sealed class SqlAlertKeyTests
{
    private const string Latest = "last(message, time) AS message, last(celsius, time) AS value";
    private const string Grouped = $"SELECT machine, {Latest} FROM plc GROUP BY machine";
    private const string Hot = $"{Grouped} HAVING value > 90";
    private const string Numbered = "row_number() OVER (PARTITION BY machine ORDER BY time DESC)";

    [TestCase(Hot)]
    [TestCase($"SELECT {Latest} FROM plc GROUP BY machine")]
    [TestCase($"SELECT machine::bigint::text AS machine, {Latest} FROM plc GROUP BY plc.machine")]
    [TestCase("SELECT machine, last(message, time) AS message, max(celsius) FROM plc GROUP BY ALL ORDER BY max(time) LIMIT 9")]
    [TestCase($"WITH m AS ({Grouped}) SELECT message, value FROM m WHERE value > 90")]
    [TestCase($"SELECT DISTINCT * FROM ({Grouped})")]
    [TestCase($"{Grouped} HAVING machine = 3 UNION {Grouped} HAVING machine = 4")]
    [TestCase($"SELECT m.*, rank() OVER (ORDER BY value) FROM ({Grouped}) m JOIN (SELECT avg(celsius) AS mean FROM plc) a ON value > mean - 50")]
    [TestCase($"SELECT machine, {Latest} FROM plc GROUP BY machine, date_bin('1 minute', time)")]
    [TestCase($"SELECT machine, {Latest} FROM plc WHERE time BETWEEN '2026-01-01' AND now() GROUP BY machine, date_bin_gapfill('1 minute', time)")]
    [TestCase("SELECT DISTINCT ON (machine) machine, message, celsius FROM plc ORDER BY machine, time DESC")]
    [TestCase($"SELECT machine, message, celsius FROM plc QUALIFY {Numbered} = 1")]
    [TestCase($"SELECT message, celsius FROM (SELECT *, {Numbered} AS n FROM plc) WHERE n = 1")]
    public async Task Alert_WhoseTextChanges_FiresOnceForEachNumericKey(string query)
    {
        await using RuleHarness rules = await StartAsync("alert: Hot, for: 1m", query);
        await ReportAsync(rules, "first", 3, 4);
        await ReportAsync(rules, "second", 3, 4);
        await ReportAsync(rules, "third", 3, 4);

        Assert.That(rules.Status.Rules[0].Status.Error, Is.Null);
        Assert.That(Describe(rules), Is.EqualTo("3 second Firing; 4 second Firing"));
        Assert.That(await rules.SentAsync(atLeast: 2), Has.None.Property(nameof(AlertNotification.IsResolved)).True);
        Assert.That(rules.Query("count(ALERTS_FOR_STATE)"), Is.EqualTo("{} 2"));
    }

    [TestCase($"SELECT {Latest} FROM plc", " first Firing")]
    [TestCase("SELECT machine FROM plc GROUP BY machine", "3  Firing")]
    [TestCase("SELECT DISTINCT machine FROM plc", "3  Firing")]
    [TestCase("SELECT machine, (SELECT last(message, time) FROM plc) AS message FROM plc GROUP BY 1", "3 first Firing")]
    [TestCase("SELECT message FROM plc", " first Firing;  second Firing")]
    [TestCase($"SELECT m.machine, p.message, value FROM ({Grouped}) m JOIN plc p ON p.machine = m.machine", "3 first Firing; 3 second Firing")]
    public async Task Alert_OfAnotherShape_IsIdentifiedByWhatTellsRowsApart(string query, string expected)
    {
        await using RuleHarness rules = await StartAsync("alert: Hot", query);
        await ReportAsync(rules, "first", 3);
        await ReportAsync(rules, "second", 3);

        Assert.That((rules.Status.Rules[0].Status.Error, Describe(rules)), Is.EqualTo(((string?)null, expected)));
    }

    [Test]
    public async Task Alert_ThroughRestartsAndAFailover_KeepsItsStartAndThenItsLabels()
    {
        await using RuleHarness rules = await StartAsync("alert: Hot, for: 2m", Hot);
        await ReportAsync(rules, "first", 3);
        await ReportAsync(rules, "second", 3);
        await rules.RestartAsync(minutes: 0);
        await ReportAsync(rules, "third", 3);
        await ReportAsync(rules, "fourth", 3);
        await rules.RestartAsync(minutes: 1);
        await ReportAsync(rules, "fifth", 3);
        Assert.That(Describe(rules), Is.EqualTo("3 third Firing"));

        await rules.UnassignAsync();
        rules.Assign();
        await rules.TickUntilAsync(rules.IsActive);

        Assert.That(Describe(rules), Is.EqualTo("3 third Firing"));
        Assert.That(await rules.SentAsync(atLeast: 1), Has.None.Property(nameof(AlertNotification.IsResolved)).True);
    }

    [Test]
    public async Task Alert_ThatIsResolved_ReturnsWithItsNewText()
    {
        await using RuleHarness rules = await StartAsync("alert: Hot", $"{Grouped} HAVING last(message, time) != 'ok'");
        await ReportAsync(rules, "first", 3);
        await ReportAsync(rules, "second", 3);
        await ReportAsync(rules, "ok", 3);
        await ReportAsync(rules, "third", 3);

        Assert.That(Describe(rules), Is.EqualTo("3 third Firing"));
        Assert.That((await rules.SentAsync(atLeast: 3)).Where(sent => sent.IsResolved).Select(sent => sent.Labels["message"]), Is.All.EqualTo("first"));
    }

    [Test]
    public async Task Alert_StoredWithoutItsNumericKey_IsContinued()
    {
        await using RuleHarness rules = await StartAsync("alert: Hot, for: 5m", Hot);
        await ReportAsync(rules, "first", 3);
        await rules.StopAsync();
        rules.WriteLine("plc machine=5,celsius=95,message=\"now\"", minutesAhead: 0);
        (string, string)[] labels = [("alertname", "Hot"), ("message", "then")];
        rules.Write(LabelSet.OfMetric("ALERTS_FOR_STATE", labels), rules.Now.AddMinutes(-9).ToUnixTimeSeconds());
        rules.Write(LabelSet.OfMetric("ALERTS", [.. labels, ("alertstate", "firing")]), 1);

        await rules.RestartAsync(minutes: 0);
        await ReportAsync(rules, "later", 3, 4, 5);

        Assert.That(Describe(rules), Is.EqualTo(" then Firing; 3 later Pending; 4 later Pending"));
    }

    [Test]
    public async Task Template_ReadsThePresentValueOfEveryColumn()
    {
        const string Text = "{{ $labels.machine }} {{ $labels.message }} {{ $labels.reports }} {{ $labels.since }} {{ $value }}";
        await using RuleHarness rules = await StartAsync(
            $"alert: Hot, annotations: {{text: '{Text}'}}",
            $"SELECT machine, {Latest}, count(*) AS reports, date_trunc('day', min(time)) AS since, 90 AS threshold FROM plc GROUP BY ALL");
        await ReportAsync(rules, "first", 3);
        await ReportAsync(rules, "second", 3);

        Assert.That(rules.Alerts.Single().Annotations["text"], Is.EqualTo("3 second 2 2026-01-01T00:00:00Z 95"));
        Assert.That(rules.Alerts.Single().Labels, Is.EqualTo(LabelSet.Of(("alertname", "Hot"), ("machine", "3"), ("message", "first"))));
    }

    private static Task<RuleHarness> StartAsync(string keys, string query) => RuleHarness.StartAsync($"{{{keys}, expr: \"{query}\"}}", type: "sql");

    private static string Describe(RuleHarness rules) =>
        string.Join("; ", rules.Alerts.Select(alert => $"{alert.Labels["machine"]} {alert.Labels["message"]} {alert.State}").Order(StringComparer.Ordinal));

    // The tag only keeps the rows of one time apart.
    private static Task ReportAsync(RuleHarness rules, string message, params int[] machines)
    {
        Array.ForEach(machines, machine => rules.WriteLine($"plc,port={machine} machine={machine},celsius=95,message=\"{message}\"", minutesAhead: 1));
        return rules.StepAsync();
    }
}
