using Tsdb.Embedded;
using Tsdb.Query.Results;

namespace Tsdb.Rules.Tests.Scheduling;

public sealed class RuleSchedulerTests
{
    private const double Gone = double.NaN;
    private const string High = "{alert: High, expr: m > 0, for: 2m, annotations: {text: 'is {{ $value }}'}}";

    [Test]
    public async Task Alert_LifeCycle_IsSentWhenItFiresRepeatsAndResolves()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync(High);
        await rules.StepAsync(("a", 1));
        await rules.StepAsync(("a", 2));
        Assert.That((rules.Alerts.Single().State, (await rules.SentAsync()).Length), Is.EqualTo((AlertState.Pending, 0)));

        await rules.StepAsync(("a", 3));
        AlertNotification fired = (await rules.SentAsync()).Single();
        Assert.That((fired.StartsAt, fired.EndsAt, fired.Annotations["text"]), Is.EqualTo((rules.Now, rules.Now.AddMinutes(4), "is 3")));
        Assert.That(fired.GeneratorUrl, Is.EqualTo("/graph?g0.expr=m+%3E+0&g0.tab=1"));
        Assert.That(rules.Query("ALERTS"), Is.EqualTo("ALERTS{alertname=\"High\",alertstate=\"firing\",id=\"a\"} 1"));

        await rules.StepAsync(("a", 3));
        await rules.StepAsync(("a", 3));
        Assert.That(await rules.SentAsync(), Has.Length.EqualTo(1));

