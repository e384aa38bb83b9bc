using Tsdb.Query.Evaluation;
using Tsdb.Query.Histograms;

namespace Tsdb.Query.Operators;

/// <summary>Evaluates a step-invariant vector expression once and repeats it at every step.</summary>
internal sealed class StepInvariantOperator : VectorOperator
{
    private readonly VectorOperator _inner;
    private readonly EvaluatedSeries _once;

    /// <summary>Creates the operator.</summary>
    /// <param name="context">The query.</param>
    /// <param name="inner">The expression on a grid of one step. Owned.</param>
    /// <param name="grid">The steps to repeat it at.</param>
    public StepInvariantOperator(QueryContext context, VectorOperator inner, StepGrid grid)
        : base(context, grid)
    {
        _inner = inner;
        _once = EvaluatedSeries.Rent(context.Columns, 1);
    }

    /// <inheritdoc/>
    public override bool MayRepeatLabels => _inner.MayRepeatLabels;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (!_inner.MoveNext(_once))
        {
            return false;
        }

        series.Labels.Set(_once.Labels.Span);
        series.DropsName = _once.DropsName;
        series.Column.Histograms = null;
        if (_once.Column.Presence[0])
        {
            if (_once.Column.Histograms is { } histograms)
            {
                series.Column.Histograms = new Histogram?[Grid.Count];
                Array.Fill(series.Column.Histograms, histograms[0]);
            }

            series.Column.Values.Fill(_once.Column.Values[0]);
            series.Column.Presence.Fill();
        }
        else
        {
            series.Column.Presence.Clear();
        }

        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _inner.Dispose();
        _once.Return(Context.Columns);
    }
}
