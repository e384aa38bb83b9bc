using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Tsdb.Monitoring.Sources;
using static System.Text.Encoding;

namespace Tsdb.Monitoring.Webhooks;

/// <summary>Turns messages into the requests of one webhook, within the limits of its format. Thread-safe.</summary>
/// <param name="config">The webhook.</param>
/// <param name="services">The services.</param>
/// <param name="onTemplateFailed">Gets the reason when a message is sent without the template.</param>
internal sealed class WebhookEncoder(WebhookConfig config, MonitoringServices services, Action<string> onTemplateFailed)
{
    private const int MaxNtfyBytes = 4000; // from 4,096, ntfy turns a message into an attachment
    private const int MaxSlackBytes = 3000; // the characters of a text object
    private const int MaxJsonBytes = 1_000_000; // below the default limit of nginx
    private const int MaxLinkLength = 1000;
    private const int FirstCutBytes = 3600; // Telegram takes 4,096 characters, Discord 2,000 and PagerDuty 1,024
    private const int LastCutBytes = 50;

    private readonly WebhookTemplate? _template =
        config.TemplatePath is { } path ? WebhookTemplate.Load(path, config, services) : null;

    /// <inheritdoc cref="WebhookTemplate.PrintsNoValue"/>
    public bool PrintsNoValue => _template?.PrintsNoValue == true;

    private int MaxBytes => config.Format switch
    {
        WebhookConfig.Ntfy => MaxNtfyBytes,
        WebhookConfig.Slack => MaxSlackBytes,
        _ => MaxJsonBytes,
    };

    /// <summary>Returns the message with as many of its first alerts as fit in one request, and at least one.</summary>
    /// <remarks>A template for a text gets all alerts, since it may count them. Its text is cut instead.</remarks>
    public WebhookMessage Fit(WebhookMessage message)
    {
        if (config.Format is WebhookConfig.Ntfy or WebhookConfig.Slack && Expand(message, onFailed: null) is not null)
        {
            return message;
        }

        while (message.Alerts.Length > 1 && UTF8.GetByteCount(TextOf(message, onFailed: null)) is int bytes && bytes > MaxBytes)
        {
            int count = (int)((long)message.Alerts.Length * MaxBytes / bytes);
            message = message.Take(Math.Max(count, message.Alerts.Length / 2));
        }

        return message;
    }

    /// <summary>Returns the message with its longest texts cut in half; null if that no longer changes it.</summary>
    public WebhookMessage? Shorten(WebhookMessage message)
    {
        string text = TextOf(message, onFailed: null);
        for (int bytes = Math.Min(message.MaxTextBytes / 2, FirstCutBytes); bytes >= LastCutBytes; bytes /= 2)
        {
            if (message with { MaxTextBytes = bytes } is var shorter && TextOf(shorter, onFailed: null) != text)
            {
                return shorter;
            }
        }

        return null;
    }

    /// <summary>Returns the request, which the caller disposes. A text that is too long for a preset is cut.</summary>
    public HttpRequestMessage Encode(WebhookMessage message)
    {
        string text = TextOf(message, onTemplateFailed);
        return config.Format switch
        {
            WebhookConfig.Ntfy => ForNtfy(message, WebhookText.Shorten(text, MaxBytes)),
            WebhookConfig.Slack => ForSlack(message, WebhookText.Shorten(text, MaxBytes)),
            _ => Post(text, new("application/json")),
        };
    }

    // Slack's mentions and links are in angle brackets. It decodes no other entities.
    private static string EscapeSlack(string text) =>
        text.Replace("&", "&amp;", StringComparison.Ordinal).Replace("<", "&lt;", StringComparison.Ordinal).Replace(">", "&gt;", StringComparison.Ordinal);

    // An encoded word of RFC 2047, which ntfy decodes once.
    private static string EscapeHeader(string text) => System.Text.Ascii.IsValid(text) && !text.Contains("=?", StringComparison.Ordinal)
        ? text
        : $"=?UTF-8?B?{System.Convert.ToBase64String(UTF8.GetBytes(text))}?=";

    private static string LinkOf(WebhookMessage message) =>
        message.Alerts.Select(alert => alert.GeneratorUrl).Distinct().ToArray() is [{ Length: <= MaxLinkLength } only] ? only : $"{message.ExternalUrl}/alerts";

    private string TextOf(WebhookMessage message, Action<string>? onFailed)
    {
        message = message with { Alerts = Array.ConvertAll(message.Alerts, message.Shorten) };
        string text = Expand(message, onFailed) ?? (config.Format == WebhookConfig.Json ? WebhookJson.Of(message) : WebhookText.BodyOf(message));
        return config.Format == WebhookConfig.Slack ? EscapeSlack(text) : text;
    }

    // Null without a template, or if it fails: the alerts must still go out.
    private string? Expand(WebhookMessage message, Action<string>? onFailed)
    {
        try
        {
            return _template?.Expand(message);
        }
        catch (FormatException error)
        {
            onFailed?.Invoke(error.Message);
            return null;
        }
    }

    private HttpRequestMessage ForNtfy(WebhookMessage message, string text)
    {
        HttpRequestMessage request = Post(text, new("text/plain", "utf-8"));
        request.Headers.Add("X-Title", EscapeHeader(WebhookText.TitleOf(message)));
        request.Headers.Add("X-Tags", WebhookText.IsWarning(message) ? "warning" : "white_check_mark");
        request.Headers.Add("X-Click", EscapeHeader(LinkOf(message)));
        return request;
    }

    // Only in plain_text does Slack leave @here, bare URLs and asterisks alone. Beside blocks, the member "text" is just the push notification.
    private HttpRequestMessage ForSlack(WebhookMessage message, string text)
    {
        var body = new JsonObject
        {
            ["text"] = EscapeSlack(WebhookText.TitleOf(message)),
            ["mrkdwn"] = false,
            ["unfurl_links"] = false,
            ["unfurl_media"] = false,
            ["blocks"] = new JsonArray([
                Section(new() { ["type"] = "plain_text", ["text"] = text, ["emoji"] = false }),
                Link(LinkOf(message), "Open"),
                .. WebhookText.RunbooksOf(message).Select((url, index) => Link(url, index == 0 ? "Runbook" : $"Runbook {index + 1}"))]),
        };
        return Post(body.ToJsonString(), new("application/json"));

        static JsonObject Section(JsonObject content) => new() { ["type"] = "section", ["text"] = content };

        static JsonObject Link(string url, string name) =>
            Section(new() { ["type"] = "mrkdwn", ["text"] = $"<{EscapeSlack(url)}|{name}>", ["verbatim"] = true });
    }

    private HttpRequestMessage Post(string body, MediaTypeHeaderValue type) => new(HttpMethod.Post, config.Url) { Content = new StringContent(body, type) };
}
