using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Numerics;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Rates;

/// <summary>The resets of a counter series and the value lost at each. Not thread-safe.</summary>
/// <remarks>
/// Real counters rarely reset, so a window's few resets are added individually, as in Prometheus. A gauge used as a counter decreases half the time. In that
/// case short windows add the loss of every sample without branching, and long windows take the difference of two compensated prefix sums. If long windows are
/// far apart, the prefix sums are stored only for every 64th sample.
/// </remarks>
internal sealed class CounterResets
{
    /// <summary>A sum below this fraction of its terms has lost significant digits to cancellation.</summary>
    public const double SmallestPart = 1.0 / (1 << 18);

    private const int FewResets = 4;
    private const int ShortWindow = 24;     // samples; below this, adding them is faster than using prefix sums
    private const int FarApart = 64;        // samples between windows; above this, block sums are faster than recording each reset
    private const int SamplesPerReset = 16; // rarer resets are looked up individually, even in short windows

    private readonly SeriesScratch<int> _counts = new();  // resets up to each sample
    private readonly SeriesScratch<int> _resets = new();  // the sample after each reset
    private readonly SeriesScratch<Losses> _losses = new(); // prefix sums of losses, by reset
    private readonly SeriesScratch<double> _lost = new();   // per sample: the previous value if it was higher, otherwise -0
    private readonly LossBlocks _blocks = new();

    private bool _hasBlocks; // if set, only _blocks is valid
    private bool _hasLosses;
    private bool _hasLost; // if set, only _lost is valid

    /// <summary>True if the series has no resets.</summary>
    public bool IsEmpty { get; private set; } = true;

    public void Clear() => IsEmpty = true;

    /// <summary>Finds the resets of a series.</summary>
    public void Find(RangeSeries series)
    {
        ReadOnlySpan<double> values = series.Samples.Values;
        QueryBudget budget = series.Budget;
        IsEmpty = !HasDecreases(values);
        if (IsEmpty)
        {
            return;
        }

        _hasBlocks = series.HasOverlaps
            && values.Length > (long)series.Bounds.Steps.Count * FarApart && _blocks.Load(values, budget) > values.Length / SamplesPerReset;
        if (_hasBlocks)
        {
            return;
        }

        _hasLost = series.Bounds.SampleCount < (long)series.Bounds.Steps.Count * ShortWindow
            && FindLost(values, _lost.Of(values.Length, budget)) > values.Length / SamplesPerReset;
        if (_hasLost)
        {
            return;
        }

        Span<int> resets = _resets.Of(values.Length, budget);
        int count = FindDecreases(values, resets, _counts.Of(values.Length, budget));
        _hasLosses = series.HasOverlaps && count > FewResets;
        if (_hasLosses)
        {
            AddUp(values, resets[..count], _losses.Of(count + 1, budget));
        }
    }

    /// <summary>Adds the reset losses between two samples to a sum.</summary>
    /// <param name="sum">The sum.</param>
    /// <param name="values">The series' values.</param>
    /// <param name="first">Index of the first sample.</param>
    /// <param name="last">Index of the last sample.</param>
    public double AddLost(double sum, ReadOnlySpan<double> values, int first, int last)
    {
        if (_hasBlocks)
        {
            return _blocks.Between(values, first, last).TryAddTo(sum, out double total) ? total : AddEach(sum, values, first, last);
        }

        if (_hasLost)
        {
            return AddEach(sum, values, first, last);
        }

        int from = _counts.Items[first];
        int to = _counts.Items[last];
        if (_hasLosses && to - from > FewResets)
        {
            Losses lost = _losses.Items[to];
            lost.Subtract(_losses.Items[from]);
            if (lost.TryAddTo(sum, out double total))
            {
                return total;
            }
        }

        return AddEach(sum, values, first, last);
    }

    /// <summary>For a series with exact sums, returns the reset-adjusted value of each sample.</summary>
    /// <remarks>The difference of two results is the increase between them. Replaces <see cref="Find"/>.</remarks>
    public ReadOnlySpan<double> TotalsOf(ReadOnlySpan<double> integers, QueryBudget budget)
    {
        if (!HasDecreases(integers))
        {
            return integers;
        }

        Span<double> totals = _lost.Of(integers.Length, budget);
        FindRises(integers, totals);
        SmallIntegers.RunningSums(totals, totals);
        return totals;
    }

    /// <summary>Like the other overload, for many windows with one sum each.</summary>
    public void AddLost(Span<double> sums, ReadOnlySpan<double> values, ReadOnlySpan<int> first, ReadOnlySpan<int> last)
    {
        if (_hasLost && !_hasBlocks)
        {
            AddEach(sums, _lost.Items, first, last);
            return;
        }

        for (int window = 0; window < sums.Length; window++)
        {
            sums[window] = AddLost(sums[window], values, first[window], last[window]);
        }
    }

