using System.Numerics;
using System.Runtime.InteropServices;

namespace Tsdb.Codecs.Integers;

/// <summary>Converts integers to residuals and back. All arithmetic wraps at 64 bits, so any integers round-trip. Thread-safe.</summary>
internal static class Residuals
{
    /// <summary>The number of integers per independently decodable segment. Part of the format.</summary>
    public const int SegmentLength = 1024;

    /// <summary>
    /// Computes the residuals of <paramref name="integers"/>. The first is 0, as is the first of each segment with <see cref="Transform.Line"/>.
    /// </summary>
    public static void Take(Transform transform, long center, ReadOnlySpan<long> integers, Span<long> residuals)
    {
        residuals = residuals[..integers.Length];
        residuals[0] = 0;
        switch (transform)
        {
            case Transform.Delta:
                TakeDeltas(center, integers, residuals);
                break;
            case Transform.Level:
                for (int i = 1; i < integers.Length; i++)
                {
                    residuals[i] = integers[i] - center;
                }

                break;
            case Transform.DeltaOfDelta:
                long delta = center;
                for (int i = 1; i < integers.Length; i++)
                {
                    long next = integers[i] - integers[i - 1];
                    residuals[i] = next - delta;
                    delta = next;
                }

                break;
            default:
                for (int start = 0; start < integers.Length; start += SegmentLength)
                {
                    int end = Math.Min(start + SegmentLength, integers.Length);
                    for (int i = start; i < end; i++)
                    {
                        residuals[i] = integers[i] - integers[start] - (center * (i - start));
                    }
                }

                break;
        }
    }

    /// <summary>Subtracts a constant from each integer.</summary>
    public static void Subtract(Span<long> integers, long subtracted)
    {
        if (subtracted == 0)
        {
            return;
        }

        Span<Vector<long>> lanes = MemoryMarshal.Cast<long, Vector<long>>(integers);
        var each = new Vector<long>(subtracted);
        foreach (ref Vector<long> lane in lanes)
        {
            lane -= each;
        }

        foreach (ref long integer in integers[(lanes.Length * Vector<long>.Count)..])
        {
            integer -= subtracted;
        }
    }

    /// <summary>Multiplies each integer by a factor and adds a constant.</summary>
    public static void Scale(Span<long> integers, long factor, long added)
    {
        if (factor == 1)
        {
            Subtract(integers, -added); // AVX2 has no multiplication of 64-bit integers
            return;
        }

        int i = 0;
        for (; i <= integers.Length - Vector<long>.Count; i += Vector<long>.Count)
        {
            ref long at = ref integers[i];
            ((Vector.LoadUnsafe(ref at) * factor) + new Vector<long>(added)).StoreUnsafe(ref at);
        }

        for (; i < integers.Length; i++)
        {
            integers[i] = (integers[i] * factor) + added;
        }
    }

    /// <summary>Fills a span with equal steps from a start.</summary>
    public static void Fill(long start, long step, Span<long> integers)
    {
        int i = 0;
        if (integers.Length >= Vector<long>.Count)
        {
            Vector<long> current = new Vector<long>(start) + (Vector<long>.Indices * step);
            var stride = new Vector<long>(step * Vector<long>.Count);
            for (; i <= integers.Length - Vector<long>.Count; i += Vector<long>.Count)
            {
                current.StoreUnsafe(ref integers[i]);
                current += stride;
            }
        }

        for (; i < integers.Length; i++)
        {
            integers[i] = start + (i * step);
        }
    }

    private static void TakeDeltas(long center, ReadOnlySpan<long> integers, Span<long> residuals)
    {
        int i = 1;
        for (; i <= integers.Length - Vector<long>.Count; i += Vector<long>.Count)
        {
            Vector<long> deltas = Vector.LoadUnsafe(in integers[i]) - Vector.LoadUnsafe(in integers[i - 1]);
            (deltas - new Vector<long>(center)).StoreUnsafe(ref residuals[i]);
        }

        for (; i < integers.Length; i++)
        {
            residuals[i] = integers[i] - integers[i - 1] - center;
        }
    }

    /// <summary>Replaces the residuals of a run by its integers.</summary>
    /// <param name="transform">The transform that produced the residuals.</param>
    /// <param name="center">The transform's center.</param>
    /// <param name="start">The first integer of the run; overwrites the first element.</param>
    /// <param name="delta">The difference before the run, or the center at the start of a column; only for <see cref="Transform.DeltaOfDelta"/>.</param>
    /// <param name="column">The residuals; a segment at most for <see cref="Transform.Line"/>.</param>
    public static void Restore(Transform transform, long center, long start, long delta, Span<long> column)
    {
        if (column.IsEmpty)
        {
            return;
        }

        column[0] = start;
        long current = start;
        switch (transform)
        {
            case Transform.Delta:
                RunningSums.Add(start, center, column[1..]);
                break;
            case Transform.Level:
                Subtract(column[1..], -center);
                break;
            case Transform.DeltaOfDelta:
                for (int i = 1; i < column.Length; i++)
                {
                    delta += column[i];
                    current += delta;
                    column[i] = current;
                }

                break;
            default:
                for (int i = 1; i < column.Length; i++)
                {
                    current += center;
                    column[i] += current;
                }

                break;
        }
    }
}
