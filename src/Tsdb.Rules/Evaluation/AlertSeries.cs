using System.IO.Hashing;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Evaluation;

/// <summary>Converts between the labels of an alert and the series that store its state.</summary>
internal static class AlertSeries
{
    public const string Alerts = "ALERTS";
    public const string ForState = "ALERTS_FOR_STATE";
    public const string NameLabel = "alertname";
    public const string StateLabel = "alertstate";
    public const string Open = "tsdb_alert_open";
    public const string OwnerLabel = "tsdb_owner";

    /// <summary>Returns an alert's series of <c>ALERTS_FOR_STATE</c>. As in Prometheus, a label that expanded to nothing keeps its template.</summary>
    public static LabelSet ForStateOf(LabelSet alert, Rule rule, LabelSetBuilder scratch) => new LabelOverrides(
        [(LabelNames.MetricName, ForState), .. rule.Labels.Where(label => alert[label.Name].Length == 0).Select(label => (label.Name, label.Text))])
        .Apply(alert, scratch);

    /// <summary>Returns the series of <c>ALERTS</c> that belongs to one of <c>ALERTS_FOR_STATE</c>.</summary>
    public static LabelSet AlertsOf(LabelSet forState, AlertState state, LabelSetBuilder scratch) =>
        new LabelOverrides((LabelNames.MetricName, Alerts), (StateLabel, state == AlertState.Firing ? "firing" : "pending")).Apply(forState, scratch);

    /// <summary>
    /// Returns the series that lasts from an alert's firing to the delivery of its resolution. Format: docs/formats/state-records.md#rule-state.
    /// </summary>
    /// <remarks>The hash proves that it is this rule's, and not a copy with the external labels of another server.</remarks>
    public static LabelSet OpenOf(LabelSet alert, Rule rule, EvaluationRun run) =>
        new LabelOverrides((LabelNames.MetricName, Open), (OwnerLabel, OwnerOf(alert, rule, run.Group))).Apply(alert, run.Scratch);

    /// <summary>Returns the value of <see cref="OwnerLabel"/>, in version 1. It makes the formatter's output a stored format.</summary>
    public static string OwnerOf(LabelSet alert, Rule rule, RuleGroup group) =>
        $"{XxHash64.HashToUInt64([.. System.Text.Encoding.UTF8.GetBytes($"{group.Key}\n{rule.Query}\n"), .. alert.Canonical]):x16}";

    /// <summary>The inverse of <see cref="ForStateOf"/>.</summary>
    public static LabelSet AlertOf(LabelSet forState, Rule rule, LabelSetBuilder scratch) => new LabelOverrides(
        [(LabelNames.MetricName, ""), .. rule.Labels.Where(one => one.Template is not null && forState[one.Name] == one.Text).Select(one => (one.Name, ""))])
        .Apply(forState, scratch);

    /// <summary>Returns true if a rule can have produced an alert, judging by its name and its constant labels.</summary>
    public static bool CanProduce(Rule rule, LabelSet alert) => rule.IsAlerting && alert[NameLabel] == rule.Name
        && rule.Labels.All(label => label.Template is not null || label.Name == NameLabel || alert[label.Name] == label.Text);

    /// <summary>Returns the matchers that the present expression of a rule imposes on the labels and the series of its alerts.</summary>
    public static IEnumerable<LabelMatcher> MatchersOf(Rule rule) => rule.Inputs.OfResult.Where(
        matcher => matcher.Name is not (NameLabel or StateLabel or OwnerLabel) && !rule.Labels.Any(label => label.Name == matcher.Name));

    /// <summary>Returns true if an alert satisfies <see cref="MatchersOf"/>.</summary>
    public static bool IsSelected(Rule rule, LabelSet alert) =>
        MatchersOf(rule).All(matcher => matcher.Matches(System.Text.Encoding.UTF8.GetBytes(alert[matcher.Name])));
}
