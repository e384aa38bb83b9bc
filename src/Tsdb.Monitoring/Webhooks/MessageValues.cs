using Tsdb.Model.Labels;
using Tsdb.Rules;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Templates;
using Fields = System.Collections.Generic.SortedDictionary<string, object?>;

namespace Tsdb.Monitoring.Webhooks;

/// <summary>What a template can read of a message: the fields and methods that Alertmanager's templates have.</summary>
internal static class MessageValues
{
    public static Fields Of(WebhookMessage message) => new(StringComparer.Ordinal)
    {
        ["Status"] = WebhookMessage.StatusOf(message.IsResolved),
        ["Receiver"] = message.Receiver,
        ["GroupKey"] = message.GroupKey,
        ["GroupLabels"] = Shorten(message.GroupLabels, message),
        ["CommonLabels"] = Shorten(message.CommonLabels, message),
        ["CommonAnnotations"] = message.CommonAnnotations,
        ["ExternalURL"] = message.ExternalUrl,
        ["TruncatedAlerts"] = new GoInteger(message.Unlisted),
        ["Alerts"] = message.Alerts.Select(alert => Of(alert, message)).ToArray<object>(),
    };

    /// <summary>Calls a method of a list of alerts, of labels or of their pairs; returns null if there is none. A label hides a method of its name.</summary>
    public static object? Call(object? receiver, string name, object?[] arguments) => (receiver, name, arguments) switch
    {
        (object[] alerts, "Firing" or "Resolved", []) =>
            Array.FindAll(alerts, alert => Equals(FieldOf(alert, "Status"), WebhookMessage.StatusOf(name == "Resolved"))),
        (object[] pairs, "Names" or "Values", []) => Array.ConvertAll(pairs, pair => FieldOf(pair, name[..^1]) ?? ""),
        (LabelSet labels, _, []) when labels[name].Length > 0 => null,
        (LabelSet labels, "SortedPairs", []) => PairsOf(labels),
        (LabelSet labels, "Names" or "Values", []) => Call(PairsOf(labels), name, []),
        (LabelSet labels, "Remove", [object[] names]) =>
            LabelSet.Of([.. labels.Where(label => !names.Contains(label.Name)).Select(label => (label.Name, label.Value))]),
        _ => null,
    };

    private static object? FieldOf(object item, string name) => (item as Fields)?.GetValueOrDefault(name);

    private static object[] PairsOf(LabelSet labels) =>
    [
        .. labels.OrderBy(label => label.Name != AlertSeries.NameLabel)
            .Select(label => new Fields(StringComparer.Ordinal) { ["Name"] = label.Name, ["Value"] = label.Value }),
    ];

    private static Fields Of(AlertNotification alert, WebhookMessage message) => new(StringComparer.Ordinal)
    {
        ["Status"] = WebhookMessage.StatusOf(alert.IsResolved),
        ["Labels"] = Shorten(alert.Labels, message),
        ["Annotations"] = WebhookMessage.AnnotationsOf(alert),
        ["StartsAt"] = Of(alert.StartsAt),
        ["EndsAt"] = alert.IsResolved ? Of(alert.EndsAt) : GoTime.Zero,
        ["GeneratorURL"] = alert.GeneratorUrl,
        ["Fingerprint"] = WebhookMessage.FingerprintOf(alert),
    };

    // Only here, because the fingerprint and the key of the group must stay those of the whole labels.
    private static LabelSet Shorten(LabelSet labels, WebhookMessage message) => labels.Canonical.Length <= message.MaxTextBytes
        ? labels
        : LabelSet.Of([.. labels.Select(label => (label.Name, WebhookText.Shorten(label.Value, message.MaxTextBytes)))]);

    private static GoTime Of(DateTimeOffset time) => new((time - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick);
}
