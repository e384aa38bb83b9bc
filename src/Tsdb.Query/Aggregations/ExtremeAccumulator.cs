using System.Numerics;
using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Aggregations;

/// <summary><c>min</c> and <c>max</c>: NaN only when every value is NaN.</summary>
internal sealed class ExtremeAccumulator : MergeableAccumulator
{
    private readonly bool _isMax;

    public ExtremeAccumulator(ColumnPool pool, int steps, bool isMax)
        : base(pool, steps, stateLength: 1) => _isMax = isMax;

    /// <inheritdoc/>
    public override void Add(SeriesColumn series)
    {
        Span<ulong> seen = Column.Presence.Words;
        ReadOnlySpan<ulong> added = series.Presence.Words;
        Span<double> extremes = Column.Values;
        ReadOnlySpan<double> values = series.Values;
        for (int word = 0; word < added.Length; word++)
        {
            if (added[word] == 0)
            {
                continue;
            }

            int first = word * 64;
            int count = Math.Min(64, extremes.Length - first);
            ulong all = ulong.MaxValue >> (64 - count);
            if (seen[word] == 0)
            {
                values.Slice(first, count).CopyTo(extremes[first..]);
            }
            else if ((added[word] & seen[word]) == all)
            {
                AddDense(extremes.Slice(first, count), values.Slice(first, count));
            }
            else
            {
                AddEach(seen[word], added[word], extremes.Slice(first, count), values.Slice(first, count));
            }

            seen[word] |= added[word];
        }
    }

    /// <inheritdoc/>
    public override void Finish(SeriesColumn result) => result.CopyFrom(Column);

    /// <inheritdoc/>
    protected override void WriteStep(int step, Span<double> state) => state[0] = Column.Values[step];

    /// <inheritdoc/>
    protected override void MergeStep(int step, ReadOnlySpan<double> state)
    {
        double value = state[0];
        if (!Column.Presence[step] || IsBetter(value, Column.Values[step]))
        {
            Column.Values[step] = value;
        }
    }

    private void AddEach(ulong seen, ulong added, Span<double> extremes, ReadOnlySpan<double> values)
    {
        for (; added != 0; added &= added - 1)
        {
            int step = BitOperations.TrailingZeroCount(added);
            if ((seen >> step & 1) == 0 || IsBetter(values[step], extremes[step]))
            {
                extremes[step] = values[step];
            }
        }
    }

    private void AddDense(Span<double> extremes, ReadOnlySpan<double> values)
    {
        int step = 0;
        for (; step <= extremes.Length - Vector<double>.Count; step += Vector<double>.Count)
        {
            var extreme = new Vector<double>(extremes[step..]);
            var value = new Vector<double>(values[step..]);
            Vector<long> isBetter = _isMax ? Vector.GreaterThan(value, extreme) : Vector.LessThan(value, extreme);
            Vector.ConditionalSelect(isBetter | ~Vector.Equals(extreme, extreme), value, extreme).CopyTo(extremes[step..]);
        }

        for (; step < extremes.Length; step++)
        {
            extremes[step] = IsBetter(values[step], extremes[step]) ? values[step] : extremes[step];
        }
    }

    private bool IsBetter(double value, double extreme) => (_isMax ? value > extreme : value < extreme) || double.IsNaN(extreme);
}
