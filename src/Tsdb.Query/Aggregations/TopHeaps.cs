using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Aggregations;

/// <summary>The top series of one group so far: one heap per step, with the worst kept value at the root. Not thread-safe.</summary>
/// <remarks>Stores only k values per step, regardless of the number of input series.</remarks>
internal sealed class TopHeaps
{
    private const int BytesPerSlot = sizeof(double) + sizeof(int);
    private const int BytesPerStep = sizeof(int) + sizeof(double) + sizeof(bool);
    private readonly QueryBudget _budget;
    private readonly bool _keepsLargest;
    private readonly int[] _counts;
    private readonly double[] _thresholds; // per step: the value to beat (the root of a full heap), or NaN
    private readonly bool[] _isTied; // per step: a series that is not kept has the value of the root
    private double[] _values = [];
    private int[] _series = [];
    private int _capacity; // slots per step

    public TopHeaps(QueryBudget budget, int steps, bool keepsLargest)
    {
        _budget = budget;
        _keepsLargest = keepsLargest;
        budget.Take(0, (long)steps * BytesPerStep);
        _counts = new int[steps];
        _isTied = new bool[steps];
        _thresholds = new double[steps];
        _thresholds.AsSpan().Fill(double.NaN);
    }

    /// <summary>True if, at some step, another order of the series might keep other ones.</summary>
    public bool HasTies => _isTied.AsSpan().Contains(true);

    /// <summary>The number of series kept at a step.</summary>
    public int CountAt(int step) => _counts[step];

    /// <summary>The index of a kept series, in no order.</summary>
    public int SeriesAt(int step, int slot) => _series[(step * _capacity) + slot];

    /// <summary>The value of a kept series.</summary>
    public double ValueAt(int step, int slot) => _values[(step * _capacity) + slot];

    /// <summary>Offers the values of a series. Each step has its own k, which must be the same for all series. Ties keep the earlier series.</summary>
    /// <returns>True if any value entered a heap.</returns>
    public bool Offer(SeriesColumn column, ReadOnlySpan<long> k, int series)
    {
        ReadOnlySpan<double> values = column.Values;
        ReadOnlySpan<ulong> words = column.Presence.Words;
        bool isKept = false;
        for (int word = 0; word < words.Length; word++)
        {
            int first = word * 64;
            int count = Math.Min(64, values.Length - first);
            for (ulong bits = words[word] & ~Beaten(values.Slice(first, count), _thresholds.AsSpan(first, count)); bits != 0; bits &= bits - 1)
            {
                int step = first + BitOperations.TrailingZeroCount(bits);
                if (Offer(step, k[step], series, values[step]))
                {
                    isKept = true;
                    _thresholds[step] = _counts[step] < k[step] ? double.NaN : _values[step * _capacity];
                }
            }
        }

        return isKept;
    }

    /// <summary>Releases the memory.</summary>
    public void Return()
    {
        _budget.Give(0, (long)_counts.Length * BytesPerStep);
        if (_capacity == 0)
        {
            return;
        }

        LargeArrays.Return(_values);
        LargeArrays.Return(_series);
        _budget.Give(Slots, Slots * BytesPerSlot);
        _capacity = 0;
    }

    private long Slots => (long)_counts.Length * _capacity;

    private bool Offer(int step, long k, int series, double value)
    {
        if (k < 1)
        {
            return false;
        }

        int count = _counts[step];
        if (count >= k)
        {
            int root = step * _capacity;
            double worst = _values[root];
            if (!IsWorse(worst, value))
            {
                _isTied[step] |= !IsWorse(value, worst);
                return false;
            }

            SiftDown(root, count, value, series);
            _isTied[step] = !IsWorse(worst, _values[root]);
            return true;
        }

        if (count == _capacity)
        {
            Grow();
        }

        SiftUp(step * _capacity, count, value, series);
        _counts[step] = count + 1;
        return true;
    }

    // A bitmask of the values that are worse than all in their heap, which is most of them when there are many series.
    private ulong Beaten(ReadOnlySpan<double> values, ReadOnlySpan<double> thresholds)
    {
        ReadOnlySpan<Vector128<double>> lower = MemoryMarshal.Cast<double, Vector128<double>>(_keepsLargest ? values : thresholds);
        ReadOnlySpan<Vector128<double>> higher = MemoryMarshal.Cast<double, Vector128<double>>(_keepsLargest ? thresholds : values)[..lower.Length];
        ulong bits = 0;
        for (int i = 0; i < lower.Length; i++)
        {
            bits |= (ulong)Vector128.LessThan(lower[i], higher[i]).ExtractMostSignificantBits() << (2 * i);
        }

        return bits;
    }

    // NaN is worse than any number.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool IsWorse(double left, double right) =>
        (_keepsLargest ? left < right : left > right) || (double.IsNaN(left) && !double.IsNaN(right));

    private void SiftUp(int root, int slot, double value, int series)
    {
        while (slot > 0)
        {
            int parent = (slot - 1) / 2;
            if (!IsWorse(value, _values[root + parent]))
            {
                break;
            }

            Move(root + parent, root + slot);
            slot = parent;
        }

        _values[root + slot] = value;
        _series[root + slot] = series;
    }

    private void SiftDown(int root, int count, double value, int series)
    {
        int slot = 0;
        while (true)
        {
            int child = (slot * 2) + 1;
            if (child >= count)
            {
                break;
            }

            if (child + 1 < count && IsWorse(_values[root + child + 1], _values[root + child]))
            {
                child++;
            }

            if (!IsWorse(_values[root + child], value))
            {
                break;
            }

            Move(root + child, root + slot);
            slot = child;
        }

        _values[root + slot] = value;
        _series[root + slot] = series;
    }

    private void Move(int from, int to)
    {
        _values[to] = _values[from];
        _series[to] = _series[from];
    }

    private void Grow()
    {
        (double[] oldValues, int[] oldSeries, int oldCapacity) = (_values, _series, _capacity);
        int capacity = Math.Max(4, oldCapacity * 2);
        long slots = (long)_counts.Length * capacity;
        _budget.Take(slots - Slots, (slots - Slots) * BytesPerSlot);
        _values = LargeArrays.Rent<double>(checked((int)slots));
        _series = LargeArrays.Rent<int>(checked((int)slots));
        _capacity = capacity;
        for (int step = 0; step < _counts.Length; step++)
        {
            oldValues.AsSpan(step * oldCapacity, _counts[step]).CopyTo(_values.AsSpan(step * capacity));
            oldSeries.AsSpan(step * oldCapacity, _counts[step]).CopyTo(_series.AsSpan(step * capacity));
        }

        if (oldCapacity > 0)
        {
            LargeArrays.Return(oldValues);
            LargeArrays.Return(oldSeries);
        }
    }
}
