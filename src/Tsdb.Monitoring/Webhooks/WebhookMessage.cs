using System.IO.Hashing;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Relabeling;
using Tsdb.Rules;

namespace Tsdb.Monitoring.Webhooks;

/// <summary>What one request to a webhook reports, in any format.</summary>
/// <param name="Receiver">The name of the webhook.</param>
/// <param name="ExternalUrl">The URL of this server.</param>
/// <param name="Alerts">At least one alert, each with different labels.</param>
internal sealed record WebhookMessage(string Receiver, string ExternalUrl, AlertNotification[] Alerts)
{
    public bool IsResolved => Alerts.All(alert => alert.IsResolved);

    public LabelSet CommonLabels => Intersect(Alerts.Select(alert => alert.Labels));

    public LabelSet CommonAnnotations => Intersect(Alerts.Select(AnnotationsOf));

    /// <summary>Equal only for messages about the same alerts. A receiver that tracks groups must not close one because a part of it has resolved.</summary>
    public string GroupKey => $"{Alerts.Aggregate(0UL, (key, alert) => key ^ XxHash64.HashToUInt64(alert.Labels.Canonical)):x16}";

    /// <summary>Returns the message of the test button.</summary>
    public static WebhookMessage Test(string receiver, string externalUrl, DateTimeOffset now)
    {
        Dictionary<string, string> annotations = new() { ["summary"] = "This is a test. Alerts will arrive here." };
        return new(receiver, externalUrl, [new(LabelSet.Of(("alertname", "TsdbTest")), annotations, now, now, IsResolved: false, externalUrl)]);
    }

    public static LabelSet AnnotationsOf(AlertNotification alert) => LabelMaps.ToSet(alert.Annotations.Where(text => text.Key.Length > 0));

    public static string StatusOf(bool isResolved) => isResolved ? "resolved" : "firing";

    public static string FingerprintOf(AlertNotification alert) => $"{XxHash64.HashToUInt64(alert.Labels.Canonical):x16}";

    private static LabelSet Intersect(IEnumerable<LabelSet> sets) =>
        sets.Aggregate((common, next) => LabelSet.Of([.. common.Intersect(next).Select(label => (label.Name, label.Value))]));
}
