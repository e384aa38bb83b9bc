using System.Collections.Concurrent;
using System.Collections.Immutable;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Retention;

/// <summary>The limits in force and the former ones, at one point of a <see cref="RetentionHistory"/>. Safe for concurrent use.</summary>
/// <param name="limits">The finite limits in force.</param>
/// <param name="former">The limits in their grace period, oldest first.</param>
/// <param name="clock">The retention clock.</param>
internal sealed class RemovalPolicy(ImmutableDictionary<RetentionScope, RetentionLimit> limits, ImmutableArray<FormerLimit> former, TimeProvider clock)
{
    public ImmutableDictionary<RetentionScope, RetentionLimit> Limits => limits;

    public ImmutableArray<FormerLimit> Former => former;

    /// <summary>The time that the horizons are measured from.</summary>
    public DateTimeOffset Time => clock.GetUtcNow();

    /// <summary>What the limits in force hide.</summary>
    public ExpiryHorizons Hidden => After(former.Length);

    /// <summary>The former size limits that still protect blocks.</summary>
    public IEnumerable<FormerLimit> FormerSizes => former.Where(limit => limit is { Scope: SizeScope, IsTieredOnly: false });

    private ConcurrentDictionary<int, ExpiryHorizons> Horizons { get; init; } = [];

    /// <summary>Creates a policy whose horizons do not move.</summary>
    public static RemovalPolicy At(DateTimeOffset time, ImmutableDictionary<RetentionScope, RetentionLimit> limits, ImmutableArray<FormerLimit> former) =>
        new(limits, former, new StoppedClock(time));

    /// <summary>Moves the deadlines. The horizons stay the same objects, so that what is cached for them remains valid.</summary>
    public RemovalPolicy Shift(TimeSpan by) => new(limits, [.. former.Select(limit => limit.Shift(by))], clock) { Horizons = Horizons };

    /// <summary>Returns what may be removed once a number of grace periods, counted from the oldest, have ended.</summary>
    public ExpiryHorizons After(int ended) => Horizons.GetOrAdd(ended, static (count, policy) => policy.Combine(count), this);

    /// <summary>Counts the oldest grace periods that have ended for a block, or for the memtables if it is null.</summary>
    public int CountEnded(BlockMeta? block, GracePeriods grace, DateTimeOffset now) =>
        former.TakeWhile(limit => grace.EndOf(limit, block, now) is var end && (end <= now || end == limit.Since)).Count();

    private ExpiryHorizons Combine(int ended) => new(limits, former.Skip(ended), clock);

    private sealed class StoppedClock(DateTimeOffset time) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => time;
    }
}
