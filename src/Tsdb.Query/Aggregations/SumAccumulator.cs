using System.Numerics;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Numerics;

namespace Tsdb.Query.Aggregations;

/// <summary><c>sum</c>: one compensated sum per step.</summary>
/// <remarks>Series are added in order and each step has its own compensation, so vectorizing across steps gives bit-identical results.</remarks>
internal sealed class SumAccumulator : MergeableAccumulator
{
    private readonly SeriesColumn _compensation;

    public SumAccumulator(ColumnPool pool, int steps)
        : base(pool, steps, stateLength: 2)
    {
        _compensation = pool.Rent(steps);
        _compensation.Values.Clear();
        Column.Values.Clear();
    }

    /// <inheritdoc/>
    public override void Add(SeriesColumn series)
    {
        PresenceBitmap seen = Column.Presence;
        PresenceBitmap added = series.Presence;
        Span<double> sums = Column.Values;
        Span<double> compensations = _compensation.Values;
        ReadOnlySpan<double> values = series.Values;
        for (int word = 0; word < added.Words.Length; word++)
        {
            int first = word * 64;
            int count = Math.Min(64, sums.Length - first);
            ulong all = count == 64 ? ulong.MaxValue : (1UL << count) - 1;
            if (added.Words[word] == all && seen.Words[word] == all)
            {
                CompensatedSum.Add(sums.Slice(first, count), compensations.Slice(first, count), values.Slice(first, count));
                continue;
            }

            if (seen.Words[word] == 0 && added.Words[word] == all)
            {
                values.Slice(first, count).CopyTo(sums[first..]);
                seen.Words[word] = all;
                continue;
            }

            for (ulong rest = added.Words[word]; rest != 0; rest &= rest - 1)
            {
                AddOne(first + BitOperations.TrailingZeroCount(rest), seen, sums, compensations, values);
            }
        }
    }

    /// <inheritdoc/>
    public override void Finish(SeriesColumn result)
    {
        Span<double> results = result.Values;
        ReadOnlySpan<double> sums = Column.Values;
        ReadOnlySpan<double> compensations = _compensation.Values;
        for (int step = 0; step < results.Length; step++)
        {
            results[step] = new CompensatedSum { Sum = sums[step], Compensation = compensations[step] }.Total;
        }

        Column.Presence.Words.CopyTo(result.Presence.Words);
    }

    /// <inheritdoc/>
    public override void Return()
    {
        Pool.Return(_compensation);
        base.Return();
    }

    /// <inheritdoc/>
    protected override void WriteStep(int step, Span<double> state) => (state[0], state[1]) = (Column.Values[step], _compensation.Values[step]);

    /// <inheritdoc/>
    protected override void MergeStep(int step, ReadOnlySpan<double> state)
    {
        var sum = new CompensatedSum { Sum = Column.Values[step], Compensation = _compensation.Values[step] };
        sum.Add(new CompensatedSum { Sum = state[0], Compensation = state[1] });
        (Column.Values[step], _compensation.Values[step]) = (sum.Sum, sum.Compensation);
    }

    private static void AddOne(
        int step, PresenceBitmap seen, Span<double> sums, Span<double> compensations, ReadOnlySpan<double> values)
    {
        if (!seen[step])
        {
            sums[step] = values[step]; // not 0 + value, which would turn -0 into 0
            seen.Set(step);
            return;
        }

        CompensatedSum.Add(ref sums[step], ref compensations[step], values[step]);
    }
}
