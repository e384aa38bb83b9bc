using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Tiering.Reading;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Selecting;

/// <summary>Fetches the tiered chunks of a selection in batches of series, in few and concurrent requests. Safe for concurrent use.</summary>
/// <remarks>A batch is planned from the indexes at its first cache miss, so a cached selection costs nothing here.</remarks>
/// <param name="snapshot">The sources, some of which are tiered.</param>
/// <param name="series">The series.</param>
/// <param name="isLatestOnly">As for the <see cref="TierReader"/>.</param>
internal sealed class ReadAhead(SourceSnapshot snapshot, PartJoiner series, bool isLatestOnly)
{
    private const int BatchesPerCache = 8; // leaves room for concurrent queries

    private readonly Lock _gate = new();
    private volatile bool _isAbandoned;
    private int _planned; // guarded by _gate: the position of the first series that no batch has covered

    /// <summary>Starts fetching the batch that has a series, unless that has been done.</summary>
    /// <param name="position">The position of the series.</param>
    /// <param name="rangeOf">Returns the range that will be read of the series at a position.</param>
    /// <param name="cancellationToken">Cancels planning.</param>
    public void Cover(int position, Func<int, SampleKind, TimeRange> rangeOf, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            StorageTier tier = snapshot.Tier!;
            RangePlan? batch = null;
            while (_planned <= position)
            {
                batch = new RangePlan(isLatestOnly);
                for (long limitBytes = tier.Cache.LimitBytes / BatchesPerCache; _planned < series.Heads.Length && batch.SizeBytes < limitBytes; _planned++)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    if (Add(batch, SampleKind.Float, rangeOf(_planned, SampleKind.Float)))
                    {
                        Add(batch, SampleKind.Histogram, rangeOf(_planned, SampleKind.Histogram));
                    }
                }
            }

            tier.Fetcher.Prefetch(batch?.Files ?? [], () => _isAbandoned);
        }
    }

    /// <summary>Drops the requests that have not begun.</summary>
    public void Abandon() => _isAbandoned = true;

    private bool Add(RangePlan batch, SampleKind kind, TimeRange range)
    {
        bool hasOpaque = false;
        for (int index = series.Heads[_planned]; index >= 0; index = series[index].Next)
        {
            hasOpaque |= snapshot.IsTiered(series[index].Source) && batch.Add(snapshot.TieredRowOf(series[index].Source, series[index].Series, range), kind);
        }

        return hasOpaque;
    }
}
