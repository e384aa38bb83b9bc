using System.IO.Hashing;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Relabeling;
using Tsdb.Rules;
using Tsdb.Rules.Templates;

namespace Tsdb.Monitoring.Webhooks;

/// <summary>What one request to a webhook reports, in any format.</summary>
/// <param name="Receiver">The name of the webhook.</param>
/// <param name="ExternalUrl">The URL of this server.</param>
/// <param name="Alerts">At least one alert, each with different labels.</param>
internal sealed record WebhookMessage(string Receiver, string ExternalUrl, AlertNotification[] Alerts)
{
    /// <summary>The labels that make its alerts a group; empty if they are unrelated.</summary>
    public LabelSet GroupLabels { get; init; } = LabelSet.Empty;

    /// <summary>The number of further alerts in the group that have not ended for the receiver.</summary>
    public int Unlisted { get; init; }

    /// <summary>The size to which the texts of its alerts are cut, in UTF-8, after the receiver has rejected longer ones.</summary>
    public int MaxTextBytes { get; init; } = int.MaxValue;

    /// <summary>True if the whole group has ended.</summary>
    public bool IsResolved => Unlisted == 0 && Alerts.All(alert => alert.IsResolved);

    public LabelSet CommonLabels => Intersect(Alerts.Select(alert => alert.Labels));

    public LabelSet CommonAnnotations => Intersect(Alerts.Select(AnnotationsOf));

    /// <summary>The key that an Alertmanager with one route gives the group.</summary>
    public string GroupKey => $"{{}}:{{{string.Join(", ", GroupLabels.Select(label => $"{label.Name}={GoText.Quote(label.Value)}"))}}}";

    /// <summary>Returns the message of the test button.</summary>
    public static WebhookMessage Test(string receiver, string externalUrl, DateTimeOffset now)
    {
        Dictionary<string, string> annotations = new() { ["summary"] = "This is a test. Alerts will arrive here." };
        var labels = LabelSet.Of(("alertname", "TsdbTest"));
        return new(receiver, externalUrl, [new(labels, annotations, now, now, IsResolved: false, externalUrl)]) { GroupLabels = labels };
    }

    /// <summary>Returns the message with only its first alerts.</summary>
    public WebhookMessage Take(int count) => this with { Alerts = Alerts[..count], Unlisted = Unlisted + Alerts.Length - count };

    /// <summary>Returns an alert with its annotations and its link within <see cref="MaxTextBytes"/>.</summary>
    public AlertNotification Shorten(AlertNotification alert) => MaxTextBytes == int.MaxValue ? alert : alert with
    {
        Annotations = alert.Annotations.ToDictionary(text => text.Key, text => WebhookText.Shorten(text.Value, MaxTextBytes)),
        GeneratorUrl = alert.GeneratorUrl.Length > MaxTextBytes ? $"{ExternalUrl}/alerts" : alert.GeneratorUrl,
    };

    public static LabelSet AnnotationsOf(AlertNotification alert) => LabelMaps.ToSet(alert.Annotations.Where(text => text.Key.Length > 0));

    public static string StatusOf(bool isResolved) => isResolved ? "resolved" : "firing";

    public static string FingerprintOf(AlertNotification alert) => $"{XxHash64.HashToUInt64(alert.Labels.Canonical):x16}";

    private static LabelSet Intersect(IEnumerable<LabelSet> sets) =>
        sets.Aggregate((common, next) => LabelSet.Of([.. common.Intersect(next).Select(label => (label.Name, label.Value))]));
}
