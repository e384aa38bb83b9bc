using Tsdb.Model.Matching;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Silences;

namespace Tsdb.Monitoring.Webhooks;

/// <summary>One value of <c>--webhook-url</c>. Not a record, which would print the URL: every part of that is a secret.</summary>
internal sealed class WebhookConfig
{
    public const string Json = "json";
    public const string Ntfy = "ntfy";
    public const string Slack = "slack";

    private const string Match = "match=";

    public required Uri Url { get; init; }

    /// <summary><see cref="Json"/>, <see cref="Ntfy"/> or <see cref="Slack"/>.</summary>
    public required string Format { get; init; }

    public string? TemplatePath { get; init; }

    /// <summary>The tenant whose alerts it gets; null for those of the operator.</summary>
    public string? Tenant { get; init; }

    /// <summary>The conditions that an alert must all meet to be sent.</summary>
    public LabelMatcher[] Matchers { get; init; } = [];

    /// <summary>True to send each alert in a message of its own.</summary>
    public bool IsPerAlert { get; init; }

    /// <summary>False if a message may have the alerts of several rules, so that a phone rings once.</summary>
    public bool HasGroups => IsPerAlert || Format == Json || TemplatePath is not null;

    /// <summary>Parses <c>[KEY=VALUE,]...URL</c>.</summary>
    /// <exception cref="FormatException">The text is invalid. The message quotes none of it.</exception>
    public static WebhookConfig Parse(string text)
    {
        Dictionary<string, string> options = [];
        List<LabelMatcher> matchers = [];
        while (SplitOption(text) is [string option, string rest] && option.Split('=', 2) is [string key, string value] && key.All(char.IsAsciiLetter))
        {
            if (key == "match")
            {
                matchers.AddRange(ParseMatchers(value));
            }
            else if (key is not ("format" or "template" or "tenant" or "group") || value is "" || !options.TryAdd(key, value))
            {
                throw new FormatException("an option is unknown, empty or repeated");
            }

            text = rest;
        }

        Uri url = HttpUrls.Parse(text) ?? throw new FormatException("it does not end in an http or https URL");
        string[] misplaced = [",format=", ",template=", ",tenant=", ",match=", ",http://", ",https://"];
        if (misplaced.Any(part => text.Contains(part, StringComparison.Ordinal)))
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
                Matchers = [.. matchers],
                IsPerAlert = options.GetValueOrDefault("group") == "alert",
            },
        };
    }

    // A matcher may have commas in its quotes or braces. If those are not closed, the first comma ends it, and it is reported as invalid.
    private static string[] SplitOption(string text) =>
        text.StartsWith(Match, StringComparison.Ordinal) && AlertMatchers.EndOf(text, Match.Length) is int end && end < text.Length
            ? [text[..end], text[(end + 1)..]]
            : text.Split(',', 2);

    private static LabelMatcher[] ParseMatchers(string text)
    {
        try
        {
            return AlertMatchers.Parse(text);
        }
        catch (FormatException)
        {
            throw new FormatException("a matcher or its regular expression is invalid; write it as match=severity=page or match=team=~shop|web");
        }
    }

    private static string FormatOf(Uri url) => url.Host switch
    {
        "ntfy.sh" => Ntfy,
        "hooks.slack.com" or "hooks.slack-gov.com" => Slack,
        _ => Json,
    };
}
