namespace Tsdb.Storage.Retention;

/// <summary>How long the data of a <see cref="RetentionScope"/> is kept. Immutable.</summary>
/// <param name="period">The period; null for unlimited.</param>
/// <param name="rules">Per-series overrides, which only the <see cref="SamplesScope"/> has.</param>
internal sealed class RetentionLimit(TimeSpan? period, params IReadOnlyList<RetentionRule> rules)
{
    public static RetentionLimit Unlimited { get; } = new(period: null);

    public TimeSpan? Period => period;

    public IReadOnlyList<RetentionRule> Rules => rules;

    /// <summary>The size, which only the <see cref="SizeScope"/> limits.</summary>
    public long MaxBytes { get; init; } = long.MaxValue;

    public bool IsUnlimited => Covers(Unlimited);

    private IEnumerable<TimeSpan> Periods => rules.Select(rule => rule.Retention).Append(period).Select(kept => kept ?? TimeSpan.MaxValue);

    private IEnumerable<string> Selectors => rules.Select(rule => $"{rule.Tenant?.Value} {string.Join(',', rule.Matchers)}");

    /// <summary>Returns true if this keeps everything that another limit keeps. False if that depends on which series exist.</summary>
    public bool Covers(RetentionLimit other) => MaxBytes >= other.MaxBytes && (Periods.Min() >= other.Periods.Max()
        || (Selectors.SequenceEqual(other.Selectors) && Periods.Zip(other.Periods).All(pair => pair.First >= pair.Second)));

    /// <summary>Returns a limit that covers this one and another.</summary>
    public RetentionLimit Union(RetentionLimit other) => Covers(other) ? this
        : other.Covers(this) ? other
        : new RetentionLimit(Periods.Concat(other.Periods).Max() is var longest && longest < TimeSpan.MaxValue ? longest : null);
}

/// <summary>A limit that was shortened, and still protects data during the grace period.</summary>
/// <param name="Scope">What it applied to.</param>
/// <param name="Limit">The limit before the change.</param>
/// <param name="Since">When the grace period started.</param>
/// <param name="IsTieredOnly">True once a full disk has ended the period for local data.</param>
internal sealed record FormerLimit(RetentionScope Scope, RetentionLimit Limit, DateTimeOffset Since, bool IsTieredOnly = false)
{
    public FormerLimit Shift(TimeSpan by) => this with { Since = Since + by };
}
