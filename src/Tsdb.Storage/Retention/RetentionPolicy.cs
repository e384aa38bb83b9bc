using Tsdb.Model.Time;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Retention;

/// <summary>How long samples are kept. Safe for concurrent use.</summary>
/// <param name="retention">How long samples are kept where no rule says otherwise; null for ever.</param>
/// <param name="rules">What holds for some series; the first rule that matches a series holds for it.</param>
/// <param name="time">The clock that says what is old.</param>
internal sealed class RetentionPolicy(TimeSpan? retention, IReadOnlyList<RetentionRule> rules, RetentionClock time)
{
    /// <summary>The clock that says what is old.</summary>
    public RetentionClock Clock => time;

    /// <summary>What holds for some series; the first rule that matches a series holds for it.</summary>
    public IReadOnlyList<RetentionRule> Rules => rules;

    /// <summary>The longest time that the samples of any series are kept; null for ever.</summary>
    public TimeSpan? Longest { get; } = LongestOf(retention, rules);

    /// <summary>The oldest timestamp that is kept of any series now: older samples are refused, not returned, and their blocks deleted.</summary>
    public long OldestKeptTimestampNs => OldestKept(Longest);

    /// <summary>True when samples are kept for ever.</summary>
    public bool NeverExpires => Rules.Count == 0 && retention is null;

    /// <summary>The latest time of which samples of any series may have expired.</summary>
    public long LatestExpiredNs => NeverExpires ? long.MinValue : OldestKeptByRule().Max() - 1;

    /// <summary>The longest of some retentions, of which null is for ever.</summary>
    public static TimeSpan? LongestOf(TimeSpan? retention, IReadOnlyList<RetentionRule> rules) =>
        retention is null || rules.Any(rule => rule.Retention is null) ? null : rules.Select(rule => rule.Retention).Append(retention).Max();

    /// <summary>The oldest timestamp that is kept now of the series a rule holds for, by the rule's place; after the last rule, that of all others.</summary>
    public long[] OldestKeptByRule() => [.. Rules.Select(rule => OldestKept(rule.Retention)), OldestKept(retention)];

    /// <summary>The place of the rule that holds for a series; after the last rule for none.</summary>
    public int RuleOf(ReadOnlySpan<byte> canonicalLabels)
    {
        int rule = 0;
        while (rule < Rules.Count && !SeriesSelector.MatchesRule(Rules[rule].Matchers, Rules[rule].Tenant, canonicalLabels))
        {
            rule++;
        }

        return rule;
    }

    /// <summary>Cuts a range to what is kept of any series.</summary>
    public TimeRange Clamp(TimeRange range) => range with { MinTimeNs = Math.Max(range.MinTimeNs, OldestKeptTimestampNs) };

    private long OldestKept(TimeSpan? kept) =>
        kept is { } span ? Timestamps.AddSaturating(Timestamps.FromDateTimeOffset(time.GetUtcNow()), -(span.Ticks * 100)) : long.MinValue;
}
