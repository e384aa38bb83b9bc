using System.Collections.ObjectModel;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Monitoring.Notifying;
using Tsdb.Monitoring.Relabeling;
using Tsdb.Monitoring.Silences;
using Tsdb.Rules;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Server.Monitoring;

/// <summary>Describes the webhooks of a tenant, with the rules that their matchers cover. Safe for concurrent use.</summary>
/// <remarks>Only the definitions of the rules count, so the answer is known before anything fires, and is the same on every node.</remarks>
internal sealed class WebhookListing(AlertingService alerting, RuleService rules)
{
    public WebhookList List(string tenant)
    {
        RuleLabels[] alerts = LabelsOfRules(tenant);
        return new([.. WebhooksOf(tenant).Select(webhook => StatusOf(webhook, alerts, webhook.Error))]);
    }

    /// <summary>Sends a test message to each webhook, whatever its matchers.</summary>
    public async Task<WebhookList> TestAsync(string tenant)
    {
        RuleLabels[] alerts = LabelsOfRules(tenant);
        return new(await Task.WhenAll(WebhooksOf(tenant).Select(async webhook => StatusOf(webhook, alerts, await webhook.TestAsync()))));
    }

    /// <summary>Returns which alerts each webhook gets, and how it groups them.</summary>
    public (string Name, string[] Matchers, bool IsPerAlert)[] RoutesOf(string tenant) =>
        Array.ConvertAll(WebhooksOf(tenant), webhook => (webhook.Name, MatchersOf(webhook), webhook.Options.Config.IsPerAlert));

    private static string[] MatchersOf(WebhookSender webhook) => Array.ConvertAll(webhook.Options.Config.Matchers, matcher => matcher.ToString());

    private static string[] Sorted(IEnumerable<string> names) => [.. names.Distinct().Order(StringComparer.Ordinal)];

    private static WebhookStatus StatusOf(WebhookSender webhook, RuleLabels[] alerts, string? error)
    {
        LabelMatcher[] matchers = webhook.Options.Config.Matchers;
        (string Name, string[] Open)[] reachable =
        [
            .. from alert in alerts
               where !matchers.Any(alert.Contradicts)
               select (alert.Name, matchers.Where(alert.LeavesOpen).Select(matcher => matcher.Name).ToArray()),
        ];
        return new WebhookStatus(
            webhook.Name, webhook.Options.Config.Format, webhook.Queued, MatchersOf(webhook),
            Rules: Sorted(from rule in reachable where rule.Open is [] select rule.Name),
            UndecidedRules: Sorted(from rule in reachable where rule.Open is not [] select rule.Name),
            UndecidedLabels: Sorted(reachable.SelectMany(rule => rule.Open)), error);
    }

    // With up{job="shop"} == 0, every alert has job="shop", unless the rule sets that label.
    private static LabelSet FixedLabelsOf(Rule rule)
    {
        Dictionary<string, string> labels = [];
        foreach (LabelMatcher matcher in rule.Inputs.OfResult.Where(matcher => matcher.Type == MatchType.Equal))
        {
            labels[matcher.Name] = matcher.Value;
        }

        foreach (RuleText label in rule.Labels)
        {
            labels[label.Name] = label.Template is null ? label.Text : "";
        }

        labels[AlertSeries.NameLabel] = rule.Name;
        return LabelMaps.ToSet(labels);
    }

    private WebhookSender[] WebhooksOf(string tenant) => alerting.Notifier.WebhooksOf(AlertingService.LabelOf(tenant));

    private RuleLabels[] LabelsOfRules(string tenant) => WebhooksOf(tenant) is [] ? [] :
    [
        .. from rule in rules.GroupsOf(tenant).SelectMany(one => one.Rules)
           where rule.IsAlerting
           let alert = new AlertNotification(FixedLabelsOf(rule), ReadOnlyDictionary<string, string>.Empty, default, default, IsResolved: false, "")
           let sent = alerting.Notifier.Address(new QueuedAlert(AlertingService.LabelOf(tenant) ?? "", alert))
           where sent is not null
           select new RuleLabels(rule.Name, sent.Alert.Labels, [.. from label in rule.Labels where label.Template is not null select label.Name]),
    ];

    /// <summary>What is known of the labels with which the alerts of a rule are sent.</summary>
    private sealed record RuleLabels(string Name, LabelSet Fixed, string[] Templated)
    {
        public bool Contradicts(LabelMatcher matcher) => !Meets(matcher) && !LeavesOpen(matcher);

        // A rule without a severity meets severity!=critical, but only its series can meet severity=critical.
        public bool LeavesOpen(LabelMatcher matcher) => Templated.Contains(matcher.Name) || (Fixed[matcher.Name].Length == 0 && !Meets(matcher));

        private bool Meets(LabelMatcher matcher) => AlertMatchers.AllMatch([matcher], Fixed);
    }
}
