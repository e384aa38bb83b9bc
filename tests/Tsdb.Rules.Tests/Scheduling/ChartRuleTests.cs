using System.Text.Json;
using Tsdb.Testing.Files;

namespace Tsdb.Rules.Tests.Scheduling;

public sealed class ChartRuleTests
{
    private const string Counts = "SELECT $__dateBin(time), count(v) FROM t WHERE $__timeFilter(time) GROUP BY 1";

    private static readonly string[] Ids = ["a", "b", "c"];
    private static readonly string[] Languages = ["promql", "influxql", "sql"];
    private static readonly string[] Reductions = ["last", "first", "mean", "min", "max", "sum", "difference", "range"];

    [Test]
    public async Task SeededCharts_FireExactlyWhenTheirFigureMeetsTheCondition()
    {
        var random = new Random(1);
        Dictionary<string, (int Minute, double Value)[]> rows = Ids.ToDictionary(
            id => id,
            id => Enumerable.Range(-179, 181).Where(minute => minute == 1 || random.Next(Array.IndexOf(Ids, id) * 3) == 0)
                .Select(minute => (minute, (double)random.Next(100))).ToArray());
        List<(string Rule, string[] Firing)> cases = [];
        for (int i = 0; i < 200; i++)
        {
            (string language, string reduce, int minutes) = (Languages[i % 3], Reductions[random.Next(Reductions.Length)], random.Next(2, 200));
            (bool isAbove, int factor) = (random.Next(2) == 0, language == "promql" ? 1 : random.Next(1, 3));
            Dictionary<string, double> figures = rows.ToDictionary(
                own => own.Key, own => Reduce([.. own.Value.Where(row => row.Minute > 1 - minutes).Select(row => row.Value * factor)], reduce));
            double threshold = Math.Round(figures[Ids[random.Next(3)]]) + random.Next(-1, 2);
            string query = language switch
            {
                "promql" => "t_v",
                "influxql" => $"SELECT v * {factor} FROM t WHERE $timeFilter GROUP BY id",
                _ => $"SELECT time, id, v * {factor} FROM t WHERE $__timeFilter(time)",
            };
            cases.Add((
                Rule($"r{i}", query, $"language: {language}, range: {minutes}m, reduce: {reduce}, {(isAbove ? "above" : "below")}: {threshold}"),
                [.. from figure in figures where isAbove ? figure.Value > threshold : figure.Value < threshold select $"r{i} {figure.Key}"]));
        }

        await using RuleHarness rules = await RuleHarness.StartAsync(string.Join(", ", cases.Select(one => one.Rule)));
        foreach ((string id, (int minute, double value)) in rows.SelectMany(own => own.Value, (own, row) => (own.Key, row)))
        {
            rules.WriteLine($"t,id={id} v={value}", minute);
        }

        await rules.StepAsync();

        Assert.That(rules.Status.Rules.Select(rule => rule.Status.Error), Is.All.Null);
        Assert.That(Firing(rules), Is.EquivalentTo(cases.SelectMany(one => one.Firing)).And.Length.InRange(200, 400));
    }

    [TestCase("sql", Counts)]
    [TestCase("influxql", "SELECT count(v) FROM t WHERE $timeFilter GROUP BY time($__interval)")]
    [TestCase("promql", "count_over_time(t_v[$__interval])")]
    public async Task Count_BelowAThreshold_IgnoresTheUnfinishedBin(string language, string query)
    {
        string chart = $"language: {language}, form: bars, range: 1h, step: 10m";
        await using RuleHarness rules = await RuleHarness.StartAsync(
            $"{Rule("Low", query, $"{chart}, below: 6")}, {Rule("Least", query, $"{chart}, reduce: min, below: 6")}, "
            + Rule("High", query, $"{chart}, above: 10"));
        Enumerable.Range(-70, 71).ToList().ForEach(minute => rules.WriteLine("t,id=a v=1", minute));
        for (int minute = 0; minute < 12; minute++)
        {
            rules.WriteLine("t,id=a v=1", 1);
            await rules.StepAsync();
            Assert.That(Firing(rules), Is.Empty);
        }

        Assert.That(rules.Status.Rules.Select(rule => rule.Status.Error), Is.All.Null);
    }

