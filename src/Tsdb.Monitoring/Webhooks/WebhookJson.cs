using System.Text.Json.Nodes;
using Tsdb.Model.Labels;
using Tsdb.Rules;

namespace Tsdb.Monitoring.Webhooks;

/// <summary>Writes version 4 of the JSON that Alertmanager posts to a webhook.</summary>
internal static class WebhookJson
{
    public static string Of(WebhookMessage message) => new JsonObject
    {
        ["version"] = "4",
        ["groupKey"] = message.GroupKey,
        ["truncatedAlerts"] = message.Unlisted,
        ["status"] = WebhookMessage.StatusOf(message.IsResolved),
        ["receiver"] = message.Receiver,
        ["groupLabels"] = Of(message.GroupLabels),
        ["commonLabels"] = Of(message.CommonLabels),
        ["commonAnnotations"] = Of(message.CommonAnnotations),
        ["externalURL"] = message.ExternalUrl,
        ["alerts"] = new JsonArray([.. message.Alerts.Select(Of)]),
    }.ToJsonString();

    private static JsonObject Of(AlertNotification alert) => new()
    {
        ["status"] = WebhookMessage.StatusOf(alert.IsResolved),
        ["labels"] = Of(alert.Labels),
        ["annotations"] = new JsonObject(alert.Annotations.Select(text => KeyValuePair.Create(text.Key, (JsonNode?)text.Value))),
        ["startsAt"] = alert.StartsAt.UtcDateTime,
        ["endsAt"] = (alert.IsResolved ? alert.EndsAt : DateTimeOffset.MinValue).UtcDateTime,
        ["generatorURL"] = alert.GeneratorUrl,
        ["fingerprint"] = WebhookMessage.FingerprintOf(alert),
    };

    private static JsonObject Of(LabelSet labels) => new(labels.Select(label => KeyValuePair.Create(label.Name, (JsonNode?)label.Value)));
}
