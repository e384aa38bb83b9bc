using System.Numerics;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Numerics;

namespace Tsdb.Query.Functions.Rates;

/// <summary>Per-block prefix sums of reset losses, for a gauge used as a counter with long, widely spaced windows. Not thread-safe.</summary>
internal sealed class LossBlocks
{
    private const int Length = 64;

    private readonly SeriesScratch<Losses> _before = new(); // of all samples up to the first of each block

    /// <summary>Computes the sums of a series and returns the number of decreases.</summary>
    public long Load(ReadOnlySpan<double> values, QueryBudget budget)
    {
        Span<Losses> before = _before.Of((values.Length / Length) + 1, budget);
        Losses sum = default;
        long decreases = 0;
        for (int i = 0; i < before.Length; i++)
        {
            before[i] = sum;
            int first = i * Length;
            sum.Add(Between(values, first, Math.Min(first + Length, values.Length - 1), ref decreases));
        }

        return decreases;
    }

    /// <summary>The losses between two samples.</summary>
    public Losses Between(ReadOnlySpan<double> values, int first, int last)
    {
        int from = (first + Length - 1) / Length;
        int to = last / Length;
        long decreases = 0;
        if (from >= to)
        {
            return Between(values, first, last, ref decreases);
        }

        Losses sum = _before.Items[to];
        sum.Subtract(_before.Items[from]);
        sum.Add(Between(values, first, from * Length, ref decreases));
        sum.Add(Between(values, to * Length, last, ref decreases));
        return sum;
    }

    private static Losses Between(ReadOnlySpan<double> values, int first, int last, ref long decreases)
    {
        if (first >= last)
        {
            return default;
        }

        ReadOnlySpan<double> earlier = values[first..last];
        ReadOnlySpan<double> later = values.Slice(first + 1, earlier.Length);
        Vector<double> sums = Vector<double>.Zero;
        Vector<double> sizes = Vector<double>.Zero;
        Vector<long> counts = Vector<long>.Zero;
        int i = 0;
        for (; i <= earlier.Length - Vector<double>.Count; i += Vector<double>.Count)
        {
            var before = new Vector<double>(earlier[i..]);
            Vector<long> isDecrease = Vector.LessThan(new Vector<double>(later[i..]), before);
            Vector<double> lost = Vector.ConditionalSelect(isDecrease, before, Vector<double>.Zero);
            sums += lost;
            sizes += Vector.Abs(lost);
            counts -= isDecrease; // each is -1
        }

        double sum = Vector.Sum(sums);
        double size = Vector.Sum(sizes);
        decreases += Vector.Sum(counts);
        for (; i < earlier.Length; i++)
        {
            if (later[i] < earlier[i])
            {
                sum += earlier[i];
                size += Math.Abs(earlier[i]);
                decreases++;
            }
        }

        return new Losses { Sum = new CompensatedSum { Sum = sum }, Size = size };
    }
}
