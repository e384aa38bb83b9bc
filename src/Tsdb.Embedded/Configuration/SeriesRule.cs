using Tsdb.Embedded.Forwarding;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Embedded.Configuration;

/// <summary>Parses per-series rules: a selector followed by space-separated values.</summary>
internal static class SeriesRule
{
    private const string None = "none";
    private const string TenantLabel = "__tenant__";
    private static readonly TimeSpan MinRetention = TimeSpan.FromHours(1);

    /// <summary>Parses a retention rule; null for "none".</summary>
    /// <exception cref="FormatException">The text is not a valid rule.</exception>
    public static bool TryParseRetention(string text, out RetentionRule? rule)
    {
        rule = null;
        if (!text.Equals(None, StringComparison.OrdinalIgnoreCase))
        {
            TimeSpan? retention = TakeRetention(ref text);
            rule = new RetentionRule(ParseSelector(text, out TenantId? tenant), retention) { Tenant = tenant };
        }

        return true;
    }

    /// <summary>Parses a rollup rule; null for "none".</summary>
    /// <exception cref="FormatException">The text is not a valid rule.</exception>
    public static bool TryParseRollup(string text, out RollupRule? rule)
    {
        rule = null;
        if (!text.Equals(None, StringComparison.OrdinalIgnoreCase))
        {
            TimeSpan? retention = TakeRetention(ref text);
            string resolution = TakeLastWord(ref text);
            rule = PrometheusDuration.TryParse(resolution, out TimeSpan span)
                ? new RollupRule(ParseSelector(text, out TenantId? tenant), span, retention) { Tenant = tenant }
                : throw new FormatException($"\"{resolution}\" is not a duration such as 5m");
            if (!rule.HasValidResolution)
            {
                throw new FormatException($"{resolution} is not a valid resolution: use 10s to 1d, in whole seconds that divide a day evenly");
            }
        }

        return true;
    }

    private static TimeSpan? TakeRetention(ref string text)
    {
        string word = TakeLastWord(ref text);
        if (word.Equals("forever", StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        return !PrometheusDuration.TryParse(word, out TimeSpan span) ? throw new FormatException($"\"{word}\" is not a duration such as 7d, or forever")
            : span < MinRetention ? throw new FormatException($"{word} is too short: use at least {PrometheusDuration.Format(MinRetention)}")
            : span;
    }

    private static string TakeLastWord(ref string text)
    {
        string trimmed = text.Replace('\u00A0', ' ').TrimEnd(); // no-break spaces pasted from web pages
        int space = trimmed.LastIndexOf(' ');
        text = trimmed[..Math.Max(space, 0)];
        return trimmed[(space + 1)..];
    }

    // The tenant matcher does not match a label. On its own, it selects all series of the tenant.
    private static LabelMatcher[] ParseSelector(string text, out TenantId? tenant)
    {
        ILookup<bool, LabelMatcher> byTenant = SettingSelector.Parse(text).ToLookup(matcher => matcher.Name == TenantLabel);
        tenant = byTenant[true].ToArray() switch
        {
            [] => null,
            [{ Type: MatchType.Equal } named] => TenantId.OfName(named.Value),
            _ => throw new FormatException($"a rule applies to all tenants or to exactly one: {TenantLabel}=\"name\""),
        };
        return [.. byTenant[false].DefaultIfEmpty(new LabelMatcher(MatchType.Matches, LabelNames.MetricName, ".*"))];
    }
}
