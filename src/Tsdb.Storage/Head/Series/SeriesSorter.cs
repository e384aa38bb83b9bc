using Tsdb.Codecs.Bits;
using Tsdb.Model.Labels;

namespace Tsdb.Storage.Head.Series;

/// <summary>Sorts series by canonical labels, the order used in blocks.</summary>
/// <remarks>
/// Strings are compared once, to rank the distinct <c>name=value</c> pairs. The series are then grouped by the rank of their first pair, each group by the
/// second, and so on. Comparing series directly reads strings scattered in memory and takes 5 times as long.
/// </remarks>
internal sealed class SeriesSorter
{
    private readonly SeriesTable _series;
    private readonly PagedArray<uint> _ranks = new(); // by pair: its 1-based rank; 0 for pairs that none of the series has
    private readonly ulong[] _keys;
    private readonly Stack<Group> _groups = new();

    private SeriesSorter(SeriesTable series, ReadOnlySpan<uint> slots)
    {
        _series = series;
        _keys = new ulong[slots.Length];
        NumberPairs(slots);
    }

    /// <summary>Sorts slots by the labels of their series (<see cref="CanonicalLabels.Compare"/>).</summary>
    /// <param name="series">The table that contains the series.</param>
    /// <param name="slots">Distinct slots in any order.</param>
    /// <exception cref="ArgumentException">There is no series with one of the slots.</exception>
    public static void Sort(SeriesTable series, Span<uint> slots)
    {
        var sorter = new SeriesSorter(series, slots);
        sorter._groups.Push(new Group(0, slots.Length, 0));
        while (sorter._groups.TryPop(out Group group))
        {
            sorter.SortByNextPair(slots.Slice(group.Start, group.Length), group);
        }
    }

    private void NumberPairs(ReadOnlySpan<uint> slots)
    {
        var pairs = new List<uint>();
        foreach (uint slot in slots)
        {
            ReadOnlySpan<byte> set = _series.PairsOf(slot);
            for (int position = 0; position < set.Length;)
            {
                Varint.TryReadUInt32(set, ref position, out uint pair);
                ref uint rank = ref _ranks.Add(pair);
                if (rank == 0)
                {
                    rank = 1;
                    pairs.Add(pair);
                }
            }
        }

        pairs.Sort(_series.ComparePairs);
        for (int i = 0; i < pairs.Count; i++)
        {
            _ranks[pairs[i]] = (uint)i + 1;
        }
    }

    // The series of a group have identical bytes before `group.Offset`. A series that ends there sorts first.
    private void SortByNextPair(Span<uint> slots, Group group)
    {
        Span<ulong> keys = _keys.AsSpan(0, slots.Length);
        for (int i = 0; i < slots.Length; i++)
        {
            keys[i] = ((ulong)RankAt(slots[i], group.Offset, out _) << 32) | slots[i];
        }

        keys.Sort();
        for (int i = 0; i < slots.Length; i++)
        {
            slots[i] = (uint)keys[i];
        }

        for (int first = 0, next; first < keys.Length; first = next)
        {
            ulong rank = keys[first] >> 32;
            for (next = first + 1; next < keys.Length && keys[next] >> 32 == rank; next++)
            {
            }

            if (next - first > 1 && rank != 0)
            {
                RankAt(slots[first], group.Offset, out int offset);
                _groups.Push(new Group(group.Start + first, next - first, offset));
            }
        }
    }

    private uint RankAt(uint slot, int offset, out int next)
    {
        ReadOnlySpan<byte> set = _series.PairsOf(slot);
        next = offset;
        if (offset == set.Length)
        {
            return 0;
        }

        Varint.TryReadUInt32(set, ref next, out uint pair);
        return _ranks[pair];
    }

    /// <summary>Adjacent series that share a prefix of pairs.</summary>
    /// <param name="Start">The index of the first slot.</param>
    /// <param name="Length">The number of slots.</param>
    /// <param name="Offset">The byte offset of the first pair that may differ.</param>
    private readonly record struct Group(int Start, int Length, int Offset);
}
