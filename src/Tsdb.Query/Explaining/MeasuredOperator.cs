using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;
using Tsdb.Query.Results;

namespace Tsdb.Query.Explaining;

/// <summary>Wraps an operator and measures its cost. Used only in measured plans.</summary>
internal sealed class MeasuredOperator(QueryContext context, VectorOperator input, PlanMeasurement measured, TimeProvider clock)
    : InPlaceOperator(context, input)
{
    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        long start = clock.GetTimestamp();
        long samplesBefore = Context.Statistics.SamplesRead;
        bool hasSeries = Input.MoveNext(series);
        measured.Elapsed += clock.GetElapsedTime(start);
        measured.Samples += Context.Statistics.SamplesRead - samplesBefore;
        measured.Series += hasSeries && !series.Column.Presence.IsEmpty ? 1 : 0;
        measured.PeakBytes = Math.Max(measured.PeakBytes, Context.Budget.HeldBytes);
        return hasSeries;
    }
}
