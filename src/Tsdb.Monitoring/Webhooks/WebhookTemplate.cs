using System.Text.Json;
using System.Text.Json.Nodes;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Sources;
using Tsdb.Rules;
using Tsdb.Rules.Templates;

namespace Tsdb.Monitoring.Webhooks;

/// <summary>The operator's template for messages. What its actions print is escaped, so only its own text has structure. Thread-safe.</summary>
internal sealed class WebhookTemplate(Template template, bool isJson, TimeProvider time)
{
    /// <summary>Reads a template, and tries it on a firing and a resolved alert.</summary>
    /// <exception cref="ConfigurationException">It cannot be read, parsed or expanded.</exception>
    public static WebhookTemplate Load(string path, bool isJson, MonitoringServices services)
    {
        try
        {
            var loaded = new WebhookTemplate(Template.Parse(path, WholeFiles.ReadText(services.Files, Path.GetFullPath(path))), isJson, services.Time);
            var test = WebhookMessage.Test("webhook", "http://localhost", services.Time.GetUtcNow());
            loaded.Expand(test with { Alerts = [test.Alerts[0], test.Alerts[0] with { IsResolved = true }] });
            return loaded;
        }
        catch (Exception error) when (error is IOException or TemplateException or FormatException)
        {
            throw new ConfigurationException($"The webhook template {path} cannot be used: {error.Message}");
        }
    }

    /// <exception cref="FormatException">The expansion fails, is empty, or is not the JSON that it should be.</exception>
    public string Expand(WebhookMessage message)
    {
        var data = new TemplateData(
            message.CommonLabels, double.NaN, LabelSet.Empty, message.ExternalUrl, time.GetUtcNow().ToUnixTimeMilliseconds(),
            (_, _) => throw new NotSupportedException("a webhook cannot run queries; use an annotation"))
        {
            Root = ValueOf(message),
            Escape = isJson ? value => JsonValue.Create(value).ToJsonString()[1..^1] : WebhookText.OneLine,
        };
        string text = template.Expand(data, out bool hasFailed, CancellationToken.None).Trim();
        if (hasFailed || text is "")
        {
            throw new FormatException(hasFailed ? text : "the result is empty");
        }

        try
        {
            return isJson ? JsonElement.Parse(text).GetRawText() : text;
        }
        catch (JsonException error)
        {
            throw new FormatException($"the result is not JSON at line {error.LineNumber + 1}, byte {error.BytePositionInLine + 1}");
        }
    }

    private static SortedDictionary<string, object?> ValueOf(WebhookMessage message) => new(StringComparer.Ordinal)
    {
        ["Status"] = WebhookMessage.StatusOf(message.IsResolved),
        ["Receiver"] = message.Receiver,
        ["CommonLabels"] = message.CommonLabels,
        ["CommonAnnotations"] = message.CommonAnnotations,
        ["ExternalURL"] = message.ExternalUrl,
        ["Alerts"] = message.Alerts.Select(ValueOf).ToArray<object>(),
    };

    private static SortedDictionary<string, object?> ValueOf(AlertNotification alert) => new(StringComparer.Ordinal)
    {
        ["Status"] = WebhookMessage.StatusOf(alert.IsResolved),
        ["Labels"] = alert.Labels,
        ["Annotations"] = WebhookMessage.AnnotationsOf(alert),
        ["StartsAt"] = ValueOf(alert.StartsAt),
        ["EndsAt"] = alert.IsResolved ? ValueOf(alert.EndsAt) : null,
        ["GeneratorURL"] = alert.GeneratorUrl,
        ["Fingerprint"] = WebhookMessage.FingerprintOf(alert),
    };

    private static GoTime ValueOf(DateTimeOffset time) => new((time - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick);
}