        await rules.StepAsync(("a", 0));
        AlertNotification resolved = (await rules.SentAsync()).Single();
        Assert.That((resolved.IsResolved, resolved.StartsAt, resolved.EndsAt), Is.EqualTo((true, fired.StartsAt, rules.Now)));
        Assert.That(rules.Query("{__name__=~'ALERTS.*'}"), Is.Empty);
    }

    [Test]
    public async Task Evaluation_ThatIsRecorded_HasDurableSamples()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync("{record: r, expr: m}");

        await rules.StepAsync(("a", 7));

        await using TimeSeriesDatabase survivor = await rules.OpenAfterPowerLossAsync();
        using QueryResult recorded = survivor.Query("r", rules.Now);
        Assert.That(recorded.Series.Single().Single().Value, Is.EqualTo(7));
    }

    [Test]
    public async Task Restart_FiringAlertWithoutData_IsSentAtOnceAndEndsWithAReasonAfterTheLookback()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync(High);
        for (int value = 1; value <= 4; value++)
        {
            await rules.StepAsync(("a", value));
        }

        AlertNotification before = (await rules.SentAsync()).Single();
        rules.MayResolveRestored = false;
        await rules.RestartAsync(20);
        AlertNotification after = (await rules.SentAsync(1)).Single();
        Assert.That((after.Labels, after.StartsAt, after.IsResolved, after.Annotations["text"]), Is.EqualTo((before.Labels, before.StartsAt, false, "is 4")));

        for (int minute = 1; minute < 2 + 5; minute++)
        {
            await rules.StepAsync(("other", 0));
            Assert.That(rules.Alerts.Single().State, Is.EqualTo(AlertState.Firing), "two minutes for the scrapes, and then the lookback");
        }

        await rules.SentAsync();
        await rules.StepAsync();
        AlertNotification end = (await rules.SentAsync()).Single();
        Assert.That((end.IsResolved, end.Annotations["end_reason"]), Is.EqualTo((true, EndReasons.NoData)));
    }

    [TestCase("m > 0")]
    [TestCase("last_over_time(m[7d]) > 0")]
    [TestCase("max by (id) (m offset 1ms or m) > 0")]
    public async Task Restart_GoodSampleAfterAnOutage_ResolvesAtOnce(string expression)
    {
        await using RuleHarness rules = await RuleHarness.StartAsync($"{{alert: A, expr: '{expression}'}}");
        await rules.StepAsync(("a", 1), ("b", 1));
        await rules.RestartAsync(20);

        await rules.StepAsync(("a", 0));
        await rules.StepAsync(("a", 0));

        AlertNotification end = (await rules.SentAsync()).Last(alert => alert.IsResolved);
        Assert.That((end.Labels["id"], end.Annotations.Count), Is.EqualTo(("a", 0)));
        Assert.That(rules.Alerts.Select(alert => alert.Labels["id"]), Is.EqualTo(["b"]));
    }

    [Test]
    public async Task Restart_ConditionEndedMeanwhile_ResolvesAndEndsTheSeries()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync("{alert: A, expr: m > 0}");
        await rules.StepAsync(("a", 1));
        await rules.RestartAsync(1, ("a", 0));
        await rules.StepAsync();
        Assert.That(((await rules.SentAsync())[^1].IsResolved, rules.Query("ALERTS")), Is.EqualTo((true, "")));
    }

    [TestCase(3, 0)]
    [TestCase(10, 10)]
    public async Task Restart_PendingAndKeptAlerts_ShiftOnlyAfterLongOutage(int downMinutes, int shiftMinutes)
    {
        await using RuleHarness rules = await RuleHarness.StartAsync(
            "{alert: Slow, expr: m == 1, for: 1h}, {alert: Kept, expr: m > 1, keep_firing_for: 30m, annotations: {text: '{{ $value }}'}}");
        await rules.StepAsync(("a", 1), ("b", 7));
        await rules.StepAsync(("a", 1), ("b", 0));
        await rules.StepAsync(("a", 1), ("b", 0));
        Alert[] before = rules.Alerts;
        await rules.RestartAsync(downMinutes);
        Alert[] after = rules.Alerts;
        Assert.That((after[0].State, after[0].ActiveAt), Is.EqualTo((AlertState.Pending, before[0].ActiveAt.AddMinutes(shiftMinutes))));
        Assert.That((after[1].KeepFiringSince, after[1].Annotations["text"]), Is.EqualTo((before[1].KeepFiringSince!.Value.AddMinutes(shiftMinutes), "7")));
    }

    [Test]
    public async Task Restart_RulesWithOneNameAndLabels_DoNotResolveEachOthersAlerts()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync("{alert: Odd, expr: m == 1}, {alert: Odd, expr: m == 3}");
        await rules.StepAsync(("a", 1), ("b", 3));
        await rules.RestartAsync(1);
        await rules.StepAsync();
        Assert.That(rules.Status.Rules.Select(rule => rule.Status.Alerts.Single().Labels["id"]), Is.EqualTo(["a", "b"]));
        Assert.That((await rules.SentAsync()).Select(alert => alert.IsResolved), Is.All.False);
    }

    [Test]
    public async Task Unavailable_DuringRestoreEvaluationOrTemplate_ResolvesNothing()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync(
            "{alert: A, expr: m > 0, labels: {n: '{{ query `count(m)` | first | value }}'}}, {record: r, expr: count(m)}");
        await rules.StepAsync(("a", 1));
        rules.Unavailable = "ALERTS";
        await rules.RestartAsync(1);
        await RuleHarness.UntilAsync(rules.IsActive);
        await rules.StepAsync();
        Assert.That(rules.Status.Rules.Select(rule => rule.Status.Error is null), Is.EqualTo([false, true]));
        rules.Unavailable = null;
        await rules.StepAsync();
        await rules.SentAsync(2);

        rules.Unavailable = "count(m)";
        await rules.StepAsync(("a", 1));
        await rules.StepAsync(("a", 1));
        Assert.That((await rules.SentAsync()).Select(alert => (alert.Labels["n"], alert.IsResolved)), Is.EqualTo([("1", false)]));

        rules.Unavailable = null;
        await rules.StepAsync(("a", 1));
        await rules.TickUntilAsync(() => rules.Query("r[1h]") == "r 1 1 1 1 1 1 1");
    }

    [Test]
    public async Task Assignment_LostAndRegained_KeepsAlertFiringWithoutMarkers()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync("{alert: A, expr: m > 0}");
        await rules.StepAsync(("a", 1));
        DateTimeOffset activeAt = rules.Alerts.Single().ActiveAt;
        await rules.SentAsync(1);
        await rules.UnassignAsync();
        Assert.That(rules.Query("count(ALERTS)"), Is.EqualTo("{} 1"));

        rules.Assign();
        await rules.TickUntilAsync(rules.IsActive);
        Assert.That(((await rules.SentAsync(1)).Single().IsResolved, rules.Alerts.Single().ActiveAt), Is.EqualTo((false, activeAt)));
    }

    [Test]
    public async Task CatchUp_AfterDowntime_FillsChainedRulesWithMarkersButNoAlerts()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync("{record: r, expr: m * 2}, {record: s, expr: sum(r)}, {alert: A, expr: m == 2}");
        await rules.StepAsync(("a", 1), ("b", 1));
        await rules.RestartAsync(3, ("a", 2), ("b", Gone), ("c", 5));
        await rules.StepAsync(("a", 3), ("c", Gone));
        await rules.TickUntilAsync(() => rules.Query("s[1h]") == "s 4 14 14 14 6" && rules.Query("r") == "r{id=\"a\"} 6");
        Assert.That(rules.Query("count_over_time(tsdb_rule_group_evaluated[1h])"), Is.EqualTo("{rule_group=\"rules;g\"} 5"));
        Assert.That(rules.Query("ALERTS[1h]"), Is.Empty);
    }

    [Test]
    public async Task CatchUp_DowntimeLongerThanPeriod_FillsThePeriod()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync("{record: r, expr: 1}");
        await rules.StepAsync();
        await rules.RestartAsync(400);
        await rules.StepAsync();
        await rules.TickUntilAsync(() => rules.Query("count_over_time(r[1d])") == "{} 361");
    }

    [Test]
    public async Task Replace_ChangedAndRemovedRules_KeepOrEndTheirState()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync("{alert: A, expr: m > 0}, {alert: B, expr: m > 0}, {record: r, expr: m}");
        rules.ResolvesRemoved = true;
        await rules.RestartAsync(0);
        await rules.StepAsync(("a", 1));
        await rules.SentAsync(2);
        DateTimeOffset activeAt = rules.Now;
        rules.Replace("{alert: A, expr: m >= 1}, {record: r, expr: m, labels: {id: a}}");
        Assert.That((await rules.SentAsync(1)).Select(alert => (alert.Labels["alertname"], alert.IsResolved)), Is.EqualTo([("B", true)]));
        await rules.StepAsync(("a", 2));
        Assert.That(rules.Alerts.Single().ActiveAt, Is.EqualTo(activeAt));
        Assert.That(rules.Query("r or count(ALERTS)"), Is.EqualTo("{} 1; r{id=\"a\"} 2"));

        long removedAt = rules.Now.ToUnixTimeSeconds() + 10;
        rules.Replace(null);
        Assert.That((await rules.SentAsync(1)).Single().IsResolved, Is.True);
        await rules.TickUntilAsync(() => rules.Query("{__name__=~'ALERTS|tsdb.*'}").Length == 0);
        Assert.That(rules.Query("r"), Is.Not.Empty); // it may be moving
        await RuleHarness.UntilAsync(() =>
        {
            rules.Advance();
            return rules.Query($"r @ {removedAt}").Length == 0;
        });
        rules.Replace("{alert: A, expr: m >= 1}");
        await RuleHarness.UntilAsync(rules.IsActive);
        Assert.That(rules.Alerts, Is.Empty);
    }

    [Test]
    public async Task Evaluate_SeriesMovesToEarlierRule_ValueBeatsMarkerAndFailuresStayAlone()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync(
            "{record: r, expr: m == 2}, {record: same, expr: m, labels: {id: ''}}, {record: range, expr: 'm[1m]'}, {record: r, expr: m == 1}");
        await rules.StepAsync(("a", 1), ("b", 1));
        await rules.StepAsync(("a", 2), ("b", 0));
        Assert.That(rules.Query("r or same"), Is.EqualTo("r{id=\"a\"} 2"));
        Assert.That(rules.Status.Rules.Select(rule => rule.Status.Error is null), Is.EqualTo([true, false, false, true]));
    }
}
