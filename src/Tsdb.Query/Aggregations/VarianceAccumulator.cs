using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Aggregations;

/// <summary><c>stdvar</c> and <c>stddev</c>: the population variance per step, by Welford's method.</summary>
internal sealed class VarianceAccumulator : MergeableAccumulator
{
    private readonly bool _isDeviation;
    private readonly SeriesColumn _counts;
    private readonly SeriesColumn _squares; // sums of squared distances from the mean, which the base column holds

    public VarianceAccumulator(ColumnPool pool, int steps, bool isDeviation)
        : base(pool, steps, stateLength: 3)
    {
        _isDeviation = isDeviation;
        _counts = pool.Rent(steps);
        _squares = pool.Rent(steps);
        Column.Values.Clear();
        _counts.Values.Clear();
        _squares.Values.Clear();
    }

    /// <inheritdoc/>
    public override void Add(SeriesColumn series)
    {
        PresenceBitmap added = series.Presence;
        ReadOnlySpan<double> values = series.Values;
        Span<double> means = Column.Values;
        Span<double> counts = _counts.Values;
        Span<double> squares = _squares.Values;
        for (int step = added.NextSet(0); step >= 0; step = added.NextSet(step + 1))
        {
            counts[step]++;
            double delta = values[step] - means[step];
            means[step] += delta / counts[step];
            squares[step] += delta * (values[step] - means[step]);
        }

        Column.Presence.UnionWith(added);
    }

    /// <inheritdoc/>
    public override void Finish(SeriesColumn result)
    {
        for (int step = 0; step < Column.Steps; step++)
        {
            double variance = _squares.Values[step] / _counts.Values[step];
            result.Values[step] = _isDeviation ? Math.Sqrt(variance) : variance;
        }

        Column.Presence.Words.CopyTo(result.Presence.Words);
    }

    /// <inheritdoc/>
    public override void Return()
    {
        Pool.Return(_counts);
        Pool.Return(_squares);
        base.Return();
    }

    /// <inheritdoc/>
    protected override void WriteStep(int step, Span<double> state) =>
        (state[0], state[1], state[2]) = (_counts.Values[step], Column.Values[step], _squares.Values[step]);

    /// <inheritdoc/>
    /// <remarks>The pairwise update of Chan, Golub and LeVeque (1979).</remarks>
    protected override void MergeStep(int step, ReadOnlySpan<double> state)
    {
        (double count, double mean, double squares) = (state[0], state[1], state[2]);
        double own = _counts.Values[step];
        double delta = mean - Column.Values[step];
        double share = count / (own + count);
        _counts.Values[step] += count;
        Column.Values[step] += delta * share;
        _squares.Values[step] += own == 0 ? squares : squares + (delta * share * delta * own);
    }
}
