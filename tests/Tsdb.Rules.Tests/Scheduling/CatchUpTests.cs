using Tsdb.Model.Labels;

namespace Tsdb.Rules.Tests.Scheduling;

/// <summary>The series <c>m</c> has a sender that delivers its backlog. The others are collected only while the rules run.</summary>
public sealed class CatchUpTests
{
    private const int MinutesBefore = 4;

    [TestCase("max(scraped) or vector(0)", 0)]
    [TestCase("sum(rate(scraped[2m])) or vector(0)", 0)]
    [TestCase("count(last_over_time(scraped[1h]))", 0)]
    [TestCase("absent(never)", 0)]
    [TestCase("max(m) * max(scraped) or vector(0)", 0)]
    [TestCase("sum({__name__=~\"m|scraped\"})", 0)]
    [TestCase("max(m) or vector(0)", 12)]
    [TestCase("(sum(never) or vector(0)) / sum(m)", 12)]
    [TestCase("max(m offset 1m)", 12)]
    public async Task Downtime_RuleAndItsReader_AreFilledOnlyFromBacklogs(string expression, int expected)
    {
        await using RuleHarness rules = await StartAsync($"{{record: r, expr: '{expression}'}}, {{record: s, expr: 'count(r) or vector(0)'}}");

        await rules.RestartAsync(12, ("a", 1));
        await ResumeAsync(rules, MinutesBefore + 12 + 1);

        Assert.That((Count(rules, "r", 12), Count(rules, "s", 12)), Is.EqualTo((expected, expected)));
    }

    [Test]
    public async Task Downtime_BacklogOfItsEnd_IsFilledFromThere()
    {
        await using RuleHarness rules = await StartAsync("{record: r, expr: 'max(m) or vector(0)'}");

        await rules.StopAsync();
        for (int minute = 0; minute < 9; minute++)
        {
            rules.Advance();
        }

        await rules.RestartAsync(3, ("a", 1));
        await ResumeAsync(rules, MinutesBefore + 12 + 1);

        Assert.That(rules.Query("r[12m]", minutesAgo: 1), Is.EqualTo("r 1 1 1"));
    }

    [Test]
    public async Task Downtime_LongerThanThePeriod_StillMissesTheScrapedSeries()
    {
        await using RuleHarness rules = await StartAsync("{record: r, expr: 'max(m)'}, {record: s, expr: 'max(m) * max(scraped) or vector(0)'}");

        await rules.RestartAsync(400, ("a", 1));
        await ResumeAsync(rules, MinutesBefore + 360);

        Assert.That((Count(rules, "r", 400), Count(rules, "s", 400)), Is.EqualTo((359, 0)));
    }

    [Test]
    public async Task Start_BeforeTheScrapesHaveResumed_RecordsNoZeroAndRaisesNoAlert()
    {
        await using RuleHarness rules = await StartAsync("{record: r, expr: 'max(scraped) or vector(0)'}, {alert: Gone, expr: 'absent(scraped)'}");
        rules.MayResolveRestored = false;
        await rules.RestartAsync(12);

        await rules.StepAsync();
        Assert.That((rules.Query("r"), rules.Alerts.Length), Is.EqualTo(("", 0)));

        rules.MayResolveRestored = true;
        await rules.StepAsync();
        Assert.That((rules.Query("r"), rules.Alerts.Length), Is.EqualTo(("r 0", 1)), "the series has not returned");
    }

    [Test]
    public async Task Start_BeforeASenderCanHaveDeliveredItsBacklog_RecordsNoZero([Values(12, 90)] int downtime)
    {
        await using RuleHarness rules = await StartAsync("{record: r, expr: 'max(m) or vector(0)'}");
        rules.CatchUpDelay = TimeSpan.FromMinutes(2);
        await rules.RestartAsync(downtime);

        await rules.StepAsync();
        await rules.StepAsync(("a", 1));

        Assert.That(rules.Query("r[5m]"), Is.EqualTo("r 1"));
    }

    private static async Task<RuleHarness> StartAsync(string definitions)
    {
        RuleHarness rules = await RuleHarness.StartAsync(definitions);
        for (int minute = 0; minute < MinutesBefore; minute++)
        {
            await rules.StepAsync(("a", 1));
            rules.Write(LabelSet.OfMetric("scraped"), 1);
        }

        return rules;
    }

    private static async Task ResumeAsync(RuleHarness rules, int evaluations)
    {
        rules.Write(LabelSet.OfMetric("scraped"), 1, minutesAhead: 1);
        await rules.StepAsync(("a", 1));
        await rules.TickUntilAsync(() => rules.Query("sum(count_over_time(tsdb_rule_group_evaluated[1d]))") == $"{{}} {evaluations}");
    }

    private static int Count(RuleHarness rules, string metric, int minutes) =>
        rules.Query($"{metric}[{minutes}m]", minutesAgo: 1).Split(' ').Length - 1;
}
