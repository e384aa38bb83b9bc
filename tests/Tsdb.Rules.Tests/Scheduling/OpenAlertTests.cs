using Tsdb.Model.Labels;
using Tsdb.Model.Samples;

namespace Tsdb.Rules.Tests.Scheduling;

/// <summary>A sink in which alerts do not expire gets each resolution, and no false one.</summary>
public sealed class OpenAlertTests
{
    private const string Warm = "{alert: Warm, expr: 'last_over_time(m[7d]) > 0', annotations: {summary: 'at {{ $value }}'}}";

    [Test]
    public async Task Restart_AfterAResolution_SendsItAgainUntilItIsDelivered()
    {
        DateTimeOffset? undelivered = null;
        await using RuleHarness rules = await StartFiringAsync(() => undelivered);
        DateTimeOffset firedAt = rules.Now;
        undelivered = firedAt.AddMinutes(1);
        for (int minute = 0; minute < 20; minute++)
        {
            await rules.StepAsync(("a", -18));
        }

        await rules.SentAsync();
        await rules.RestartAsync(10);
        AlertNotification sent = (await rules.SentAsync()).Single();
        Assert.That((sent.IsResolved, sent.StartsAt, sent.Annotations["summary"]), Is.EqualTo((true, firedAt, "at 3")));
        Assert.That(rules.Alerts, Is.Empty);

        undelivered = null;
        await rules.StepAsync();
        await rules.SentAsync();
        await rules.RestartAsync(1);
        Assert.That(await rules.SentAsync(), Is.Empty);
    }

    [Test]
    public async Task Restart_RecoveryIsDatedBeforeTheLastEvaluation_Resolves()
    {
        await using RuleHarness rules = await StartFiringAsync(() => null);
        await rules.StepAsync();
        rules.Write(LabelSet.OfMetric("m", ("id", "a")), -18);

        await rules.RestartAsync(0);
        await rules.StepAsync();

        Assert.That((await rules.SentAsync()).Count(alert => alert.IsResolved), Is.EqualTo(1));
    }

    [Test]
    public async Task Restart_OtherStateIsMissing_DoesNotResolve()
    {
        await using RuleHarness rules = await StartFiringAsync(() => null);
        await rules.StopAsync();
        rules.Advance();
        rules.Write(LabelSet.OfMetric("ALERTS_FOR_STATE", ("alertname", "Warm"), ("id", "a")), StalenessMarker.Value);

        await rules.RestartAsync(0);
        await rules.StepAsync();

        Assert.That((await rules.SentAsync()).Select(alert => alert.IsResolved), Is.EqualTo([false]));
    }

    [Test]
    public async Task Restart_ResolutionOfAnotherOwner_IsNotSent()
    {
        await using RuleHarness rules = await StartFiringAsync(() => null);
        Assert.That(rules.Query("tsdb_alert_open"), Does.Contain("4c285563d851e273"), "The hash is a stored format.");
        rules.Write(LabelSet.OfMetric("tsdb_alert_open", ("alertname", "Warm"), ("id", "a"), ("site", "b"), ("tsdb_owner", "4c285563d851e273")), -1);

        await rules.RestartAsync(1);

        Assert.That((await rules.SentAsync()).Select(alert => alert.IsResolved), Is.EqualTo([false]));
    }

    [TestCase("m > 0")]
    [TestCase("""m > 0 or (NaN * max without (alertname, alertstate) (ALERTS{alertname="A", alertstate="firing"}) unless m <= 0)""")]
    public async Task Evaluate_DataWasUnavailableBeyondTheLookback_ResolvesOnlyWithASample(string expression)
    {
        await using RuleHarness rules = await RuleHarness.StartAsync($"{{alert: A, expr: '{expression}'}}");
        await rules.StepAsync(("a", 3));
        for (int minute = 0; minute < 14; minute++)
        {
            rules.Unavailable = minute < 10 ? "m > 0" : null;
            await rules.StepAsync();
        }

        Assert.That((await rules.SentAsync()).Select(alert => alert.IsResolved), Is.Not.Empty.And.All.False);
        await rules.StepAsync(("a", 0));
        Assert.That((await rules.SentAsync()).Select(alert => alert.IsResolved), Is.EqualTo([true]));
    }

    [Test]
    public async Task Evaluate_QueryNeedsCorruptData_RepeatsTheFiringAlert()
    {
        await using RuleHarness rules = await RuleHarness.StartAsync("{alert: A, expr: m > 0}");
        await rules.StepAsync(("a", 3));
        await rules.SentAsync(1);
        (rules.Unavailable, rules.Outage) = ("m > 0", new Query.Errors.QueryExecutionException("the query needs corrupt data: samples are missing"));

        for (int minute = 0; minute < 3; minute++)
        {
            await rules.StepAsync();
        }

        Assert.That((await rules.SentAsync()).Select(alert => alert.IsResolved), Is.Not.Empty.And.All.False);
    }

    private static async Task<RuleHarness> StartFiringAsync(Func<DateTimeOffset?> oldestUndelivered)
    {
        RuleHarness rules = await RuleHarness.StartAsync(Warm);
        rules.OldestUndelivered = oldestUndelivered;
        await rules.RestartAsync(0);
        await rules.StepAsync(("a", 3));
        await rules.SentAsync(1);
        return rules;
    }
}
