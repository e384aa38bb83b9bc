using System.Numerics;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Numerics;

namespace Tsdb.Query.Aggregations;

/// <summary>A SIMD fast path for the high quantiles common in dashboards: keeps only the largest few values of each step, sorted.</summary>
internal static class OuterQuantile
{
    private const int MaxKept = 12; // each value is compared with every kept value

    /// <summary>Computes one SIMD vector of steps. Returns false if too many values would have to be kept, or a value is missing or NaN.</summary>
    /// <param name="series">The series.</param>
    /// <param name="first">The first step, a multiple of the vector width.</param>
    /// <param name="quantiles">The quantile of each step.</param>
    /// <param name="results">Receives the result of each step.</param>
    public static bool TryCompute(ReadOnlySpan<KeptColumn> series, int first, ReadOnlySpan<double> quantiles, Span<double> results)
    {
        double q = quantiles[first];
        if (Quantiles.IsOutOfRange(q) || new Vector<double>(quantiles[first..]) != new Vector<double>(q))
        {
            return false;
        }

        (int lower, double weight) = Quantiles.RankOf(q, series.Length);
        Span<Vector<double>> largest = stackalloc Vector<double>[MaxKept];
        if (series.Length - lower > MaxKept || !TryFindLargest(series, first, largest = largest[..(series.Length - lower)]))
        {
            return false;
        }

        Vector<double> next = largest[Math.Max(0, largest.Length - 2)]; // the maximum has no successor, so it is used twice
        ((largest[^1] * (1 - weight)) + (next * weight)).CopyTo(results[first..]);
        return true;
    }

    private static bool TryFindLargest(ReadOnlySpan<KeptColumn> series, int first, Span<Vector<double>> largest)
    {
        largest.Fill(new Vector<double>(double.NegativeInfinity));
        ulong steps = ((1UL << Vector<double>.Count) - 1) << first;
        foreach (ref readonly KeptColumn column in series)
        {
            if ((~column.Presence.Words[first / 64] & steps) != 0)
            {
                return false;
            }

            var value = new Vector<double>(column.ValuesOf(new StepRange(first, first + Vector<double>.Count)));
            if (!Vector.EqualsAll(value, value))
            {
                return false;
            }

            foreach (ref Vector<double> kept in largest)
            {
                (kept, value) = (Vector.MaxNative(kept, value), Vector.MinNative(value, kept));
            }
        }

        return true;
    }
}
