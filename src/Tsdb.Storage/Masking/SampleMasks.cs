using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;

namespace Tsdb.Storage.Masking;

/// <summary>Combines all sample masks of a data directory. Safe for concurrent use.</summary>
/// <param name="origins">The mask sources.</param>
internal sealed class SampleMasks(IReadOnlyList<IMaskOrigin> origins)
{
    private readonly IDeletionOrigin? _deletions = origins.OfType<IDeletionOrigin>().SingleOrDefault();

    /// <summary>Returns the deletions so far; null if these masks have none.</summary>
    public IDeletionView? DeletionsNow() => _deletions?.Now();

    /// <summary>Returns the mask of a block that the caller holds, or null.</summary>
    public ISeriesMask? Of(Block block) => Of(block, deletions: null);

    /// <summary>Like the other overload, with the deletions of an earlier moment unless they are null.</summary>
    public ISeriesMask? Of(Block block, IDeletionView? deletions)
    {
        ISeriesMask? mask = null;
        foreach (IMaskOrigin origin in origins)
        {
            mask = Join(mask, (origin == _deletions ? deletions ?? origin : origin).MaskOf(block));
        }

        return mask;
    }

    /// <summary>Returns the mask of a shard's in-memory samples, or null.</summary>
    /// <param name="series">The shard's series.</param>
    /// <param name="held">The time range of those samples.</param>
    public ISeriesMask? Of(SeriesTable series, TimeRange held)
    {
        ISeriesMask? mask = null;
        foreach (IMaskOrigin origin in origins)
        {
            mask = Join(mask, origin.MaskOf(series, held));
        }

        return mask;
    }

    /// <summary>Returns the union of two masks; null is the empty mask.</summary>
    public static ISeriesMask? Join(ISeriesMask? left, ISeriesMask? right) =>
        left is null || right is null ? left ?? right : new JoinedMask(left, right);

    private sealed class JoinedMask(ISeriesMask left, ISeriesMask right) : ISeriesMask
    {
        public HiddenTimes? Of(uint series) => HiddenTimes.Union(left.Of(series), right.Of(series));
    }
}
