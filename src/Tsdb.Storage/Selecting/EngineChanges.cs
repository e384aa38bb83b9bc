using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Changes;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Rollups;

namespace Tsdb.Storage.Selecting;

/// <summary>The engine's <see cref="ISourceChanges"/>: the journal, and how far retention has advanced.</summary>
internal sealed class EngineChanges(
    ChangeJournal journal, RetentionPolicy retention, RetentionClock clock, TenantRetention tenants, PolicyRetention policies, RollupSet rollups)
    : ISourceChanges
{
    /// <inheritdoc/>
    public long Mark() => journal.Mark();

    /// <inheritdoc/>
    public List<TimeRange> Since(long mark) => journal.Since(mark);

    /// <inheritdoc/>
    public long RetentionHorizonNs(TenantId tenant)
    {
        if (Shorter(retention.Shortest, Shorter(tenants.Of(tenant), policies.ShortestOf(tenant))) is not { } kept)
        {
            return long.MinValue;
        }

        // Rollups replace whole days, and a window may read the last rollup of the day before it.
        long marginNs = rollups.Blocks.All.IsEmpty ? 0 : 2 * Days.LengthNs;
        return Timestamps.AddSaturating(Timestamps.FromDateTimeOffset(clock.ReadLatest()), marginNs - (kept.Ticks * TimeSpan.NanosecondsPerTick));
    }

    private static TimeSpan? Shorter(TimeSpan? left, TimeSpan? right) => right is null || left < right ? left : right;
}
