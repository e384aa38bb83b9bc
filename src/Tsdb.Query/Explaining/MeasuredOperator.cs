using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;
using Tsdb.Query.Results;

namespace Tsdb.Query.Explaining;

/// <summary>Wraps an operator and measures its cost. Used only in measured plans.</summary>
internal sealed class MeasuredOperator : VectorOperator
{
    private readonly VectorOperator _input;
    private readonly PlanMeasurement _measured;
    private readonly TimeProvider _clock;

    /// <summary>Creates the operator over an input it owns.</summary>
    public MeasuredOperator(QueryContext context, VectorOperator input, PlanMeasurement measured, TimeProvider clock)
        : base(context, input.Grid)
    {
        _input = input;
        _measured = measured;
        _clock = clock;
    }

    /// <inheritdoc/>
    public override bool MayRepeatLabels => _input.MayRepeatLabels;

    /// <inheritdoc/>
    public override bool IsOrdered => _input.IsOrdered;

    /// <inheritdoc/>
    public override void NarrowLabels(LabelProjection wanted) => _input.NarrowLabels(wanted);

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        long start = _clock.GetTimestamp();
        long samplesBefore = Context.Statistics.SamplesRead;
        bool hasSeries = _input.MoveNext(series);
        _measured.Elapsed += _clock.GetElapsedTime(start);
        _measured.Samples += Context.Statistics.SamplesRead - samplesBefore;
        _measured.Series += hasSeries && !series.Column.Presence.IsEmpty ? 1 : 0;
        _measured.PeakBytes = Math.Max(_measured.PeakBytes, Context.Budget.HeldBytes);
        return hasSeries;
    }

    /// <inheritdoc/>
    public override void Dispose() => _input.Dispose();
}
