using System.Runtime.InteropServices;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Selectors;

/// <summary>An instant selector: at each step, the latest sample in (t - lookback, t], or no value if that sample is a staleness marker.</summary>
internal sealed class InstantSelectorOperator : VectorOperator
{
    private readonly SampleReader _reader;
    private readonly SampleBuffer _samples;
    private readonly HistogramBuffer _histograms;
    private readonly WindowBounds _bounds;
    private readonly SelectorYield _yield;
    private readonly bool _isSingleValue;
    private readonly long _boundsBytes;

    /// <summary>Creates a selector.</summary>
    /// <param name="context">The query.</param>
    /// <param name="matchers">The series matchers.</param>
    /// <param name="windows">The window of each step; its length is the lookback.</param>
    /// <param name="yield">The sample property to yield.</param>
    public InstantSelectorOperator(QueryContext context, IReadOnlyList<LabelMatcher> matchers, WindowGrid windows, SelectorYield yield)
        : base(context, windows.Grid)
    {
        _reader = new SampleReader(context, SelectionOf(context, matchers, windows));
        _samples = new SampleBuffer(context);
        _histograms = new HistogramBuffer(context);
        _boundsBytes = (long)windows.Count * WindowBounds.BytesPerWindow;
        context.Budget.Take(0, _boundsBytes);
        _bounds = new WindowBounds(context.Budget, windows);
        _yield = yield;
        _isSingleValue = windows.Count == 1 && yield == SelectorYield.Values;
    }

    /// <summary>The selection that a selector reads; the arguments are those of the constructor.</summary>
    public static SeriesSelection SelectionOf(QueryContext context, IReadOnlyList<LabelMatcher> matchers, WindowGrid windows) =>
        context.SelectionOf(matchers, windows.SampleRange) with { ReachNs = windows.LengthNs, StepNs = windows.StepNs, LatestOnly = windows.Count == 1 };

    /// <inheritdoc/>
    public override void NarrowLabels(LabelProjection wanted) => _reader.Projection = wanted;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        do
        {
            if (!_reader.MoveNext(_samples, _histograms, keepsStalenessMarkers: true))
            {
                return false;
            }
        }
        while (_samples.Count + _histograms.Count == 0);

        _reader.CopyLabels(series.Labels, copiesAll: _histograms.Count > 0);
        series.DropsName = _yield != SelectorYield.Values;
        series.Column.Histograms = null;
        if (_isSingleValue && _histograms.Count == 0 && TryPickLast(series.Column))
        {
            return true;
        }

        _bounds.Update(_samples);
        PickLatest(series.Column);
        if (_histograms.Count > 0)
        {
            HistogramPicking.PickLatest(_histograms, _samples.TimestampsNs, _bounds, _yield, series.Column);
        }

        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _reader.Dispose();
        _samples.Dispose();
        _histograms.Dispose();
        Context.Budget.Give(0, _boundsBytes);
    }

    // A single step needs no window bounds.
    private bool TryPickLast(SeriesColumn column)
    {
        (long timestampNs, double value) = (_samples.TimestampsNs[^1], _samples.Values[^1]);
        column.Set(0, value);
        return timestampNs > _bounds.StartsNs[0] && timestampNs <= _bounds.EndsNs[0] && !StalenessMarker.Is(value);
    }

    // The first loop only copies: steps without a sample get an arbitrary value, and staleness markers are handled afterward.
    private void PickLatest(SeriesColumn column)
    {
        ReadOnlySpan<double> values = _samples.Count > 0 ? _samples.Values : [0];
        Span<double> picked = _bounds.Steps.Of(column.Values);
        ReadOnlySpan<int> end = _bounds.End.Slice(_bounds.Steps.First, picked.Length);
        for (int step = 0; step < picked.Length; step++)
        {
            picked[step] = values[Math.Max(end[step], 1) - 1];
        }

        PresenceBitmap presence = column.Presence;
        _bounds.Presence.CopyTo(presence.Words);
        int firstStale = _samples.AreKnownIntegers ? -1 : MemoryMarshal.Cast<double, ulong>(picked).IndexOf(StalenessMarker.Bits);
        for (int step = firstStale; step >= 0 && step < picked.Length; step++)
        {
            if (StalenessMarker.Is(picked[step]))
            {
                presence.Unset(_bounds.Steps.First + step);
            }
        }

        if (_yield is SelectorYield.Timestamps or SelectorYield.InfoTimestamps)
        {
            ReplaceByTimestamps(column);
        }
    }

    private void ReplaceByTimestamps(SeriesColumn column)
    {
        ReadOnlySpan<long> timestampsNs = _samples.TimestampsNs;
        PresenceBitmap presence = column.Presence;
        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            column.Values[step] = SampleTime.ToSeconds(timestampsNs[_bounds.End[step] - 1]);
        }
    }
}
