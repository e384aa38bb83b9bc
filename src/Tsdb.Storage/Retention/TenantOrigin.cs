using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Masking;

namespace Tsdb.Storage.Retention;

/// <summary>Masks what fixed limits of tenants expire in blocks. Safe for concurrent use.</summary>
/// <param name="kept">The period of each tenant that has a limit.</param>
/// <param name="clock">The retention clock.</param>
internal sealed class TenantOrigin(ImmutableDictionary<TenantId, TimeSpan> kept, TimeProvider clock) : IMaskOrigin
{
    private readonly ConditionalWeakTable<Block, TenantRows> _rows = [];
    private readonly TimeSpan _shortest = kept.Values.DefaultIfEmpty().Min();

    public ImmutableDictionary<TenantId, TimeSpan> Kept => kept;

    /// <summary>No tenant's data has expired from this time on.</summary>
    public long AllKeptFromNs => kept.IsEmpty ? long.MinValue : Before(NowNs, _shortest);

    private long NowNs => Timestamps.FromDateTimeOffset(clock.GetUtcNow());

    /// <summary>The oldest timestamp that a tenant may keep now.</summary>
    public long OldestKeptNs(TenantId tenant) => kept.TryGetValue(tenant, out TimeSpan period) ? Before(NowNs, period) : long.MinValue;

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(Block block) => AllKeptFromNs <= block.Meta.Range.MinTimeNs
        ? null
        : new BlockMask(_rows.GetValue(block, held => new TenantRows(held)), kept, NowNs, block.Meta.Range.MinTimeNs);

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(SeriesTable series, TimeRange held) => null;

    private static long Before(long nowNs, TimeSpan period) => Timestamps.AddSaturating(nowNs, -(period.Ticks * TimeSpan.NanosecondsPerTick));

    private sealed class BlockMask(TenantRows rows, ImmutableDictionary<TenantId, TimeSpan> kept, long nowNs, long minTimeNs) : ISeriesMask
    {
        public HiddenTimes? Of(uint series) =>
            rows.OwnerOf(series) is { } owner && kept.TryGetValue(owner, out TimeSpan span) && Before(nowNs, span) is var oldestNs && oldestNs > minTimeNs
                ? HiddenTimes.Of(new TimeRange(long.MinValue, oldestNs - 1))
                : null;
    }
}
