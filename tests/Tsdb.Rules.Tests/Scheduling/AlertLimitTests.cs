using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Query;
using Tsdb.Rules.Evaluation;
using Tsdb.Testing.Files;

namespace Tsdb.Rules.Tests.Scheduling;

/// <summary>The time and the memory of a rule are limited in total, and what fits still fires.</summary>
public sealed class AlertLimitTests
{
    private static readonly (string, double)[] Many = [.. Enumerable.Range(0, 300).Select(id => ($"{id:000}", 1.0))];

    [Test]
    public async Task Alerts_BeyondTheMemory_AreOmittedButNotTheFiringOnesOrThoseOfOtherRules()
    {
        await using RuleHarness rules = await StartAsync("{alert: Flood, expr: m == 1}, {alert: Single, expr: m == 2}");
        await rules.StepAsync(("z", 1));
        await rules.StepAsync([.. Many, ("z", 1), ("y", 2)]);

        Assert.That(rules.Alerts, Has.Length.InRange(100, 200));
        Assert.That(rules.Alerts.Select(alert => alert.Labels["id"]), Has.Member("z").And.Member("y"));
        Assert.That(rules.Status.Rules[0].Status.Error, Does.Match(@"^\d+ of 301 alerts were omitted: .* \(the limit\)"));
        Assert.That((await rules.SentAsync()).Select(alert => alert.IsResolved), Is.All.False);
    }

    [Test]
    public async Task Alerts_ResolvedOnesFillTheMemory_GiveWayToNewOnes()
    {
        await using RuleHarness rules = await StartAsync("{alert: Flood, expr: m == 1}");
        await rules.StepAsync(Many);
        await rules.StepAsync([.. Many.Select(series => (series.Item1, 0.0)), ("z", 1)]);
        await rules.StepAsync();
        await rules.StepAsync();

        Assert.That((rules.Alerts.Single().Labels["id"], rules.Status.Rules[0].Status.Error), Is.EqualTo(("z", (string?)null)));
    }

    [Test]
    public async Task Annotations_BeyondTheMemory_AreReplacedAndAllAlertsFire()
    {
        await using RuleHarness rules = await StartAsync(
            "{alert: A, expr: m > 0, annotations: {fixed: text, all: '{{ range query `m` }}{{ printf `%100s` .Labels.id }}{{ end }}'}}");
        await rules.StepAsync(Many[..40]);

        AlertNotification[] sent = await rules.SentAsync();
        Assert.That(sent.Select(alert => alert.Annotations["fixed"]), Has.Exactly(40).EqualTo("text"));
        Assert.That(sent.Count(alert => alert.Annotations["all"].Length == 4000), Is.InRange(1, 20));
        Assert.That(sent[^1].Annotations["all"], Is.EqualTo("<error expanding template: they exceed the rule's share of memory (the limit)>"));
        Assert.That(rules.Status.Rules[0].Status.Error, Does.Contain("of 40 alerts were not expanded"));
    }

    [Test]
    public async Task Annotations_BeyondTheTimeout_AreReplacedAndAllAlertsFire()
    {
        var limits = new QueryEngineOptions { Timeout = TimeSpan.FromSeconds(0.5) };
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync("/data", new() { FileSystem = new InMemoryFileSystem(), Query = limits });
        for (int id = 0; id < 2000; id++)
        {
            db.Write(LabelSet.OfMetric("m", ("id", $"{id}")), TimeProvider.System.GetUtcNow(), 1);
        }

        await using RuleRunner rules = db.RunRules(RuleGroups.Parse(
            "groups: [{name: g, interval: 100ms, rules: [{alert: A, expr: m, annotations: {a: '{{ range 90000 }}{{ len `x` | not }}{{ end }}'}}]}]"));
        await RuleHarness.UntilAsync(() => rules.Alerts.Count == 2000);
        Assert.That(rules.Alerts[^1].Annotations["a"], Does.Contain("timed out"));
    }

    [Test]
    public void Memory_SharesTakeAllTheyCan_LeaveSomeForTheNext()
    {
        var all = new AlertMemory(1000, "");
        AlertMemory[] tenants = [all.Share(() => 100), all.Share(), all.Share(), all.Share()];

        Assert.That(tenants.Select(tenant => Enumerable.Range(0, 1000).Count(_ => tenant.TryTake(1))), Is.EqualTo([100, 650, 125, 62]));
    }

    private static async Task<RuleHarness> StartAsync(string group)
    {
        RuleHarness rules = await RuleHarness.StartAsync(group);
        rules.Memory = new AlertMemory(200_000, "the limit");
        await rules.RestartAsync(0);
        return rules;
    }
}
