using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;

namespace Tsdb.Query.Operators;

/// <summary>An operator that reads its whole input before it yields one series per label set.</summary>
internal abstract class CollectingOperator(QueryContext context, VectorOperator input) : SingleInputOperator(context, input)
{
    private int _next = -1;

    /// <inheritdoc/>
    public override bool MayRepeatLabels => false;

    /// <summary>The series to yield, rented from the query's columns.</summary>
    protected LabelTable<EvaluatedSeries> Collected { get; } = new(context.Budget, bytesPerValue: 0);

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (_next < 0)
        {
            Collect(series);
            _next = 0;
        }

        if (_next == Collected.Count)
        {
            return false;
        }

        series.CopyFrom(Collected.ValueAt(_next++));
        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        base.Dispose();
        for (int i = 0; i < Collected.Count; i++)
        {
            Collected.ValueAt(i).Return(Context.Columns);
        }
    }

    /// <summary>Fills <see cref="Collected"/> from the input, overwriting <paramref name="scratch"/>.</summary>
    protected abstract void Collect(EvaluatedSeries scratch);
}
