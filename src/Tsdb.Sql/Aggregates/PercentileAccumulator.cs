using System.Numerics;
using System.Runtime.InteropServices;
using Tsdb.Model.Schema;
using Tsdb.Model.Text;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Kernels;

namespace Tsdb.Sql.Aggregates;

/// <summary>An exact percentile, interpolated between the two nearest values. Only floats and durations are interpolated.</summary>
internal sealed class PercentileAccumulator(double fraction, FieldType type, BatchMemory memory, QueryBudget budget) : Accumulator
{
    private const int GroupBytes = 64; // an array's header, and an element of a list that doubles
    private const int MaxSortedKeys = 32;
    private const int DigitBits = 8;

    private readonly List<(long[] Keys, int Count)> _groups = [];
    private readonly Checkpoint _checkpoint = new(budget);
    private long[] _keys = [];

    /// <summary>True for the first value at which the share of the values so far reaches the fraction.</summary>
    public bool IsDiscrete { get; init; }

    /// <inheritdoc cref="Plans.AggregateCall.CountsDown"/>
    public bool CountsDown { get; init; }

    public override void Grow(int groupCount)
    {
        memory.Take((long)GroupBytes * (groupCount - _groups.Count));
        while (_groups.Count < groupCount)
        {
            _groups.Add(([], 0));
        }
    }

    public override void Add(in RowBatch rows, GroupRuns runs)
    {
        ReadOnlySpan<long> keys = ValueOrder.KeysOf(rows.Columns[0], isReversed: false, memory, ref _keys);
        for (int run = 0; run < runs.Count; run++)
        {
            ReadOnlySpan<long> added = keys[runs[run]];
            ref (long[] Keys, int Count) group = ref CollectionsMarshal.AsSpan(_groups)[runs.Groups[run]];
            added.CopyTo(memory.Reserve(ref group.Keys, (long)group.Count + added.Length, group.Count)[group.Count..]);
            group.Count += added.Length;
        }
    }

    public override void Write(int start, int end, ColumnBuffer results)
    {
        foreach ((long[] keys, int count) in CollectionsMarshal.AsSpan(_groups)[start..end])
        {
            results.Add(count == 0 ? default : Select(keys.AsSpan(0, count)));
        }
    }

    public override void Slide(in RowBatch rows, ReadOnlySpan<RowRange> frames, ColumnBuffer results)
    {
        ReadOnlySpan<long> keys = ValueOrder.KeysOf(rows.Columns[0], isReversed: false, memory, ref _keys);
        var ranks = new FrameRanks(rows.Columns[0], memory, budget);
        foreach (RowRange frame in frames)
        {
            ranks.MoveTo(frame);
            double rank = RankAmong(frame.Count);
            results.Add(frame.Count == 0 ? default : Between(keys[ranks.RowOf((int)rank)], keys[ranks.RowOf((int)Math.Ceiling(rank))], rank % 1));
        }
    }

    // Keeps the keys that have the same leading digit as one of the two ranks, and lowers the ranks by the number of smaller keys.
    private static Span<long> Narrow(Span<long> keys, scoped ref int low, scoped ref int high)
    {
        long min = keys[Vectorized.IndexOfExtreme<long>(keys, isMax: false)];
        long max = keys[Vectorized.IndexOfExtreme<long>(keys, isMax: true)];
        int shift = Math.Max(0, BitOperations.Log2((ulong)(max - min)) + 1 - DigitBits);
        Span<int> counts = stackalloc int[1 << DigitBits];
        counts.Clear();
        foreach (long key in keys)
        {
            counts[(int)((key - min) >>> shift)]++;
        }

        int digit = 0;
        for (; counts[digit] <= low; digit++)
        {
            low -= counts[digit];
            high -= counts[digit];
        }

        if (min == max || high == counts[digit])
        {
            // The answers are the largest key up to this digit and the smallest after it.
            long below = min;
            long above = max;
            foreach (long key in keys)
            {
                bool isAbove = (key - min) >>> shift > digit;
                below = isAbove ? below : Math.Max(below, key);
                above = isAbove ? Math.Min(above, key) : above;
            }

            keys[low = 0] = below;
            keys[high = 1] = above;
            return keys[..2];
        }

        int count = 0;
        foreach (long key in keys)
        {
            keys[count] = key;
            count += (key - min) >>> shift == digit ? 1 : 0;
        }

        return keys[..count];
    }

    // As a float, 0.55 × 100 is above 55, and would select the 56th value.
    private double RankAmong(int count)
    {
        if (!IsDiscrete)
        {
            return fraction * (count - 1);
        }

        int rank = Math.Max(0, (int)Math.Ceiling(DoubleText.ToDecimal(fraction) * count) - 1);
        return CountsDown ? count - 1 - rank : rank;
    }

    // A radix selection, which takes linear time for any input. It overwrites the keys.
    private FieldValue Select(Span<long> keys)
    {
        double rank = RankAmong(keys.Length);
        int low = (int)rank;
        int high = (int)Math.Ceiling(rank);
        while (keys.Length > MaxSortedKeys)
        {
            _checkpoint.Pass(keys.Length);
            keys = Narrow(keys, ref low, ref high);
        }

        keys.Sort();
        return Between(keys[low], keys[high], rank % 1);
    }

    private FieldValue Between(long lowKey, long highKey, double share)
    {
        FieldValue low = ValueOrder.ValueOf(lowKey, type);
        FieldValue high = ValueOrder.ValueOf(highKey, type);
        return lowKey == highKey ? low : type switch
        {
            FieldType.Float64 => FieldValue.From((low.AsDouble() * (1 - share)) + (high.AsDouble() * share)),
            _ => FieldValue.From((long)Interpolate(lowKey, highKey)),
        };

        decimal Interpolate(decimal from, decimal to) => from + ((to - from) * DoubleText.ToDecimal(share));
    }
}
