using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Rates;

/// <summary>
/// <c>rate</c>, <c>increase</c> and <c>delta</c>: the change over a window, extrapolated toward its edges as Prometheus does.
/// </summary>
/// <remarks>
/// A window's change is its last value minus its first, plus the value before each counter reset. Resets are found once per series, so a window without one
/// costs O(1). Terms that depend only on timestamps are shared by all series with equal timestamps (<see cref="RateGeometry"/>). The order of operations
/// follows Prometheus, so results are bit-identical.
/// </remarks>
internal sealed class RateFunction : RangeFunction
{
    private readonly bool _isCounter;
    private readonly bool _isPerSecond;
    private readonly CounterResets _resets = new();
    private RateGeometry? _geometry; // built once; the windows are the same for all series
    private double[] _changes = [];
    private double[] _firstValues = [];

    /// <summary>Creates the function.</summary>
    /// <param name="isCounter">True to treat a decrease as a counter reset.</param>
    /// <param name="isPerSecond">True to divide by the window's length.</param>
    public RateFunction(bool isCounter, bool isPerSecond)
    {
        _isCounter = isCounter;
        _isPerSecond = isPerSecond;
    }

    /// <inheritdoc/>
    public override WindowNeeds Needs => _isCounter ? WindowNeeds.EndsAndResets : WindowNeeds.Ends;

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output)
    {
        ReadOnlySpan<double> values = series.Samples.Values;
        _geometry ??= new RateGeometry(_isPerSecond ? RateGeometry.Seconds(windows.LengthNs) : 1); // dividing by 1 is exact
        _geometry.Update(series);
        _resets.Clear();
        ReadOnlySpan<double> totals = values;
        if (_isCounter && series.Samples.HasExactSums)
        {
            totals = _resets.TotalsOf(values, series.Budget);
        }
        else if (_isCounter)
        {
            _resets.Find(series);
        }

        Span<double> results = series.Bounds.Steps.Of(output.Values);
        if (_changes.Length < output.Steps)
        {
            _changes = new double[RateGeometry.LengthFor(output.Steps)];
            _firstValues = new double[_changes.Length];
        }

        ReadOnlySpan<int> first = _geometry.First[..results.Length];
        ReadOnlySpan<int> last = _geometry.Last[..results.Length];
        FindChanges(values, totals, first, last);
        if (!_resets.IsEmpty)
        {
            _resets.AddLost(_changes.AsSpan(0, results.Length), values, first, last);
        }

        _geometry.Extrapolate(_changes.AsSpan(0, RateGeometry.LengthFor(results.Length)), _firstValues, _isCounter);
        _changes.AsSpan(0, results.Length).CopyTo(results);
        _geometry.Presence.CopyTo(output.Presence.Words);
    }

    private void FindChanges(ReadOnlySpan<double> values, ReadOnlySpan<double> totals, ReadOnlySpan<int> first, ReadOnlySpan<int> last)
    {
        Span<double> changes = _changes.AsSpan(0, first.Length);
        Span<double> firstValues = _firstValues.AsSpan(0, first.Length);
        for (int step = 0; step < first.Length; step++)
        {
            int from = first[step];
            (firstValues[step], changes[step]) = (values[from], totals[last[step]] - totals[from]);
        }
    }
}
