using Tsdb.Model.Reading;
using Tsdb.Model.Rollups;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary>A range function computed from rollups if available, and otherwise from samples.</summary>
internal sealed class RollupOperator : VectorOperator
{
    private readonly IRollupSource _source;
    private readonly SeriesSelection _selection;
    private readonly WindowGrid _windows;
    private readonly RollupFunction _function;
    private readonly RollupEvaluator _evaluator;
    private readonly VectorOperator _ofSamples;
    private readonly bool _keepsName;
    private readonly CounterNames? _counterNames;
    private IRollupCursor? _cursor;
    private WindowEdges? _edges; // set when the cursor is opened
    private bool _isOpen;

    /// <summary>Creates the operator.</summary>
    /// <param name="context">The query.</param>
    /// <param name="source">The source of rollups.</param>
    /// <param name="selection">The range selector's selection.</param>
    /// <param name="windows">The window of each step.</param>
    /// <param name="function">The function.</param>
    /// <param name="traits">The function's traits.</param>
    /// <param name="ofSamples">The sample-based fallback. Owned.</param>
    public RollupOperator(
        QueryContext context,
        IRollupSource source,
        SeriesSelection selection,
        WindowGrid windows,
        RollupFunction function,
        RangeFunctionTraits traits,
        VectorOperator ofSamples)
        : base(context, windows.Grid)
    {
        _source = source;
        _selection = selection;
        _windows = windows;
        _function = function;
        _evaluator = function.Create();
        _ofSamples = ofSamples;
        _keepsName = traits.KeepsName;
        _counterNames = traits.CounterPosition is { } position ? new CounterNames(context.Annotations, position) : null;
    }

    /// <inheritdoc/>
    public override void NarrowLabels(LabelProjection wanted) => _ofSamples.NarrowLabels(wanted);

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!_isOpen)
        {
            _cursor = _source.Select(_selection, _function.RequirementsFor(_windows), Context.CancellationToken);
            _edges = _cursor is null ? null : new WindowEdges(Context.Budget, _windows);
            _isOpen = true;
        }

        return _cursor is null ? _ofSamples.MoveNext(series) : MoveNext(_cursor, series);
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _cursor?.Dispose();
        _ofSamples.Dispose();
    }

    private bool MoveNext(IRollupCursor cursor, EvaluatedSeries series)
    {
        Context.Budget.ThrowIfStopped();
        if (!cursor.MoveNext())
        {
            return false;
        }

        Context.Statistics.SeriesRead++;
        Context.Statistics.SamplesRead += cursor.Rollups.Length;
        series.Labels.Set(cursor.Labels);
        series.DropsName = !_keepsName;
        series.Column.Clear();
        _evaluator.Evaluate(cursor.Rollups, _edges!, Context.Budget, series.Column);
        if (_counterNames is not null && !series.Column.Presence.IsEmpty)
        {
            _counterNames.Check(series.Labels.Span);
        }

        Context.ReportProgress();
        return true;
    }
}