    [Test]
    public async Task Count_AboveAThreshold_SeesTheUnfinishedBin()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync(Rule("High", Counts, "language: sql, range: 7d, step: 1d, above: 2"));
        Array.ForEach(Ids, id => rules.WriteLine($"t,id={id} v=1", 1));
        await rules.StepAsync();
        Assert.That(rules.Alerts.Single().Value, Is.EqualTo(3));
    }

    [TestCase("promql", "rate(t_v[3m])", "silent: 10m")]
    [TestCase("promql", "max by (id) (t_v)", "silent: 10m")]
    [TestCase("influxql", "SELECT sum(v) FROM t WHERE $timeFilter GROUP BY id", "silent: 10m")]
    [TestCase("influxql", "SELECT max(v) FROM t WHERE $timeFilter GROUP BY time(1d), id fill(previous)", "silent: 10m")]
    [TestCase("sql", "SELECT id, sum(v) FROM t WHERE $__timeFilter(time) GROUP BY id", "silent: 10m")]
    [TestCase("sql", "SELECT date_trunc('year', time), id, sum(v) FROM t WHERE $__timeFilter(time) GROUP BY 1, 2", "silent: 10m")]
    [TestCase("promql", "sum_over_time(t_v[$__interval])", "form: bars, below: 2")]
    [TestCase("influxql", "SELECT sum(v) FROM t WHERE $timeFilter GROUP BY time(5m), id", "below: 2")]
    [TestCase("sql", "SELECT $__dateBin(time), id, count(*) FROM t WHERE $__timeFilter(time) GROUP BY 1, 2", "below: 2")]
    [TestCase("promql", "max by (id) (t_v)", "keep_last: true, above: 1")]
    public async Task SeriesThatStoppedBeforeTheRule_FiresAlone(string language, string query, string condition)
    {
        await using RuleHarness rules = await RuleHarness.StartAsync(Rule("A", query, $"language: {language}, range: 1h, step: 5m, {condition}"));
        foreach (int minute in Enumerable.Range(-58, 60))
        {
            rules.WriteLine("t,id=alive v=1", minute);
            rules.WriteLine(minute < -25 ? "t,id=stopped v=2" : "other v=1", minute);
        }

        await rules.StepAsync();
        Assert.That(Firing(rules), Is.EqualTo((string[])["A stopped"]), rules.Status.Rules[0].Status.Error);
    }

    [Test]
    public async Task Silence_OfAQueryWithoutStoredTimes_IsAnError()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync(Rule("A", "SELECT sum(v) FROM t", "language: sql, range: 1h, silent: 10m"));
        rules.WriteLine("t v=1", 1);
        await rules.StepAsync();
        Assert.That(rules.Status.Rules[0].Status.Error, Does.Contain("when a series last had a row"));
    }

    [Test]
    public async Task Chart_WithoutRows_FiresOnceItHasOne()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync(
            Rule("High", "SELECT time, id, v FROM t WHERE $__timeFilter(time) AND v > 1000", "language: sql, range: 1h, above: 0"));
        rules.WriteLine("t,id=a v=1", 1);
        await rules.StepAsync();
        Assert.That((Firing(rules).Length, rules.Status.Rules[0].Status.Error), Is.EqualTo((0, (string?)null)));

        rules.WriteLine("t,id=a v=1001", 1);
        await rules.StepAsync();
        Assert.That(Firing(rules), Is.EqualTo((string[])["High a"]));
    }

    [Test]
    public async Task Silence_OutlastsTheRangeAndARestart()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync(Rule("Silent", "t_v", "range: 5m, silent: 2m"));
        rules.WriteLine("t,id=a v=1", 0);
        for (int minute = 0; minute < 12; minute++)
        {
            await rules.StepAsync();
        }

        await rules.RestartAsync(minutes: 1);
        await rules.StepAsync();
        Assert.That(Firing(rules), Is.EqualTo((string[])["Silent a"]));

        rules.WriteLine("t,id=a v=1", 1);
        await rules.StepAsync();
        Assert.That(Firing(rules), Is.Empty);
    }

    [Test]
    public async Task GoldenRule_WithAll_CoversALaterValue()
    {
        string golden = await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "tests/Tsdb.Rules.Tests/Scheduling/chart-rule-1.yaml"));
        await using RuleHarness rules = await RuleHarness.StartAsync(RuleGroups.Parse($"groups:\n- {golden.ReplaceLineEndings("\n  ")}").Groups.ToArray());
        rules.WriteLine("tank,id=t1 level=0.5", 1);
        await rules.StepAsync();
        Assert.That(Firing(rules), Is.Empty);

        rules.WriteLine("tank,id=t3 level=0.95", 1);
        await rules.StepAsync();
        Assert.That((Firing(rules).Single(), rules.Alerts[0].Value), Is.EqualTo(("Tank level is too high t3", 95.0)));
    }

    [TestCase("promql", "t_v{id=\"$id\"}")]
    [TestCase("influxql", "SELECT v FROM t WHERE id =~ /^$id$/ AND $timeFilter GROUP BY id")]
    [TestCase("sql", "SELECT time, id, v FROM t WHERE id IN ($id) AND $__timeFilter(time)")]
    public async Task All_WithoutOptions_CoversNothing(string language, string query)
    {
        const string Variables = """'[{"name":"id","values":[],"options":{"label":"id","regex":"north.*"}}]'""";
        await using RuleHarness rules = await RuleHarness.StartAsync(Rule("A", query, $"language: {language}, variables: {Variables}, range: 1h, above: 0"));
        rules.WriteLine("t,id=south v=1", 1);
        await rules.StepAsync();
        Assert.That((Firing(rules).Length, rules.Status.Rules[0].Status.Error), Is.EqualTo((0, (string?)null)));

        rules.WriteLine("t,id=north1 v=1", 1);
        await rules.StepAsync();
        Assert.That(Firing(rules), Is.EqualTo((string[])["A north1"]));
    }

    [TestCase("range: 1h", "exactly one of above, below and silent")]
    [TestCase("above: 1", "the length of the chart's time range")]
    [TestCase("range: 1h, above: 1, reduce: median", "expected one of current")]
    [TestCase("range: 1h, above: 1, zone: Mars", "unknown time zone")]
    public void Mistake_IsNamed(string chart, string cause) =>
        Assert.That(() => RuleGroups.Parse($"groups: [{{name: g, rules: [{Rule("A", "m", chart)}]}}]"), Throws.Exception.With.Message.Contains(cause));

    private static string Rule(string name, string query, string chart) =>
        $"{{alert: {name}, expr: {JsonSerializer.Serialize(query)}, chart: {{db: tsdb, {chart}}}}}";

    private static string[] Firing(RuleHarness rules) =>
        [.. from alert in rules.Alerts where alert.State == AlertState.Firing select $"{alert.Labels["alertname"]} {alert.Labels["id"]}"];

    private static double Reduce(double[] values, string figure) => figure switch
    {
        "first" => values[0],
        "last" => values[^1],
        "mean" => values.Average(),
        "min" => values.Min(),
        "max" => values.Max(),
        "sum" => values.Sum(),
        "difference" => values[^1] - values[0],
        _ => values.Max() - values.Min(),
    };
}
