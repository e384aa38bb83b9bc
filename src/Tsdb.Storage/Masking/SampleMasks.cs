using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;

namespace Tsdb.Storage.Masking;

/// <summary>All that hides samples of a data folder. Safe for concurrent use.</summary>
/// <param name="origins">The reasons.</param>
internal sealed class SampleMasks(IReadOnlyList<IMaskOrigin> origins)
{
    /// <summary>What is hidden of a block, which the caller holds; null for nothing.</summary>
    public ISeriesMask? Of(Block block)
    {
        ISeriesMask? mask = null;
        foreach (IMaskOrigin origin in origins)
        {
            mask = Join(mask, origin.MaskOf(block));
        }

        return mask;
    }

    /// <summary>What is hidden of the samples in a shard's memory; null for nothing.</summary>
    /// <param name="series">The shard's series.</param>
    /// <param name="held">From the oldest to the newest sample there.</param>
    public ISeriesMask? Of(SeriesTable series, TimeRange held)
    {
        ISeriesMask? mask = null;
        foreach (IMaskOrigin origin in origins)
        {
            mask = Join(mask, origin.MaskOf(series, held));
        }

        return mask;
    }

    /// <summary>Hides what either mask hides; null hides nothing.</summary>
    public static ISeriesMask? Join(ISeriesMask? left, ISeriesMask? right) =>
        left is null || right is null ? left ?? right : new JoinedMask(left, right);

    private sealed class JoinedMask(ISeriesMask left, ISeriesMask right) : ISeriesMask
    {
        public HiddenTimes? Of(uint series) => HiddenTimes.Union(left.Of(series), right.Of(series));
    }
}
