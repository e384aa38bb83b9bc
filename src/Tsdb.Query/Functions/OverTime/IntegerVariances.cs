using System.Numerics;
using System.Runtime.InteropServices;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Numerics;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>Computes window variances of integers from prefix sums of the values and their squares. Not thread-safe.</summary>
/// <remarks>Only the final division rounds, so each result is correctly rounded.</remarks>
internal sealed class IntegerVariances
{
    // Below this, a nonzero deviation of integers is at least 2^-20 of their mean, so Prometheus' rounding error is negligible. See VarianceSummary.
    private const double LargestSquares = 1L << 40;
    private const double LargestExactProduct = 1L << 53;

    private readonly SeriesScratch<double> _sums = new();    // of the values before each sample
    private readonly SeriesScratch<double> _squares = new(); // of their squares

    /// <summary>Evaluates all windows. Returns false without output if the values are not integers or are too large.</summary>
    public bool TryEvaluate(RangeSeries series, SeriesColumn output)
    {
        if (!series.Samples.HasExactSums)
        {
            return false;
        }

        ReadOnlySpan<double> values = series.Samples.Values;
        Span<double> squares = _squares.Of(values.Length + 1, series.Budget);
        squares[0] = 0;
        Square(values, squares[1..]);
        SmallIntegers.RunningSums(squares, squares);
        if (squares[^1] > LargestSquares || squares[^1] * values.Length > LargestExactProduct)
        {
            return false;
        }

        Span<double> sums = _sums.Of(values.Length + 1, series.Budget);
        sums[0] = 0;
        SmallIntegers.RunningSums(values, sums[1..]);
        Span<double> results = output.Values;
        ReadOnlySpan<int> first = series.Bounds.First[..results.Length];
        ReadOnlySpan<int> end = series.Bounds.End[..results.Length];
        for (int step = 0; step < results.Length; step++)
        {
            double count = end[step] - first[step];
            double sum = sums[end[step]] - sums[first[step]];
            results[step] = ((count * (squares[end[step]] - squares[first[step]])) - (sum * sum)) / (count * count);
        }

        series.Bounds.Presence.CopyTo(output.Presence.Words);
        return true;
    }

    private static void Square(ReadOnlySpan<double> values, Span<double> squares)
    {
        ReadOnlySpan<Vector<double>> lanes = MemoryMarshal.Cast<double, Vector<double>>(values);
        Span<Vector<double>> squareLanes = MemoryMarshal.Cast<double, Vector<double>>(squares)[..lanes.Length];
        for (int i = 0; i < lanes.Length; i++)
        {
            squareLanes[i] = lanes[i] * lanes[i];
        }

        for (int i = lanes.Length * Vector<double>.Count; i < values.Length; i++)
        {
            squares[i] = values[i] * values[i];
        }
    }
}
