using Tsdb.Monitoring.Http;

namespace Tsdb.Monitoring.Webhooks;

/// <summary>One value of <c>--webhook-url</c>. Not a record, which would print the URL: every part of that is a secret.</summary>
internal sealed class WebhookConfig
{
    public const string Json = "json";
    public const string Ntfy = "ntfy";
    public const string Slack = "slack";

    public required Uri Url { get; init; }

    /// <summary><see cref="Json"/>, <see cref="Ntfy"/> or <see cref="Slack"/>.</summary>
    public required string Format { get; init; }

    public string? TemplatePath { get; init; }

    /// <summary>The tenant whose alerts it gets; null for those of the operator.</summary>
    public string? Tenant { get; init; }

    /// <summary>True to send each alert in a message of its own.</summary>
    public bool IsPerAlert { get; init; }

    /// <summary>False if a message may have the alerts of several rules, so that a phone rings once.</summary>
    public bool HasGroups => IsPerAlert || Format == Json || TemplatePath is not null;

    /// <summary>Parses <c>[KEY=VALUE,]...URL</c>.</summary>
    /// <exception cref="FormatException">The text is invalid. The message quotes none of it.</exception>
    public static WebhookConfig Parse(string text)
    {
        Dictionary<string, string> options = [];
        while (text.Split(',', 2) is [string option, string rest] && option.Split('=', 2) is [string key, string value] && key.All(char.IsAsciiLetter))
        {
            if (key is not ("format" or "template" or "tenant" or "group") || value is "" || !options.TryAdd(key, value))
            {
                throw new FormatException("an option is unknown, empty or repeated");
            }

            text = rest;
        }

        Uri url = HttpUrls.Parse(text) ?? throw new FormatException("it does not end in an http or https URL");
        if (((string[])[",format=", ",template=", ",tenant=", ",http://", ",https://"]).Any(part => text.Contains(part, StringComparison.Ordinal)))
        {
            throw new FormatException("nothing may follow the URL; write a comma in it as %2C");
        }

        string format = options.GetValueOrDefault("format") ?? FormatOf(url);
        return format switch
        {
            not (Json or Ntfy or Slack) => throw new FormatException("the formats are json, ntfy and slack"),
            Ntfy when url.AbsolutePath == "/" => throw new FormatException("the URL of ntfy must end in a topic"),
            _ when options.GetValueOrDefault("group") is not (null or "rule" or "alert") => throw new FormatException("the groups are rule and alert"),
            _ => new()
            {
                Url = url,
                Format = format,
                TemplatePath = options.GetValueOrDefault("template"),
                Tenant = options.GetValueOrDefault("tenant"),
                IsPerAlert = options.GetValueOrDefault("group") == "alert",
            },
        };
    }

    private static string FormatOf(Uri url) => url.Host switch
    {
        "ntfy.sh" => Ntfy,
        "hooks.slack.com" or "hooks.slack-gov.com" => Slack,
        _ => Json,
    };
}
