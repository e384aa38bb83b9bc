using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;
using Tsdb.Query.Samples;
using Tsdb.Query.Selectors;

namespace Tsdb.Query.Functions.Windows;

/// <summary>A function of a range vector, such as <c>rate</c>: each step's window becomes one value.</summary>
internal sealed class RangeFunctionOperator : VectorOperator
{
    private readonly RangeOperator _input;
    private readonly RangeFunction _function;
    private readonly ScalarValues? _first;
    private readonly ScalarValues? _second;
    private readonly bool _keepsName;
    private readonly CounterNames? _counterNames;
    private readonly HistogramRangeFunction _ofHistograms;
    private readonly RangeSeries _range;

    /// <summary>Creates the operator; it owns its input and its arguments.</summary>
    public RangeFunctionOperator(
        QueryContext context, RangeOperator input, RangeFunction function, ScalarValues? first, ScalarValues? second, RangeFunctionTraits traits)
        : base(context, input.Windows.Grid)
    {
        _input = input;
        _function = function;
        _first = first;
        _second = second;
        _keepsName = traits.KeepsName;
        _counterNames = traits.CounterPosition is { } position ? new CounterNames(context.Annotations, position) : null;
        _ofHistograms = traits.Histograms;
        _range = new RangeSeries(context, input.Windows);
        _range.Samples.Needs = input.Windows.IsOneLongWindow ? function.Needs : WindowNeeds.All;
        _range.Histograms.AreTransient = _ofHistograms.KeepsNoSamples;
    }

    /// <inheritdoc/>
    public override void NarrowLabels(LabelProjection wanted) => _input.NarrowLabels(_counterNames is null ? wanted : wanted.WithMetricName());

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!_input.MoveNext(_range))
        {
            return false;
        }

        series.Labels.Set(_range.Labels.Span);
        series.DropsName = _range.DropsName || !_keepsName;
        series.Column.Clear();
        var arguments = new ScalarArguments
        {
            First = _first is null ? [] : _first.Values,
            Second = _second is null ? [] : _second.Values,
        };
        if (_range.Samples.Count > 0)
        {
            _function.Evaluate(_range, _input.Windows, arguments, series.Column);
        }

        if (_range.Histograms.Count > 0)
        {
            _ofHistograms.Evaluate(_range, _input.Windows, series.Column);
        }

        if (_counterNames is not null && series.Column.HasFloats)
        {
            _counterNames.Check(_range.Labels.Span);
        }

        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _input.Dispose();
        _range.Dispose();
        _first?.Dispose();
        _second?.Dispose();
    }
}
