using System.Numerics;
using System.Runtime.InteropServices;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Numerics;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Aggregations;

/// <summary><c>quantile</c>: keeps every value of the group until the end, as an exact quantile must.</summary>
internal sealed class QuantileAccumulator : GroupAccumulator
{
    private const int StepsAtOnce = 8; // one cache line; must divide the 64 bits of a presence word
    private const ulong StepsMask = (1 << StepsAtOnce) - 1;
    private const int BytesPerSeries = 64; // in the list, with its spare capacity

    private readonly ScalarValues _quantile;
    private readonly HeldColumns _columns;
    private readonly List<KeptColumn> _series = [];

    /// <summary>Creates the accumulator. The quantile and the columns are borrowed from the aggregation.</summary>
    public QuantileAccumulator(ColumnPool pool, int steps, ScalarValues quantile, HeldColumns columns)
        : base(pool, steps)
    {
        _quantile = quantile;
        _columns = columns;
    }

    /// <inheritdoc/>
    public override void Add(SeriesColumn series)
    {
        _series.Add(_columns.Add(series, BytesPerSeries));
        Column.Presence.UnionWith(series.Presence);
    }

    /// <inheritdoc/>
    public override void Finish(SeriesColumn result)
    {
        Span<double> results = result.Values;
        int length = _series.Count;
        double[] values = LargeArrays.Rent<double>(length * Math.Min(StepsAtOnce, results.Length));
        Span<int> counts = stackalloc int[StepsAtOnce];
        ReadOnlySpan<double> quantile = _quantile.Values;
        for (int first = 0; first < results.Length; first += StepsAtOnce)
        {
            Pool.Budget.ThrowIfStopped();
            if (TryComputeOuter(first, results))
            {
                continue;
            }

            Gather(first, values, counts);
            for (int i = 0; i < StepsAtOnce; i++)
            {
                if (counts[i] > 0)
                {
                    results[first + i] = Quantiles.Of(quantile[first + i], values.AsSpan(i * length, counts[i]));
                }
            }
        }

        LargeArrays.Return(values);
        Column.Presence.Words.CopyTo(result.Presence.Words);
    }

    private bool TryComputeOuter(int first, Span<double> results)
    {
        bool isComputed = first + StepsAtOnce <= results.Length;
        for (int step = first; isComputed && step < first + StepsAtOnce; step += Vector<double>.Count)
        {
            isComputed = OuterQuantile.TryCompute(CollectionsMarshal.AsSpan(_series), step, _quantile.Values, results);
        }

        return isComputed;
    }

    // Gathers the present values of a block of steps, grouped by step.
    private void Gather(int first, Span<double> values, Span<int> counts)
    {
        counts.Clear();
        foreach (ref readonly KeptColumn column in CollectionsMarshal.AsSpan(_series))
        {
            if (column.Extent.End <= first || column.Extent.First >= first + StepsAtOnce)
            {
                continue;
            }

            ReadOnlySpan<double> steps = column.ValuesOf(column.Extent);
            for (ulong bits = column.Presence.Words[first / 64] >> first & StepsMask; bits != 0; bits &= bits - 1)
            {
                int i = BitOperations.TrailingZeroCount(bits);
                values[(i * _series.Count) + counts[i]++] = steps[first + i - column.Extent.First];
            }
        }
    }
}
