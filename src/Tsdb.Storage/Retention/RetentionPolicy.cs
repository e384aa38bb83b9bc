using Tsdb.Model.Time;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Retention;

/// <summary>How long samples are kept. Safe for concurrent use.</summary>
/// <param name="retention">The default retention period; null for unlimited.</param>
/// <param name="rules">Per-series overrides. The first matching rule applies.</param>
/// <param name="time">The retention clock.</param>
internal sealed class RetentionPolicy(TimeSpan? retention, IReadOnlyList<RetentionRule> rules, TimeProvider time)
{
    private const int MaxRules = 250; // a block's rows refer to their rules by one byte

    private volatile Periods _periods = new(retention, rules);

    public TimeProvider Clock => time;

    /// <summary>Per-series overrides. The first matching rule applies.</summary>
    public IReadOnlyList<RetentionRule> Rules { get; } = rules;

    /// <summary>The longest retention period of any series; null for unlimited.</summary>
    public TimeSpan? Longest => _periods.Longest;

    /// <summary>The shortest retention period of any series; null for unlimited.</summary>
    public TimeSpan? Shortest => _periods.Shortest;

    /// <summary>
    /// The oldest timestamp currently retained for any series. Older samples are rejected on write and omitted from reads.
    /// </summary>
    public long OldestKeptTimestampNs => OldestKept(Longest);

    /// <summary>True if samples are kept forever.</summary>
    public bool NeverExpires => Rules.Count == 0 && _periods.Default is null;

    /// <summary>The latest timestamp at which samples of any series may have expired.</summary>
    public long LatestExpiredNs => NeverExpires ? long.MinValue : OldestKeptByRule().Max() - 1;

    /// <summary>Expresses the durations of InfluxQL's retention policies as rules.</summary>
    public static RetentionPolicy[] Of(IEnumerable<(PolicyScope Scope, TimeSpan Duration)> policies, TimeProvider clock) =>
    [
        .. policies.Select(policy => new RetentionRule(policy.Scope.Matchers(), policy.Duration) { Tenant = policy.Scope.Tenant })
            .Chunk(MaxRules)
            .Select(chunk => new RetentionPolicy(null, chunk, clock)),
    ];

    /// <summary>Returns the longest retention period; null means unlimited.</summary>
    public static TimeSpan? LongestOf(TimeSpan? retention, IReadOnlyList<RetentionRule> rules) =>
        retention is null || rules.Any(rule => rule.Retention is null) ? null : rules.Select(rule => rule.Retention).Append(retention).Max();

    /// <summary>Returns the oldest retained timestamp by rule index. The extra last element is for the default retention.</summary>
    public long[] OldestKeptByRule() => [.. Rules.Select(rule => OldestKept(rule.Retention)), OldestKept(_periods.Default)];

    /// <summary>Returns the index of the rule that applies to a series, or the rule count if none does.</summary>
    public int RuleOf(ReadOnlySpan<byte> canonicalLabels)
    {
        int rule = 0;
        while (rule < Rules.Count && !SeriesSelector.MatchesRule(Rules[rule].Matchers, Rules[rule].Tenant, canonicalLabels))
        {
            rule++;
        }

        return rule;
    }

    /// <summary>Returns the oldest retained timestamp of a series.</summary>
    public long OldestKeptNsOf(ReadOnlySpan<byte> canonicalLabels) =>
        OldestKept(RuleOf(canonicalLabels) is var rule && rule < Rules.Count ? Rules[rule].Retention : _periods.Default);

    /// <summary>Replaces the default retention period.</summary>
    public void SetDefault(TimeSpan? period) => _periods = new Periods(period, Rules);

    /// <summary>Clamps a range to the longest retention period.</summary>
    public TimeRange Clamp(TimeRange range) => range with { MinTimeNs = Math.Max(range.MinTimeNs, OldestKeptTimestampNs) };

    private long OldestKept(TimeSpan? kept) =>
        kept is { } span ? Timestamps.AddSaturating(Timestamps.FromDateTimeOffset(time.GetUtcNow()), -(span.Ticks * 100)) : long.MinValue;

    private sealed class Periods(TimeSpan? period, IReadOnlyList<RetentionRule> rules)
    {
        public TimeSpan? Default { get; } = period;

        public TimeSpan? Longest { get; } = LongestOf(period, rules);

        public TimeSpan? Shortest { get; } = rules.Select(rule => rule.Retention).Append(period).Min();
    }
}
