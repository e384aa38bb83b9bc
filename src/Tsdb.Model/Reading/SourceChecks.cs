using Tsdb.Model.Labels;
using Tsdb.Model.Matching;

namespace Tsdb.Model.Reading;

/// <summary>Asks a source for its state without reading samples.</summary>
internal static class SourceChecks
{
    /// <summary>Reports to the notes of a selection what its range lacks of unknown series: a block with a corrupt index, or a lost WAL segment.</summary>
    public static void CheckRange(this ISeriesSource source, SeriesSelection selection, CancellationToken cancellationToken)
    {
        if (!selection.Range.IsEmpty)
        {
            // Every listing reports them, whatever it selects. That of one name is the cheapest.
            LabelMatcher[] oneName = [LabelMatcher.OneOf(LabelNames.MetricName, ["none"])];
            _ = source.LabelValues(LabelNames.MetricName, selection with { Matchers = oneName }, cancellationToken);
        }
    }
}
