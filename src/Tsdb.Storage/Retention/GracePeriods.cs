using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Retention;

/// <summary>How long a former limit protects data.</summary>
/// <param name="Local">The period for local data.</param>
/// <param name="Tier">The storage tier, which has its own; null if there is none.</param>
internal sealed record GracePeriods(TimeSpan Local, TierOptions? Tier)
{
    /// <summary>Returns when a former limit protects nothing anymore.</summary>
    public DateTimeOffset EndOf(FormerLimit former) => former.Since + (Tier is null ? LocalOf(former) : Longer(LocalOf(former), Tier.Grace));

    /// <summary>Returns when a former limit stops protecting a block, or the memtables if it is null.</summary>
    /// <remarks>Data that may enter or leave the tier during the period gets the longer one, so that an upload or a rewrite cannot cut it short.</remarks>
    public DateTimeOffset EndOf(FormerLimit former, BlockMeta? block, DateTimeOffset now) => block switch
    {
        { Tier: not null } when Tier is not null => block.Id.Created.AddMilliseconds(1) <= former.Since ? former.Since + Tier.Grace : EndOf(former),
        { RollupNs: 0 } when !former.IsTieredOnly && Timestamps.ToDateTimeOffset(block.Range.MinTimeNs) < now - Tier?.After => EndOf(former),
        _ => former.Since + LocalOf(former),
    };

    private static TimeSpan Longer(TimeSpan left, TimeSpan right) => left > right ? left : right;

    private TimeSpan LocalOf(FormerLimit former) => former.IsTieredOnly ? TimeSpan.Zero : Local;
}
