using Tsdb.Model.Time;

namespace Tsdb.Storage.Chunks;

/// <summary>The time ranges of a series that are hidden from readers. Immutable; may be shared by many series.</summary>
internal sealed class HiddenTimes
{
    private readonly TimeRange[] _ranges; // ascending; they neither overlap nor touch

    private HiddenTimes(TimeRange[] ranges) => _ranges = ranges;

    /// <summary>The hidden ranges: ascending, disjoint and not adjacent.</summary>
    public ReadOnlySpan<TimeRange> Ranges => _ranges;

    /// <summary>Hides a range, which must not be empty.</summary>
    public static HiddenTimes Of(TimeRange range)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(range.MaxTimeNs, range.MinTimeNs, nameof(range));
        return new HiddenTimes([range]);
    }

    /// <summary>Returns the union of two sets; null is the empty set.</summary>
    public static HiddenTimes? Union(HiddenTimes? left, HiddenTimes? right)
    {
        if (left is null || right is null || ReferenceEquals(left, right))
        {
            return left ?? right;
        }

        return Of([.. left._ranges, .. right._ranges]);
    }

    /// <summary>Hides at least one range, in any order. Takes ownership of the array.</summary>
    public static HiddenTimes Of(TimeRange[] all)
    {
        Array.Sort(all, static (a, b) => a.MinTimeNs.CompareTo(b.MinTimeNs));
        int last = 0;
        foreach (TimeRange range in all.AsSpan(1))
        {
            // Check for long.MaxValue first, because adding 1 would overflow.
            if (all[last].MaxTimeNs == long.MaxValue || range.MinTimeNs <= all[last].MaxTimeNs + 1)
            {
                all[last] = all[last] with { MaxTimeNs = Math.Max(all[last].MaxTimeNs, range.MaxTimeNs) };
            }
            else
            {
                all[++last] = range;
            }
        }

        return new HiddenTimes(all[..(last + 1)]);
    }

    /// <summary>Returns true if a timestamp is hidden.</summary>
    public bool Contains(long timestampNs)
    {
        int index = FirstEndingAt(timestampNs);
        return index < _ranges.Length && _ranges[index].MinTimeNs <= timestampNs;
    }

    /// <summary>Returns true if any part of a range is hidden.</summary>
    public bool Overlaps(TimeRange range)
    {
        int index = FirstEndingAt(range.MinTimeNs);
        return index < _ranges.Length && _ranges[index].MinTimeNs <= range.MaxTimeNs;
    }

    /// <summary>Returns true if a range is entirely hidden.</summary>
    public bool Covers(TimeRange range)
    {
        int index = FirstEndingAt(range.MinTimeNs);
        return index < _ranges.Length && _ranges[index].MinTimeNs <= range.MinTimeNs && _ranges[index].MaxTimeNs >= range.MaxTimeNs;
    }

    /// <summary>Moves the samples that are not hidden to the front.</summary>
    /// <param name="timestampsNs">The samples' times, ascending.</param>
    /// <param name="values">Their values.</param>
    /// <returns>The number of remaining samples.</returns>
    public int RemoveFrom(Span<long> timestampsNs, Span<double> values)
    {
        int kept = 0;
        int next = 0;
        foreach (TimeRange range in _ranges)
        {
            int from = next + LowerBound(timestampsNs[next..], range.MinTimeNs);
            timestampsNs[next..from].CopyTo(timestampsNs[kept..]);
            values[next..from].CopyTo(values[kept..]);
            kept += from - next;
            next = range.MaxTimeNs == long.MaxValue ? timestampsNs.Length : from + LowerBound(timestampsNs[from..], range.MaxTimeNs + 1);
        }

        timestampsNs[next..].CopyTo(timestampsNs[kept..]);
        values[next..timestampsNs.Length].CopyTo(values[kept..]);
        return kept + timestampsNs.Length - next;
    }

    private static int LowerBound(ReadOnlySpan<long> timestampsNs, long boundNs)
    {
        int index = timestampsNs.BinarySearch(boundNs);
        return index < 0 ? ~index : index;
    }

    // Returns the index of the first range that ends at or after the timestamp, or the range count.
    private int FirstEndingAt(long timestampNs)
    {
        int low = 0;
        int high = _ranges.Length;
        while (low < high)
        {
            int middle = (low + high) >> 1;
            if (_ranges[middle].MaxTimeNs < timestampNs)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }
}
