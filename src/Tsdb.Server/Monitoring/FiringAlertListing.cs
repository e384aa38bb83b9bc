using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Monitoring.Notifying;
using Tsdb.Monitoring.Relabeling;
using Tsdb.Monitoring.Silences;
using Tsdb.Monitoring.Webhooks;
using Tsdb.Rules;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Monitoring;

/// <summary>Describes the firing alerts of this node's rules as an Alertmanager would that had received them.</summary>
internal sealed class FiringAlertListing(
    RuleService rules, AlertingService alerting, SilenceStore silences, ExternalUrl externalUrl, ServerOptions options, TimeProvider time)
{
    private const int ResendsUntilExpiry = 4; // as a rule tells an Alertmanager

    /// <summary>Lists those of a tenant that meet some matchers.</summary>
    public IEnumerable<FiringAlert> List(Tenant tenant, LabelMatcher[] filter) => Describe(tenant, filter).Select(described => described.Alert);

    /// <summary>Lists the same alerts in the groups of their webhooks.</summary>
    public IEnumerable<AlertGroup> ListGroups(Tenant tenant, LabelMatcher[] filter) =>
        from described in Describe(tenant, filter)
        from webhook in described.Webhooks.DefaultIfEmpty()
        let labels = webhook is { Options.Config.IsPerAlert: true } ? described.Sent.Alert.Labels : described.Sent.GroupLabels
        group described.Alert by (Receiver: webhook?.Name ?? AlertReceiver.NoneName, Labels: labels) into alerts
        select new AlertGroup(LabelMaps.Of(alerts.Key.Labels), RouteLabels: [], new AlertReceiver(alerts.Key.Receiver), [.. alerts]);

    private static Rfc3339Time TimeOf(DateTimeOffset time) => new(time, Decimals: 3);

    private static FiringStatus StatusOf(LabelSet alert, ActiveSilences active)
    {
        string[] ids = [.. active.Matching(alert).Select(silence => silence.Id).Order(StringComparer.Ordinal)];
        return new FiringStatus(ids.Length > 0 ? "suppressed" : "active", ids, InhibitedBy: [], MutedBy: []);
    }

    private IEnumerable<(FiringAlert Alert, QueuedAlert Sent, WebhookSender[] Webhooks)> Describe(Tenant tenant, LabelMatcher[] filter)
    {
        string? label = AlertingService.LabelOf(tenant.Name);
        WebhookSender[] webhooks = alerting.Notifier.WebhooksOf(label);
        ActiveSilences active = silences.Of(tenant.Id).ActiveAt(time.GetUtcNow());
        return
            from own in NotificationsOf(tenant)
            let sent = alerting.Notifier.Address(new QueuedAlert(label ?? "", own.Alert))
            where sent is not null && AlertMatchers.AllMatch(filter, sent.Alert.Labels)
            let takers = Array.FindAll(webhooks, webhook => webhook.Takes(sent))
            let alert = new FiringAlert(
                LabelMaps.Of(sent.Alert.Labels), new(sent.Alert.Annotations), WebhookMessage.FingerprintOf(sent.Alert), TimeOf(sent.Alert.StartsAt),
                TimeOf(own.EvaluatedAt), TimeOf(sent.Alert.EndsAt), sent.Alert.GeneratorUrl,
                Array.ConvertAll(takers, webhook => new AlertReceiver(webhook.Name)), StatusOf(sent.Alert.Labels, active),
                own.Alert.Labels.Equals(sent.Alert.Labels) ? null : LabelMaps.Of(own.Alert.Labels))
            select (alert, sent, takers);
    }

    private IEnumerable<(AlertNotification Alert, DateTimeOffset EvaluatedAt)> NotificationsOf(Tenant tenant) =>
        from status in rules.Snapshot(tenant)
        let validFor = ResendsUntilExpiry * TimeSpan.FromMilliseconds(Math.Max(options.Monitoring.ResendDelay.TotalMilliseconds, status.Group.IntervalMs))
        from rule in status.Rules
        let url = externalUrl.Text.TrimEnd('/') + rule.Rule.Link
        let evaluatedAt = rule.Status.LastEvaluation ?? time.GetUtcNow()
        from alert in rule.Status.Alerts
        where alert.State == AlertState.Firing
        select (new AlertNotification(alert.Labels, alert.Annotations, alert.FiredAt ?? alert.ActiveAt, evaluatedAt + validFor, IsResolved: false, url),
            evaluatedAt);
}
