using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>Radix-sorts a column and records each value's sorted position. Its memory is charged until the query ends. Not thread-safe.</summary>
/// <remarks>Digits that are equal in all values are skipped, which makes integer columns cheap.</remarks>
internal sealed class ValueOrder
{
    private const int DigitBits = 8;

    private readonly SeriesScratch<(ulong Key, int Index)> _items = new();
    private readonly SeriesScratch<(ulong Key, int Index)> _others = new();

    /// <summary>Sorts a column.</summary>
    /// <param name="values">The values; NaN is below every number, and zeros of either sign are equal.</param>
    /// <param name="sorted">Receives them in ascending order.</param>
    /// <param name="positions">Receives the unique sorted position of each value.</param>
    /// <param name="budget">The budget to charge.</param>
    public void Sort(ReadOnlySpan<double> values, Span<double> sorted, Span<int> positions, QueryBudget budget)
    {
        Span<(ulong Key, int Index)> items = _items.Of(values.Length, budget);
        Span<(ulong Key, int Index)> others = _others.Of(values.Length, budget);
        ulong differences = 0;
        ulong first = KeyOf(values[0]);
        for (int i = 0; i < values.Length; i++)
        {
            ulong key = KeyOf(values[i]);
            differences |= key ^ first;
            items[i] = (key, i);
        }

        Span<int> starts = stackalloc int[1 << DigitBits];
        for (int shift = 0; shift < 64; shift += DigitBits)
        {
            if ((byte)(differences >>> shift) != 0)
            {
                SortByDigit(items, others, shift, starts);
                Span<(ulong, int)> done = others;
                others = items;
                items = done;
            }
        }

        for (int i = 0; i < items.Length; i++)
        {
            int index = items[i].Index;
            sorted[i] = values[index];
            positions[index] = i;
        }
    }

    private static void SortByDigit(ReadOnlySpan<(ulong Key, int Index)> items, Span<(ulong Key, int Index)> sorted, int shift, Span<int> starts)
    {
        starts.Clear();
        foreach ((ulong key, _) in items)
        {
            starts[(byte)(key >>> shift)]++;
        }

        int start = 0;
        foreach (ref int count in starts)
        {
            (count, start) = (start, start + count);
        }

        foreach ((ulong Key, int Index) item in items)
        {
            sorted[starts[(byte)(item.Key >>> shift)]++] = item;
        }
    }

    // Maps each value to an order-preserving unsigned integer.
    private static ulong KeyOf(double value)
    {
        long bits = BitConverter.DoubleToInt64Bits(value + 0.0); // -0 becomes 0
        return double.IsNaN(value) ? 0 : (ulong)(bits ^ ((bits >> 63) | long.MinValue));
    }
}
