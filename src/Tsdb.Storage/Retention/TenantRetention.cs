using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Changes;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Masking;

namespace Tsdb.Storage.Retention;

/// <summary>Per-tenant retention limits, which take precedence over the rules and can change at runtime. Safe for concurrent use.</summary>
/// <remarks>Reads are clamped to the limit separately. The masks are for compaction, which drops the expired samples and reclaims their space.</remarks>
/// <param name="clock">The retention clock.</param>
/// <param name="changes">Records each change of a limit.</param>
internal sealed class TenantRetention(TimeProvider clock, ChangeJournal changes) : IMaskOrigin
{
    private readonly Lock _gate = new(); // guards changes
    private readonly ConditionalWeakTable<Block, TenantRows> _rows = [];
    private volatile ImmutableDictionary<TenantId, TimeSpan> _kept = [];
    private long _shortestTicks; // the minimum of _kept

    /// <summary>Returns a tenant's maximum retention period; null if only the rules apply.</summary>
    public TimeSpan? Of(TenantId tenant) => _kept.TryGetValue(tenant, out TimeSpan kept) ? kept : null;

    /// <summary>Sets or clears a tenant's maximum retention period.</summary>
    public void Set(TenantId tenant, TimeSpan? retention)
    {
        lock (_gate)
        {
            if (Of(tenant) != retention)
            {
                _kept = retention is { } kept ? _kept.SetItem(tenant, kept) : _kept.Remove(tenant);
                Volatile.Write(ref _shortestTicks, _kept.Values.DefaultIfEmpty().Min().Ticks);
                changes.Record(TimeRange.All);
            }
        }
    }

    /// <summary>The oldest timestamp that a tenant may keep now.</summary>
    public long OldestKeptNs(TenantId tenant) => Of(tenant) is { } kept ? Before(NowNs, kept.Ticks) : long.MinValue;

    /// <summary>The oldest timestamp that each tenant with a limit may keep now.</summary>
    public IEnumerable<long> OldestKeptByTenant() => _kept.Keys.Select(OldestKeptNs);

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(Block block) => _kept.IsEmpty || Before(NowNs, Volatile.Read(ref _shortestTicks)) <= block.Meta.Range.MinTimeNs
        ? null
        : new BlockMask(_rows.GetValue(block, held => new TenantRows(held)), _kept, NowNs, block.Meta.Range.MinTimeNs);

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(SeriesTable series, TimeRange held) => null;

    private long NowNs => Timestamps.FromDateTimeOffset(clock.GetUtcNow());

    private static long Before(long nowNs, long ticks) => Timestamps.AddSaturating(nowNs, -(ticks * TimeSpan.NanosecondsPerTick));

    private sealed class BlockMask(TenantRows rows, ImmutableDictionary<TenantId, TimeSpan> kept, long nowNs, long minTimeNs) : ISeriesMask
    {
        public HiddenTimes? Of(uint series) =>
            rows.OwnerOf(series) is { } owner && kept.TryGetValue(owner, out TimeSpan span) && Before(nowNs, span.Ticks) is var oldestNs && oldestNs > minTimeNs
                ? HiddenTimes.Of(new TimeRange(long.MinValue, oldestNs - 1))
                : null;
    }
}
