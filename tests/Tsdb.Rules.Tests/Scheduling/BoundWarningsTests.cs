using Tsdb.Model.Labels;

namespace Tsdb.Rules.Tests.Scheduling;

public sealed class BoundWarningsTests
{
    [TestCase("b{le=\"1\"}", "1.0", "le=\"1\" misses the series that it names: they have le=\"1.0\"")]
    [TestCase("rate(b{le=~\"0.5|1\"}[5m])", "1.0", "le=~\"0.5|1\" misses the series that it names: they have le=\"1.0\"")]
    [TestCase("b{le!=\"1\"}", "1.0", "le!=\"1\" misses the series that it names: they have le=\"1.0\"")]
    [TestCase("b{le=\"1.0\"}", "1", "le=\"1.0\" misses the series that it names: they have le=\"1\"")]
    [TestCase("b{le=\"1\"}", "1", null)]
    [TestCase("b{le=\"1\"}", "2.0", null)]
    [TestCase("b{le=\"1\",job=\"other\"}", "1.0", null)]
    [TestCase("b{le=~\"1(.0)?\"}", "1.0", null)]
    [TestCase("b{le=\"1\"} or b{le=\"1.0\"}", "1.0", null)]
    public async Task Warning_NamesTheMatcherOnlyIfTheSeriesSpellItsNumberOtherwise(string expression, string stored, string? expected)
    {
        await using RuleHarness rules = await RuleHarness.StartAsync($"{{record: r, expr: '{expression}'}}");
        await rules.StepAsync();

        rules.Write(LabelSet.OfMetric("b", ("le", stored)), 1);
        await rules.StepAsync();

        Assert.That(rules.Status.Rules.Select(rule => (rule.Status.Warning, rule.Status.Error)), Is.EqualTo([(expected, (string?)null)]));
    }
}
