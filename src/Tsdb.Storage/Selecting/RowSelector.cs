using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Packing;

namespace Tsdb.Storage.Selecting;

/// <summary>Implements <see cref="ISeriesSource.SelectRows"/>. Safe for concurrent use.</summary>
internal sealed class RowSelector(TablePacker packer)
{
    private readonly RecentPacks _recent = new(packer);

    /// <summary>Returns null if no source has the table as many short series. Otherwise the result shares the snapshot.</summary>
    /// <param name="snapshot">The sources, which include the recent blocks.</param>
    /// <param name="recentBlocks">See <see cref="RecentPacks.BlocksOf"/>.</param>
    /// <param name="query">The query.</param>
    /// <param name="cancellationToken">Cancels the selection.</param>
    public IRowSet? Select(SourceSnapshot snapshot, Block[] recentBlocks, RowQuery query, CancellationToken cancellationToken)
    {
        SeriesSelection selection = query.Selection;
        if (selection.Range.IsEmpty || selection.Matchers.Any(matcher => matcher.Name is LabelNames.MetricName or SchemaNames.FieldLabel))
        {
            return null;
        }

        // A masked block is read like the older ones, so that the rows after it can still be kept.
        int unmasked = Enumerable.Range(1, recentBlocks.Length).TakeWhile(fromEnd => snapshot.MaskOf(snapshot.FirstRollup - fromEnd) is null).Count();
        var sources = new RowSources(snapshot, recentBlocks[^unmasked..], query, packer, cancellationToken);
        try
        {
            bool hasShortHead = _recent.Has(sources) || sources.HasShortHead();
            if (!hasShortHead && !sources.HasShortBlock())
            {
                return null;
            }

            sources.AddOlder();
            _recent.AddTo(sources, hasShortHead);
            return new RowSet(sources);
        }
        catch
        {
            sources.GiveBack();
            throw;
        }
    }
}
