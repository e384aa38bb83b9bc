using Tsdb.Model.Matching;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Selectors;

/// <summary>A range selector: at each step the samples in (t - range, t], without staleness markers.</summary>
internal sealed class RangeSelectorOperator : RangeOperator
{
    private readonly SampleReader _reader;

    /// <summary>Creates a selector over the windows of a grid.</summary>
    public RangeSelectorOperator(QueryContext context, IReadOnlyList<LabelMatcher> matchers, WindowGrid windows)
        : base(windows) =>
        _reader = new SampleReader(context, context.SelectionOf(matchers, windows.SampleRange) with { WantsSummaries = windows.IsOneLongWindow });

    /// <inheritdoc/>
    public override void NarrowLabels(LabelProjection wanted) => _reader.Projection = wanted;

    /// <inheritdoc/>
    public override bool MoveNext(RangeSeries series)
    {
        do
        {
            if (!_reader.MoveNext(series.Samples, series.Histograms, keepsStalenessMarkers: false))
            {
                return false;
            }
        }
        while (!series.HasSamples);

        _reader.CopyLabels(series.Labels, copiesAll: series.Histograms.Count > 0);
        series.DropsName = false;
        series.FindWindows();
        return true;
    }

    /// <inheritdoc/>
    public override void Dispose() => _reader.Dispose();
}
