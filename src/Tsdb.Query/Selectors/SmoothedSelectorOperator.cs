using Tsdb.Model.Matching;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Selectors;

/// <summary>An instant selector with <c>smoothed</c>: interpolates linearly between the samples around each step.</summary>
/// <remarks>Samples farther away than the lookback are ignored. Steps after the last sample repeat its value; steps before the first have no value.</remarks>
internal sealed class SmoothedSelectorOperator : VectorOperator
{
    private readonly WindowGrid _windows;
    private readonly SampleReader _reader;
    private readonly SampleBuffer _samples;
    private readonly HistogramBuffer _histograms;
    private readonly SmoothedHistograms _ofHistograms;

    /// <summary>Creates a selector.</summary>
    /// <param name="context">The query.</param>
    /// <param name="matchers">The series matchers.</param>
    /// <param name="windows">The window of each step; its length and reach are the lookback.</param>
    /// <param name="position">The selector's position in the query.</param>
    public SmoothedSelectorOperator(QueryContext context, IReadOnlyList<LabelMatcher> matchers, WindowGrid windows, string position)
        : base(context, windows.Grid)
    {
        _windows = windows;
        _reader = new SampleReader(context, matchers, windows.SampleRange);
        _samples = new SampleBuffer(context);
        _histograms = new HistogramBuffer(context);
        _ofHistograms = new SmoothedHistograms(context.Annotations, position);
    }

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!_reader.MoveNext(_samples, _histograms, keepsStalenessMarkers: false))
        {
            return false;
        }

        _reader.CopyLabels(series.Labels);
        series.DropsName = false;
        series.Column.Clear();
        int next = 0; // the first sample at or after the step
        for (int step = 0; step < Grid.Count; step++)
        {
            long timeNs = _windows.EndNs(step);
            while (next < _samples.Count && _samples.TimestampsNs[next] < timeNs)
            {
                next++;
            }

            if (TryPick(next, timeNs, out double value))
            {
                series.Column.Set(step, value);
            }
        }

        if (_histograms.Count > 0)
        {
            _ofHistograms.Evaluate(_histograms, _samples.TimestampsNs, _windows, series);
        }

        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _reader.Dispose();
        _samples.Dispose();
        _histograms.Dispose();
    }

    private bool TryPick(int next, long timeNs, out double value)
    {
        ReadOnlySpan<long> timestampsNs = _samples.TimestampsNs;
        ReadOnlySpan<double> values = _samples.Values;
        value = 0;
        if (next < timestampsNs.Length && timestampsNs[next] == timeNs)
        {
            value = values[next];
            return true;
        }

        if (next == 0 || timeNs - timestampsNs[next - 1] >= _windows.ReachNs)
        {
            return false;
        }

        bool hasNext = next < timestampsNs.Length && timestampsNs[next] - timeNs <= _windows.ReachNs;
        value = hasNext ? Interpolation.At(timestampsNs, values, next, timeNs, isCounter: false) : values[next - 1];
        return true;
    }
}
