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
    /// <summary>True if it has printed a field that does not exist, as it was tried or since.</summary>
    public bool PrintsNoValue { get; private set; }

    /// <summary>Reads a template, and tries it on a firing and a resolved alert.</summary>
    /// <exception cref="ConfigurationException">It cannot be read, parsed or expanded.</exception>
    public static WebhookTemplate Load(string path, WebhookConfig config, MonitoringServices services)
    {
        try
        {
            var template = Template.Parse(path, WholeFiles.ReadText(services.Files, Path.GetFullPath(path)), isMessage: true);
            var loaded = new WebhookTemplate(template, config.Format == WebhookConfig.Json, services.Time);
            var test = WebhookMessage.Test("webhook", "http://localhost", services.Time.GetUtcNow());
            AlertNotification[] both = [test.Alerts[0], test.Alerts[0] with { IsResolved = true }];
            AlertNotification[][] trials = config.IsPerAlert ? [both[..1], both[1..]] : [both];
            Array.ForEach(trials, alerts => loaded.Expand(test with { Alerts = alerts }));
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
            Root = MessageValues.Of(message),
            Methods = MessageValues.Call,
            Escape = Escape,
        };
        string text = template.Expand(data, out bool hasFailed, CancellationToken.None).Trim();
        if (hasFailed || text is "")
        {
            throw new FormatException(hasFailed ? text : "the result is empty; a define needs a template action that calls it");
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

    private string Escape(string value)
    {
        PrintsNoValue |= value == TemplateValues.NoValue;
        return isJson ? JsonValue.Create(value).ToJsonString()[1..^1] : WebhookText.OneLine(value);
    }
}
