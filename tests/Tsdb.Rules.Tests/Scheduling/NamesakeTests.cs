using Tsdb.Rules.Files;

namespace Tsdb.Rules.Tests.Scheduling;

/// <summary>Many alerting rules with one name, as in a generated file.</summary>
public sealed class NamesakeTests
{
    [TestCase("expr: 'm{id=\"ID\"} > 0'")]
    [TestCase("expr: '0 < max by (id) (last_over_time(m{id=~\"ID|x\"}[9m]))'")]
    [TestCase("expr: 'sum(m{id=\"ID\"}) > 0', labels: {machine: ID}")]
    [TestCase("expr: 'absent(other{id=\"ID\"})'")]
    public async Task Restart_EachRuleReadsOnlyItsOwnAlerts(string rule)
    {
        (string Id, double)[] values = [.. Enumerable.Range(0, 30).Select(number => ($"s{number}", 1.0))];
        await using RuleHarness rules = await RuleHarness.StartAsync(
            string.Join(',', values.Select(one => $"{{alert: Hot, {rule.Replace("ID", one.Id, StringComparison.Ordinal)}}}")));
        await rules.StepAsync(values);
        (string, DateTimeOffset)[] firing = [.. rules.Alerts.Select(alert => (alert.Labels.ToString(), alert.ActiveAt))];

        await rules.RestartAsync(1, values);

        Assert.That(rules.Alerts.Select(alert => (alert.Labels.ToString(), alert.ActiveAt)), Is.EqualTo(firing));
        Assert.That((firing.Length, rules.AlertSeriesRead), Is.EqualTo((30, 3 * 30)));
    }

    [TestCase("-rate(m{a='1',le='2',__unit__='s'}[1m])", "a")]
    [TestCase("sum without (a) (m{a='1',b='2'})", "b")]
    [TestCase("topk by (a) (scalar(k{c='3'}), m{a='1',b='2'})", "a b")]
    [TestCase("count_values by (a) ('a', m{a='1'})", "")]
    [TestCase("label_replace(m{a='1',b='2'}, 'a', '$1', 'b', '(.*)')", "b")]
    [TestCase("clamp_min(m{a='1'}, scalar(k{b='2'}))", "a")]
    [TestCase("absent(m{a='1',b=~'2',c='3',c!='4'})", "a")]
    [TestCase("absent(sum by (a) (m{a='1'}))", "")]
    [TestCase("m{a='1',b='2'} > 1 or m{a='1',b='3'} < 0", "a")]
    [TestCase("m{a='1'} unless k{b='2'}", "a")]
    [TestCase("m{a='1'} and on (b) k{b='2',c='3'}", "a b")]
    [TestCase("m{a='1',b='2'} / ignoring (a) k{c='3'}", "b c")]
    [TestCase("m{a='1',b='2'} * on (c) group_left (a) k{c='3',d='4'}", "b c")]
    [TestCase("m{a='1',b='2'} * on (a) group_right (c) k{c='3',d='4'}", "d a")]
    public void ResultMatchers_AreThoseThatHoldForAnyData(string expression, string names)
    {
        Rule rule = RuleGroups.Parse($"groups: [{{name: g, rules: [{{alert: A, expr: \"{expression}\"}}]}}]").Groups[0].Rules[0];

        Assert.That(string.Join(' ', rule.Inputs.OfResult.Select(matcher => matcher.Name)), Is.EqualTo(names));
    }
}
