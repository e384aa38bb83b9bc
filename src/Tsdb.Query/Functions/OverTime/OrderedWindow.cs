using System.Numerics;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Numerics;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>The sorted values of a sliding window. Its memory is charged until the query ends. Not thread-safe.</summary>
/// <remarks>
/// Samples are sorted once per long stretch, and a bitmap over the sorted positions marks those in the window. Adding or removing a sample flips one bit, and a
/// rank lookup starts from the previous one, which is nearby when windows overlap. NaN sorts below every number.
/// </remarks>
internal sealed class OrderedWindow
{
    private const int MinPerStretch = 4096;
    private const int WindowsPerStretch = 4;
    private const int BitsPerWord = 64;

    private readonly ValueOrder _order = new();
    private readonly SeriesScratch<double> _sorted = new();
    private readonly SeriesScratch<int> _positions = new();
    private readonly SeriesScratch<ulong> _present = new();
    private int _stretchStart;
    private int _stretchEnd; // the samples [start, end) are sorted
    private int _first;
    private int _end;
    private int _word;       // bitmap word of the last lookup
    private int _before;     // the number of window values in earlier words

    /// <summary>The number of values in the window.</summary>
    public int Count => _end - _first;

    /// <summary>True if all values of the stretch, and so of the window, are finite.</summary>
    public bool IsFinite { get; private set; }

    /// <summary>The value at a sorted position.</summary>
    public double this[int position] => _sorted.Items[position];

    /// <summary>The sorted position of a 0-based rank within the window.</summary>
    public int PositionOf(int rank)
    {
        ulong[] present = _present.Items;
        while (_before > rank)
        {
            _before -= BitOperations.PopCount(present[--_word]);
        }

        ulong word = present[_word];
        for (int count = BitOperations.PopCount(word); _before + count <= rank; count = BitOperations.PopCount(word))
        {
            _before += count;
            word = present[++_word];
        }

        for (int below = rank - _before; below > 0; below--)
        {
            word &= word - 1; // without its lowest bit
        }

        return (_word * BitsPerWord) + BitOperations.TrailingZeroCount(word);
    }

    /// <summary>The position of the next larger value, which must exist.</summary>
    public int After(int position)
    {
        ulong[] present = _present.Items;
        int index = position / BitsPerWord;
        ulong word = present[index] & ((ulong.MaxValue - 1) << position);
        while (word == 0)
        {
            word = present[++index];
        }

        return (index * BitsPerWord) + BitOperations.TrailingZeroCount(word);
    }

    /// <summary>The position of the next smaller value, which must exist.</summary>
    public int Before(int position)
    {
        ulong[] present = _present.Items;
        int index = position / BitsPerWord;
        ulong word = present[index] & ~(ulong.MaxValue << position);
        while (word == 0)
        {
            word = present[--index];
        }

        return (index * BitsPerWord) + BitOperations.Log2(word);
    }

    /// <summary>The quantile <paramref name="q"/>, as defined by <see cref="Quantiles.Of"/>.</summary>
    public double Quantile(double q)
    {
        if (Quantiles.IsOutOfRange(q))
        {
            return Quantiles.OutOfRangeResult(q);
        }

        (int lower, double weight) = Quantiles.RankOf(q, Count);
        int position = PositionOf(lower);
        double value = this[position];
        double next = lower + 1 < Count ? this[After(position)] : value; // the maximum has no successor, so it is used twice
        return (value * (1 - weight)) + (next * weight);
    }

    /// <summary>Resets the window for a new series.</summary>
    public void Restart() => _stretchEnd = 0;

    /// <summary>Advances the window.</summary>
    /// <param name="values">The series' values.</param>
    /// <param name="first">Index of the first sample. Must not decrease between calls.</param>
    /// <param name="end">Index after the last sample. Must not decrease between calls.</param>
    /// <param name="budget">The budget to charge.</param>
    public void MoveTo(ReadOnlySpan<double> values, int first, int end, QueryBudget budget)
    {
        if (end > _stretchEnd)
        {
            int length = Math.Max(MinPerStretch, (end - first) * WindowsPerStretch);
            Sort(values.Slice(first, Math.Min(values.Length - first, length)), budget);
            (_stretchStart, _stretchEnd) = (first, Math.Min(values.Length, first + length));
            (_first, _end) = (first, first);
        }

        int[] positions = _positions.Items;
        ulong[] present = _present.Items;
        for (; _end < end; _end++)
        {
            int position = positions[_end - _stretchStart];
            present[position / BitsPerWord] |= 1UL << position;
            _before += position / BitsPerWord < _word ? 1 : 0;
        }

        for (; _first < first; _first++)
        {
            int position = positions[_first - _stretchStart];
            present[position / BitsPerWord] &= ~(1UL << position);
            _before -= position / BitsPerWord < _word ? 1 : 0;
        }
    }

    private void Sort(ReadOnlySpan<double> stretch, QueryBudget budget)
    {
        _order.Sort(stretch, _sorted.Of(stretch.Length, budget), _positions.Of(stretch.Length, budget), budget);
        IsFinite = double.IsFinite(_sorted.Items[0]) && double.IsFinite(_sorted.Items[stretch.Length - 1]);
        _present.Of((stretch.Length / BitsPerWord) + 1, budget).Clear();
        (_word, _before) = (0, 0);
    }
}
