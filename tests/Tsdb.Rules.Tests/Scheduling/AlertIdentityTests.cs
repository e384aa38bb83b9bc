using Tsdb.Model.Labels;

namespace Tsdb.Rules.Tests.Scheduling;

/// <summary>An alert is its labels, whichever file, group, rule or server produces it.</summary>
public sealed class AlertIdentityTests
{
    private const string High = "{alert: High, expr: m > 0, for: 2m}";
    private const string Other = "{record: r, expr: 1}";

    private static readonly TestCaseData[] Changes =
    [
        Change("the file is renamed", [("a", High)], [("b", High)]),
        Change("the rule moves to a group that exists", [("a", $"{High}, {Other}"), ("b", Other)], [("a", Other), ("b", $"{Other}, {High}")]),
        Change("a duplicate in another file is removed", [("a", High), ("b", High)], [("b", High)]),
        Change("a duplicate in the group is removed", [("a", $"{High}, {High}")], [("a", High)]),
        Change("two rules are merged", [("a", $"{Rule("m == 1")}, {Rule("m == 2")}")], [("a", High)]),
        Change("a rule is split", [("a", High)], [("a", Rule("m == 1")), ("b", Rule("m == 2"))]),
        Change("two rules trade places", [("a", Rule("m == 1")), ("b", Rule("m == 2"))], [("a", Rule("m == 2")), ("b", Rule("m == 1"))]),
        Change("a label is added that changes nothing", [("a", High)], [("a", "{alert: High, expr: m > 0, for: 2m, labels: {id: '{{ $labels.id }}'}}")]),
    ];

    [TestCaseSource(nameof(Changes))]
    public async Task Reload_NeitherResolvesNorResets((string, string)[] before, (string, string)[] after)
    {
        await using RuleHarness rules = await StartFiringAsync(before);
        string[] firing = Describe(rules);
        await rules.LoadAsync(after);
        await AssertContinuesAsync(rules, firing);
        Assert.That(rules.Query("sum_over_time(count(ALERTS{alertstate='firing'})[4m:1s])"), Is.EqualTo("{} 480"));
    }

    [TestCaseSource(nameof(Changes))]
    public async Task Restart_NeitherResolvesNorResets((string, string)[] before, (string, string)[] after)
    {
        await using RuleHarness rules = await StartFiringAsync(before);
        string[] firing = Describe(rules);
        await rules.StopAsync();
        await rules.LoadAsync(after);
        await rules.RestartAsync(20);
        await AssertContinuesAsync(rules, firing);
    }

    [Test]
    public async Task Move_InTwoSteps_SendsNothingInBetweenAndContinues()
    {
        await using RuleHarness rules = await StartFiringAsync(("a", High), ("b", Other));
        string[] firing = Describe(rules);
        await rules.LoadAsync(("b", Other));
        await rules.StepAsync(("a", 1), ("b", 2));
        await RuleHarness.UntilAsync(() => rules.Query("ALERTS").Length == 0);
        Assert.That(await rules.SentAsync(), Is.Empty);

        await rules.LoadAsync(("b", Other), ("c", High));
        await AssertContinuesAsync(rules, firing);
    }

    [Test]
    public async Task Move_InTwoSteps_KeepsAnAlertThatOnlyKeepFiringForHolds()
    {
        const string Kept = "{alert: Kept, expr: m > 0, keep_firing_for: 30m}";
        await using RuleHarness rules = await StartFiringAsync(("a", Kept), ("b", Other));
        await rules.StepAsync(("a", 0), ("b", 0));
        string[] firing = Describe(rules);
        await rules.LoadAsync(("b", Other));
        await rules.StepAsync(("a", 0), ("b", 0));
        await RuleHarness.UntilAsync(() => rules.Query("ALERTS").Length == 0);

        await rules.LoadAsync(("b", Other), ("c", Kept));
        await rules.StepAsync(("a", 0), ("b", 0));

        Assert.That(Describe(rules), Has.Length.EqualTo(2).And.EqualTo(firing));
    }

    // The alert comes first, so that each step of the chain takes an evaluation.
    [Test]
    public async Task AlertOnRecordedSeries_AfterALongOutageOrASlowMove_Continues([Values] bool moves)
    {
        const string Chain = "{alert: High, expr: s > 0}, {record: s, expr: t}, {record: t, expr: m}";
        await using RuleHarness rules = await StartFiringAsync(("a", Chain), ("b", Other));
        string[] firing = Describe(rules);
        if (moves)
        {
            await rules.LoadAsync(("b", Other));
            for (int minute = 0; minute < 7; minute++)
            {
                await rules.StepAsync(("a", 1), ("b", 2));
            }

            await rules.LoadAsync(("b", Other), ("c", Chain));
        }
        else
        {
            await rules.RestartAsync(20);
        }

        await rules.StepAsync(("a", 1), ("b", 2));
        await rules.StepAsync(("a", 1), ("b", 2));
        await AssertContinuesAsync(rules, firing);
    }

