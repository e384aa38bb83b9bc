using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.Model.Matching;
using Tsdb.Monitoring.Relabeling;
using Tsdb.Query.Results;
using Tsdb.Rules;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;
using Tsdb.Rules.Scheduling;
using Tsdb.Rules.Templates;

namespace Tsdb.Server.Monitoring;

/// <summary>Filters the state of rule groups, and converts it to the responses of the API. An empty filter selects everything.</summary>
/// <param name="IsAlerting">The kind of rule; null for both.</param>
/// <param name="Names">The names of rules.</param>
/// <param name="Groups">The names of groups.</param>
/// <param name="Files">The files.</param>
/// <param name="Selectors">Selectors of a rule's labels, as written.</param>
/// <param name="ExcludesAlerts">True to omit the alerts.</param>
internal sealed record RuleListing(
    bool? IsAlerting, IReadOnlyList<string> Names, IReadOnlyList<string> Groups, IReadOnlyList<string> Files,
    IReadOnlyList<IReadOnlyList<LabelMatcher>> Selectors, bool ExcludesAlerts)
{
    public static IEnumerable<ListedAlert> AlertsOf(IEnumerable<GroupStatus> groups) =>
        groups.SelectMany(group => group.Rules).SelectMany(rule => Describe(rule.Status.Alerts));

    /// <summary>Lists the groups that have a selected rule.</summary>
    public IEnumerable<ListedGroup> Select(IEnumerable<GroupStatus> groups) =>
        from status in groups
        where Allows(Groups, status.Group.Name) && Allows(Files, status.Group.File)
        let rules = status.Rules.Where(rule => Matches(rule.Rule)).Select(rule => Describe(status.Group, rule.Rule, rule.Status)).ToArray()
        where rules.Length > 0
        select new ListedGroup(
            status.Group.Name, status.Group.File, rules, status.Group.IntervalMs / 1000.0, status.Group.Limit, status.Statistics.LastDuration.TotalSeconds,
            TimeOf(status.Statistics.LastEvaluation), status.Group.Version);

    private static bool Allows(IReadOnlyList<string> filter, string value) => filter.Count == 0 || filter.Contains(value);

    private static Rfc3339Time TimeOf(DateTimeOffset? time) => time is { } known ? new(known, Decimals: 3) : new(default);

    private static string TextOf(AlertState state) => state.ToString().ToLowerInvariant();

    // Grafana matches a query with the ruler API's expression by their characters, which the canonical form can change: 60s becomes 1m.
    private static string QueryOf(RuleGroup group, Rule rule) =>
        !group.IsPosted || CharactersOf(rule.Query).SequenceEqual(CharactersOf(rule.Expression)) ? rule.Query : rule.Expression;

    private static IEnumerable<char> CharactersOf(string query) => query.Where(letter => !char.IsWhiteSpace(letter) && letter is not ('"' or '\'')).Order();

    private static Dictionary<string, string> MapOf(IEnumerable<RuleText> texts) => texts.ToDictionary(text => text.Name, text => text.Text);

    // Lazy, because each request would otherwise hold a copy of all alerts.
    private static IEnumerable<ListedAlert> Describe(IEnumerable<Alert> alerts) => alerts.OrderBy(alert => alert.Labels).Select(alert => new ListedAlert(
        LabelMaps.Of(alert.Labels), new(alert.Annotations), TextOf(alert.State), TimeOf(alert.ActiveAt),
        alert.KeepFiringSince is null ? null : TimeOf(alert.KeepFiringSince), ValueOf(alert.Value)));

    private static string ValueOf(double value) => !double.IsFinite(value)
        ? PrometheusNumber.ToText(value)
        : (double.IsNegative(value) ? "-" : "") + GoFloat.Format(Math.Abs(value), 'e', precision: null, keepsZeros: false);

    private bool Matches(Rule rule) => (IsAlerting ?? rule.IsAlerting) == rule.IsAlerting && Allows(Names, rule.Name) && (Selectors.Count == 0 || Selectors.Any(
        selector => selector.All(matcher => matcher.Matches(System.Text.Encoding.UTF8.GetBytes(MapOf(rule.Labels).GetValueOrDefault(matcher.Name, ""))))));

    private ListedRule Describe(RuleGroup group, Rule rule, RuleStatus status)
    {
        var listed = new ListedRule(
            State: null, rule.Name, QueryOf(group, rule), Duration: null, KeepFiringFor: null,
            rule.Labels.Count > 0 || rule.IsAlerting ? MapOf(rule.Labels) : null,
            Annotations: null, Alerts: null, status.LastEvaluation is null ? "unknown" : status.Error is null ? "ok" : "err",
            status.Error is null ? null : Failure.Translated(status.Error),
            status.Duration.TotalSeconds, TimeOf(status.LastEvaluation), rule.IsAlerting ? "alerting" : "recording", status.Warning, rule.Database,
            rule.Chart?.Written);
        return !rule.IsAlerting ? listed : listed with
        {
            State = TextOf(status.Alerts.Select(alert => alert.State).DefaultIfEmpty(AlertState.Inactive).Max()),
            Duration = rule.For.TotalSeconds,
            KeepFiringFor = rule.KeepFiringFor.TotalSeconds,
            Annotations = MapOf(rule.Annotations),
            Alerts = ExcludesAlerts ? [] : Describe(status.Alerts),
        };
    }
}