    /// <summary>Adds the reset losses between two samples to a sum, in sample order.</summary>
    public double AddEach(double sum, ReadOnlySpan<double> values, int first, int last)
    {
        if (_hasBlocks)
        {
            for (int i = first + 1; i <= last; i++)
            {
                sum += values[i] < values[i - 1] ? values[i - 1] : -0.0;
            }

            return sum;
        }

        if (_hasLost)
        {
            foreach (double lost in _lost.Items.AsSpan(first + 1, last - first))
            {
                sum += lost;
            }

            return sum;
        }

        int from = _counts.Items[first];
        foreach (int reset in _resets.Items.AsSpan(from, _counts.Items[last] - from))
        {
            sum += values[reset - 1];
        }

        return sum;
    }

    // The loop has no calls, so that the CPU can overlap several windows.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void AddEach(Span<double> sums, ReadOnlySpan<double> lostAt, ReadOnlySpan<int> first, ReadOnlySpan<int> last)
    {
        for (int window = 0; window < sums.Length; window++)
        {
            double sum = sums[window];
            foreach (double lost in lostAt.Slice(first[window] + 1, last[window] - first[window]))
            {
                sum += lost;
            }

            sums[window] = sum;
        }
    }

    // Branchless: every index is written, and is overwritten by the next unless it is a reset.
    private static int FindDecreases(ReadOnlySpan<double> values, Span<int> resets, Span<int> counts)
    {
        int count = 0;
        counts[0] = 0;
        for (int i = 1; i < values.Length; i++)
        {
            resets[count] = i;
            count += Unsafe.BitCast<bool, byte>(values[i] < values[i - 1]); // a branch would be mispredicted half of the time
            counts[i] = count;
        }

        return count;
    }

    private static void AddUp(ReadOnlySpan<double> values, ReadOnlySpan<int> resets, Span<Losses> losses)
    {
        Losses sum = default;
        for (int i = 0; i < resets.Length; i++)
        {
            losses[i] = sum;
            sum.Add(values[resets[i] - 1]);
        }

        losses[^1] = sum;
    }

    // Returns how many samples are lower than the one before them.
    private static long FindLost(ReadOnlySpan<double> values, Span<double> lost)
    {
        var nothing = new Vector<double>(-0.0);
        Vector<long> counts = Vector<long>.Zero;
        int i = 1;
        for (; i <= values.Length - Vector<double>.Count; i += Vector<double>.Count)
        {
            var before = new Vector<double>(values[(i - 1)..]);
            Vector<long> decreases = Vector.LessThan(new Vector<double>(values[i..]), before);
            counts -= decreases; // each is -1
            Vector.ConditionalSelect(decreases, before, nothing).CopyTo(lost[i..]);
        }

        long count = Vector.Sum(counts);
        for (; i < values.Length; i++)
        {
            bool decreases = values[i] < values[i - 1];
            lost[i] = decreases ? values[i - 1] : -0.0;
            count += decreases ? 1 : 0;
        }

        return count;
    }

    // The increase at each sample: the full value for the first sample and after a reset.
    private static void FindRises(ReadOnlySpan<double> values, Span<double> rises)
    {
        ReadOnlySpan<Vector<double>> lanes = MemoryMarshal.Cast<double, Vector<double>>(values[1..]);
        ReadOnlySpan<Vector<double>> beforeLanes = MemoryMarshal.Cast<double, Vector<double>>(values)[..lanes.Length];
        Span<Vector<double>> riseLanes = MemoryMarshal.Cast<double, Vector<double>>(rises[1..])[..lanes.Length];
        for (int i = 0; i < lanes.Length; i++)
        {
            riseLanes[i] = lanes[i] - Vector.AndNot(beforeLanes[i], Vector.AsVectorDouble(Vector.LessThan(lanes[i], beforeLanes[i])));
        }

        rises[0] = values[0];
        for (int i = 1 + (lanes.Length * Vector<double>.Count); i < values.Length; i++)
        {
            rises[i] = values[i] < values[i - 1] ? values[i] : values[i] - values[i - 1];
        }
    }

    private static bool HasDecreases(ReadOnlySpan<double> values)
    {
        int i = 1;
        for (; i <= values.Length - Vector<double>.Count; i += Vector<double>.Count)
        {
            if (Vector.LessThanAny(new Vector<double>(values[i..]), new Vector<double>(values[(i - 1)..])))
            {
                return true;
            }
        }

        for (; i < values.Length; i++)
        {
            if (values[i] < values[i - 1])
            {
                return true;
            }
        }

        return false;
    }
}
