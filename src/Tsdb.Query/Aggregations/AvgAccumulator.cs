using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Numerics;

namespace Tsdb.Query.Aggregations;

/// <summary><c>avg</c>: one <see cref="RunningMean"/> per step.</summary>
internal sealed class AvgAccumulator : MergeableAccumulator
{
    private const int MeanBytes = 32;
    private readonly RunningMean[] _means;
    private readonly QueryBudget _budget;

    public AvgAccumulator(ColumnPool pool, QueryBudget budget, int steps)
        : base(pool, steps, stateLength: RunningMean.StateLength)
    {
        _budget = budget;
        budget.Take(0, (long)steps * MeanBytes);
        _means = new RunningMean[steps];
    }

    /// <inheritdoc/>
    public override void Add(SeriesColumn series)
    {
        PresenceBitmap presence = series.Presence;
        ReadOnlySpan<double> values = series.Values;
        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            _means[step].Add(values[step]);
        }

        Column.Presence.UnionWith(presence);
    }

    /// <inheritdoc/>
    public override void Finish(SeriesColumn result)
    {
        Span<double> results = result.Values;
        for (int step = 0; step < results.Length; step++)
        {
            results[step] = _means[step].Mean;
        }

        Column.Presence.Words.CopyTo(result.Presence.Words);
    }

    /// <inheritdoc/>
    public override void Return()
    {
        _budget.Give(0, (long)_means.Length * MeanBytes);
        base.Return();
    }

    /// <inheritdoc/>
    protected override void WriteStep(int step, Span<double> state) => _means[step].WriteState(state);

    /// <inheritdoc/>
    protected override void MergeStep(int step, ReadOnlySpan<double> state) => _means[step].MergeState(state);
}
