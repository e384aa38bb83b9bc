namespace Tsdb.Rules.Tests.Scheduling;

/// <summary>Rules of a tenant that is at its series limit.</summary>
public sealed class SeriesLimitTests
{
    [Test]
    public async Task Evaluate_OneRuleExplodes_IsBoundedAndLeavesRoomForTheOthers()
    {
        await using RuleHarness harness = await RuleHarness.StartAsync(
            "{record: copy, expr: m}, {record: total, expr: sum(m)}, {alert: High, expr: total > 0}");
        (string, double)[] values = [.. Enumerable.Range(0, 1500).Select(id => ($"{id}", 1.0))];
        harness.Tenant.MaxSeries = 1500;

        await harness.StepAsync(values);

        Assert.That(harness.Query("count(copy)"), Does.EndWith(" 1000"));
        Assert.That(harness.Query("total"), Does.EndWith(" 1500"));
        Assert.That(harness.Query("count(ALERTS or tsdb_rule_group_evaluated)"), Does.EndWith(" 2"));
    }
}
