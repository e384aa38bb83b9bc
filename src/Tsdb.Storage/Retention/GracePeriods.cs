using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Retention;

/// <summary>How long a former limit protects data.</summary>
/// <param name="Local">The period for local data.</param>
/// <param name="Tiered">The period for tiered blocks; null if there is no storage tier.</param>
/// <param name="TierAfter">The age at which data enters the tier.</param>
internal sealed record GracePeriods(TimeSpan Local, TimeSpan? Tiered, TimeSpan? TierAfter)
{
    /// <summary>Returns when a former limit protects nothing anymore.</summary>
    public DateTimeOffset EndOf(FormerLimit former) => former.Since + (Tiered > LocalOf(former) ? Tiered.Value : LocalOf(former));

    /// <summary>Returns when a former limit stops protecting a block, or the memtables if it is null.</summary>
    /// <remarks>Data that may enter or leave the tier during the period gets the longer one, so that an upload or a rewrite cannot cut it short.</remarks>
    public DateTimeOffset EndOf(FormerLimit former, BlockMeta? block, DateTimeOffset now) => block switch
    {
        { Tier: not null } when Tiered is { } tiered => block.Id.Created.AddMilliseconds(1) <= former.Since ? former.Since + tiered : EndOf(former),
        { RollupNs: 0 } when !former.IsTieredOnly && Timestamps.ToDateTimeOffset(block.Range.MinTimeNs) < now - TierAfter => EndOf(former),
        _ => former.Since + LocalOf(former),
    };

    private TimeSpan LocalOf(FormerLimit former) => former.IsTieredOnly ? TimeSpan.Zero : Local;
}