    [Test]
    public async Task AlertOnARange_AfterALongOutage_ResolvesOnlyOnceTheRangeIsFull()
    {
        await using RuleHarness rules = await StartFiringAsync(("a", "{alert: High, expr: 'sum_over_time(m[3m]) / last_over_time(m[3m]) > 2'}"));
        string[] firing = Describe(rules);
        await rules.RestartAsync(20);
        await AssertContinuesAsync(rules, firing);

        await rules.StepAsync();

        Assert.That((await rules.SentAsync()).Select(alert => alert.IsResolved), Is.EqualTo([true, true]));
    }

    [Test]
    public async Task Duplicates_OneStopsFiring_AlertResolvesWithTheLast()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync("{alert: A, expr: m > 1}, {alert: A, expr: m > 0}");
        await rules.StepAsync(("a", 2));
        await rules.StepAsync(("a", 1));
        await rules.StepAsync(("a", 1));
        Assert.That((await rules.SentAsync()).Select(alert => alert.IsResolved), Is.Not.Empty.And.All.False);

        await rules.StepAsync(("a", 0));
        Assert.That(((await rules.SentAsync()).Single().IsResolved, rules.Query("ALERTS")), Is.EqualTo((true, "")));
    }

    [TestCase(true, null, 1)]
    [TestCase(true, null, 30)]
    [TestCase(false, null, 30)]
    [TestCase(true, "oslo", 1)]
    public async Task Migration_StateOfPrometheus_IsContinued(bool hasAlerts, string? site, int downMinutes)
    {
        await using RuleHarness rules = await RuleHarness.StartAlignedAsync([("a", Other)]);
        await rules.StopAsync();
        DateTimeOffset activeAt = DateTimeOffset.FromUnixTimeSeconds(rules.Now.AddHours(-2).ToUnixTimeSeconds() - 7);
        (string, string)[] labels = [("alertname", "Slow"), ("id", "a"), ("site", site ?? "")];
        rules.Advance(("a", 1));
        rules.Write(LabelSet.OfMetric("ALERTS_FOR_STATE", labels), activeAt.ToUnixTimeSeconds());
        rules.Write(LabelSet.OfMetric(hasAlerts ? "ALERTS" : "other", [.. labels, ("alertstate", "firing")]), 1);

        rules.ExternalLabels = LabelSet.Of(("site", "oslo"));
        await rules.LoadAsync(("a", "{alert: Slow, expr: m > 0, for: 1h}"));
        await rules.RestartAsync(downMinutes);
        await rules.StepAsync(("a", 1));
        Assert.That((rules.Alerts.Single().State, rules.Alerts.Single().ActiveAt), Is.EqualTo((AlertState.Firing, activeAt)));
    }

    [Test]
    public async Task Restart_AlertOfAnotherServer_IsNeitherSentNorEnded()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync(High);
        await rules.StepAsync(("a", 0));
        rules.Write(LabelSet.OfMetric("ALERTS_FOR_STATE", ("alertname", "High"), ("site", "bergen")), rules.Now.AddHours(-1).ToUnixTimeSeconds());
        rules.Write(LabelSet.OfMetric("ALERTS", ("alertname", "High"), ("site", "bergen"), ("alertstate", "firing")), 1);
        await rules.RestartAsync(0);
        await rules.StepAsync(("a", 0));

        Assert.That(((await rules.SentAsync()).Length, rules.Query("count(ALERTS)")), Is.EqualTo((0, "{} 1")));
    }

    [Test]
    public async Task Move_SinkThatDoesNotExpire_ResolvesOnlyWhatNoRuleProduces()
    {
        await using RuleHarness rules = await StartFiringAsync(("a", High));
        rules.ResolvesRemoved = true;
        await rules.RestartAsync(0);
        await rules.LoadAsync(("b", Rule("m == 1")));
        var resolved = new List<string>();
        for (int minute = 0; resolved.Count == 0 && minute < 100; minute++)
        {
            await rules.StepAsync(("a", 1), ("b", 2));
            resolved.AddRange((await rules.SentAsync()).Where(alert => alert.IsResolved).Select(alert => alert.Labels["id"]));
        }

        Assert.That(resolved, Is.EqualTo(["b"]));
    }

    private static string Rule(string expression) => High.Replace("m > 0", expression, StringComparison.Ordinal);

    private static TestCaseData Change(string what, (string, string)[] before, (string, string)[] after) =>
        new TestCaseData(before, after).SetArgDisplayNames(what);

    private static string[] Describe(RuleHarness rules) =>
        [.. rules.Alerts.Select(alert => $"{alert.Labels} {alert.State} {alert.ActiveAt:O}").Distinct().Order()];

    private static async Task<RuleHarness> StartFiringAsync(params (string, string)[] files)
    {
        RuleHarness rules = await RuleHarness.StartAlignedAsync(files);
        for (int minute = 0; minute < 3; minute++)
        {
            await rules.StepAsync(("a", 1), ("b", 2));
        }

        Assert.That((await rules.SentAsync()).Select(alert => alert.Labels).Distinct().Count(), Is.EqualTo(2));
        return rules;
    }

    private static async Task AssertContinuesAsync(RuleHarness rules, string[] firing)
    {
        for (int minute = 0; minute < 4; minute++)
        {
            await rules.StepAsync(("a", 1), ("b", 2));
            Assert.That(Describe(rules), Is.EqualTo(firing));
        }

        Assert.That((await rules.SentAsync()).Select(alert => alert.IsResolved), Is.Not.Empty.And.All.False);
    }
}
