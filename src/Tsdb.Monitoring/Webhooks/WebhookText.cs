using Tsdb.Model.Labels;
using Tsdb.Monitoring.Http;
using Tsdb.Rules;

namespace Tsdb.Monitoring.Webhooks;

/// <summary>Describes alerts in plain text, for people.</summary>
internal static class WebhookText
{
    private const string NameLabel = "alertname";
    private const int MaxDetailed = 10; // more alerts of one rule are listed only by the labels in which they differ
    private const int MaxTitleBytes = 150;
    private const int MaxRunbooks = 3;
    private const int MaxRunbookLength = 500; // fits a text object of Slack, even if every character is escaped

    /// <summary>Returns true unless all alerts have recovered.</summary>
    public static bool IsWarning(WebhookMessage message) => message.Alerts.Any(alert => !alert.IsResolved || ReasonOf(alert) is not null);

    public static string TitleOf(WebhookMessage message) =>
        Shorten(OneLine(string.Join(", ", Split(message).Select(HeadingOf))), MaxTitleBytes);

    /// <summary>Returns a text that names every alert.</summary>
    public static string BodyOf(WebhookMessage message) => string.Join("\n\n", Split(message).Select(part => string.Join('\n', LinesOf(part).Select(OneLine))));

    /// <summary>Returns the first few web addresses in the annotation <c>runbook_url</c> of the firing alerts.</summary>
    public static IEnumerable<string> RunbooksOf(WebhookMessage message) => message.Alerts.Where(alert => !alert.IsResolved)
        .Select(alert => alert.Annotations.GetValueOrDefault("runbook_url")).OfType<string>().Distinct()
        .Select(text => HttpUrls.Parse(text.Trim())?.AbsoluteUri).OfType<string>().Where(url => url.Length <= MaxRunbookLength).Take(MaxRunbooks);

    /// <summary>Replaces line breaks and other control characters, so that a value cannot pass for another alert.</summary>
    public static string OneLine(string text) => string.Concat(text.Select(letter => char.IsControl(letter) || letter is '\u2028' or '\u2029' ? ' ' : letter));

    /// <summary>Cuts a text between two characters, to a size in UTF-8.</summary>
    public static string Shorten(string text, int maxBytes)
    {
        if (System.Text.Encoding.UTF8.GetByteCount(text) <= maxBytes)
        {
            return text;
        }

        int bytes = "…"u8.Length;
        return string.Concat(text.EnumerateRunes().TakeWhile(letter => (bytes += letter.Utf8SequenceLength) <= maxBytes)) + "…";
    }

    private static IEnumerable<WebhookMessage> Split(WebhookMessage message) => message.Alerts.OrderBy(alert => alert.IsResolved)
        .GroupBy(alert => (alert.IsResolved, alert.Labels[NameLabel], ReasonOf(alert)), (_, same) => message with { Alerts = [.. same] });

    private static string? ReasonOf(AlertNotification alert) => alert.IsResolved ? alert.Annotations.GetValueOrDefault(EndReasons.Annotation) : null;

    private static string HeadingOf(WebhookMessage part)
    {
        AlertNotification first = part.Alerts[0];
        string name = $"{first.Labels[NameLabel]}{(part.Alerts.Length > 1 ? $" ({part.Alerts.Length})" : "")}";
        return (first.IsResolved, ReasonOf(first)) switch
        {
            (false, _) => $"Firing: {name}",
            (true, null) => $"Resolved: {name}",
            (true, { } reason) => $"Ended: {name}, because {reason}",
        };
    }

    private static IEnumerable<string> LinesOf(WebhookMessage part)
    {
        yield return HeadingOf(part);
        bool isBrief = part.Alerts.Length > MaxDetailed;
        foreach (AlertNotification alert in isBrief ? part.Alerts[..1] : part.Alerts)
        {
            yield return $"- {Describe(alert)}";
        }

        LabelSet common = part.CommonLabels;
        foreach (AlertNotification alert in isBrief ? part.Alerts[1..] : [])
        {
            yield return $"- {string.Join(", ", PairsOf(alert.Labels.Except(common)))}";
        }

        foreach (string url in RunbooksOf(part))
        {
            yield return $"Runbook: {url}";
        }
    }

    private static string Describe(AlertNotification alert)
    {
        string period = alert.IsResolved ? $"from {TextOf(alert.StartsAt)} to {TextOf(alert.EndsAt)} UTC" : $"since {TextOf(alert.StartsAt)} UTC";
        string details = string.Join(", ", PairsOf(alert.Labels).Append(period));
        string? summary = alert.Annotations.GetValueOrDefault("summary") ?? alert.Annotations.GetValueOrDefault("description");

        // The summary of a resolved alert still describes the fault.
        return summary is null ? details : $"{(alert.IsResolved ? "Was: " : "")}{summary} ({details})";
    }

    private static string TextOf(DateTimeOffset time) => $"{time.UtcDateTime:yyyy-MM-dd HH:mm}";

    private static IEnumerable<string> PairsOf(IEnumerable<Label> labels) =>
        labels.Where(label => label.Name != NameLabel).Select(label => $"{label.Name}={label.Value}");
}
