using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Numerics;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Rates;

/// <summary>The places where a series of a counter begins anew, and what it lost there. Used by one thread.</summary>
/// <remarks>
/// Counters restart seldom, and the few resets of a window are added up one by one, as Prometheus does. A gauge taken for a counter falls half of the
/// time. In a short window the losses of all its samples are then added, which asks nothing of them; in a long one the losses are the difference of two
/// sums that run through the series. Those keep what rounding takes, so the difference has all digits. Where long windows are far apart, these sums are
/// known at every 64th sample only.
/// </remarks>
internal sealed class CounterResets
{
    /// <summary>A sum that is a smaller part than this of what it is the rest of has lost digits that are looked at.</summary>
    public const double SmallestPart = 1.0 / (1 << 18);

    private const int FewResets = 4;
    private const int ShortWindow = 24;     // samples that are added sooner than two sums are compared
    private const int FarApart = 64;        // samples from window to window that are summed up sooner than each fall is remembered
    private const int SamplesPerReset = 16; // with fewer resets than that, they are looked up one by one even in short windows

    private readonly SeriesScratch<int> _counts = new();  // resets up to each sample
    private readonly SeriesScratch<int> _resets = new();  // the sample after each reset
    private readonly SeriesScratch<Losses> _losses = new(); // at the resets before each
    private readonly SeriesScratch<double> _lost = new();   // at each sample: the value before it where that was higher, else -0
    private readonly LossBlocks _blocks = new();

    private bool _hasBlocks; // and nothing else
    private bool _hasLosses;
    private bool _hasLost; // and nothing else

    /// <summary>True when the counter never begins anew.</summary>
    public bool IsEmpty { get; private set; } = true;

    /// <summary>Forgets the series.</summary>
    public void Clear() => IsEmpty = true;

    /// <summary>Looks for the resets of a series.</summary>
    /// <param name="samples">All samples.</param>
    /// <param name="series">Has the windows over them, and what memory counts against.</param>
    public void Find(in SampleWindow samples, RangeSeries series)
    {
        ReadOnlySpan<double> values = samples.Values;
        QueryBudget budget = series.Budget;
        IsEmpty = samples.StartTimestampsNs.IsEmpty && !HasFalls(values);
        if (IsEmpty)
        {
            return;
        }

        _hasBlocks = samples.StartTimestampsNs.IsEmpty && series.HasOverlaps
            && values.Length > (long)series.Bounds.First.Length * FarApart && _blocks.Load(values, budget) > values.Length / SamplesPerReset;
        if (_hasBlocks)
        {
            return;
        }

        _hasLost = samples.StartTimestampsNs.IsEmpty
            && series.Bounds.SampleCount < (long)series.Bounds.First.Length * ShortWindow
            && FindLost(values, _lost.Of(values.Length, budget)) > values.Length / SamplesPerReset;
        if (_hasLost)
        {
            return;
        }

        Span<int> resets = _resets.Of(values.Length, budget);
        int count = FindEach(samples, resets, _counts.Of(values.Length, budget));
        _hasLosses = series.HasOverlaps && count > FewResets;
        if (_hasLosses)
        {
            AddUp(values, resets[..count], _losses.Of(count + 1, budget));
        }
    }

    /// <summary>Adds what the counter lost between two samples to a sum.</summary>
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

    /// <summary>Gives each sample of a series with exact sums its value plus all that the counter lost up to it.</summary>
    /// <remarks>The difference of two of these is the change between them. It takes the place of <see cref="Find"/>.</remarks>
    public ReadOnlySpan<double> TotalsOf(ReadOnlySpan<double> integers, QueryBudget budget)
    {
        if (!HasFalls(integers))
        {
            return integers;
        }

        Span<double> totals = _lost.Of(integers.Length, budget);
        FindRises(integers, totals);
        SmallIntegers.RunningSums(totals, totals);
        return totals;
    }

    /// <summary>As the other overload, for many windows, each with a sum of its own.</summary>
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

    /// <summary>Adds what the counter lost between two samples to a sum, in the order of the samples.</summary>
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

    // A loop without calls, so that the processor adds up several windows at once.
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

    // Every index is written, and the next one goes over it unless it was a reset.
    private static int FindFalls(ReadOnlySpan<double> values, Span<int> resets, Span<int> counts)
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

    private static int FindEach(in SampleWindow samples, Span<int> resets, Span<int> counts)
    {
        if (samples.StartTimestampsNs.IsEmpty)
        {
            return FindFalls(samples.Values, resets, counts);
        }

        int count = 0;
        counts[0] = 0;
        for (int i = 1; i < samples.Values.Length; i++)
        {
            resets[count] = i;
            counts[i] = count += samples.IsReset(i) ? 1 : 0;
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
            Vector<long> falls = Vector.LessThan(new Vector<double>(values[i..]), before);
            counts -= falls; // each is -1
            Vector.ConditionalSelect(falls, before, nothing).CopyTo(lost[i..]);
        }

        long count = Vector.Sum(counts);
        for (; i < values.Length; i++)
        {
            bool falls = values[i] < values[i - 1];
            lost[i] = falls ? values[i - 1] : -0.0;
            count += falls ? 1 : 0;
        }

        return count;
    }

    // What the counter has gained at each sample: after a reset, and at first, all that it has.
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

    private static bool HasFalls(ReadOnlySpan<double> values)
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
