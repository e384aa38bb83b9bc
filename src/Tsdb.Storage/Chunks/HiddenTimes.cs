using Tsdb.Model.Time;

namespace Tsdb.Storage.Chunks;

/// <summary>The time ranges of a series that are hidden from readers. Immutable; may be shared by many series.</summary>
internal sealed class HiddenTimes
{
    private readonly Additions? _additions; // null if the ranges were known from the start
    private TimeRange[]? _ranges; // null until the first read merges the additions; racing readers compute the same

    private HiddenTimes(TimeRange[] ranges) => _ranges = ranges;

    private HiddenTimes(Additions additions) => _additions = additions;

    /// <summary>The hidden ranges: ascending, disjoint and not adjacent.</summary>
    public ReadOnlySpan<TimeRange> Ranges => _ranges ??= _additions!.Merge();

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

        return new HiddenTimes(Merge(left.Ranges, right.Ranges));
    }

    /// <summary>Hides at least one range, in any order. Takes ownership of the array.</summary>
    public static HiddenTimes Of(TimeRange[] all)
    {
        Array.Sort(all, static (a, b) => a.MinTimeNs.CompareTo(b.MinTimeNs));
        return new HiddenTimes(Merge(all, []));
    }

    /// <summary>Returns the union with a further deletion, in amortized time that does not grow with the earlier ones.</summary>
    /// <remarks>The ranges are merged when they are read, or when the additions outnumber them.</remarks>
    public HiddenTimes With(HiddenTimes added)
    {
        (TimeRange[] merged, Additions? earlier) = _ranges is { } ranges ? (ranges, null) : (_additions!.Merged, _additions);
        if (added.Ranges is [var only] && Covers(merged, only))
        {
            return this;
        }

        var additions = new Additions(merged, added, earlier);
        return additions.RangeCount >= merged.Length ? new HiddenTimes(additions.Merge()) : new HiddenTimes(additions);
    }

    /// <summary>Returns the hidden ranges that overlap a range.</summary>
    public ReadOnlySpan<TimeRange> Within(TimeRange range)
    {
        ReadOnlySpan<TimeRange> later = Ranges[FirstEndingAt(Ranges, range.MinTimeNs)..];
        int last = FirstEndingAt(later, range.MaxTimeNs);
        return later[..(last < later.Length && later[last].MinTimeNs <= range.MaxTimeNs ? last + 1 : last)];
    }

    /// <summary>Returns true if a timestamp is hidden.</summary>
    public bool Contains(long timestampNs) => Overlaps(new TimeRange(timestampNs, timestampNs));

    /// <summary>Returns true if any part of a range is hidden.</summary>
    public bool Overlaps(TimeRange range)
    {
        ReadOnlySpan<TimeRange> ranges = Ranges;
        int index = FirstEndingAt(ranges, range.MinTimeNs);
        return index < ranges.Length && ranges[index].MinTimeNs <= range.MaxTimeNs;
    }

    /// <summary>Returns true if a range is entirely hidden.</summary>
    public bool Covers(TimeRange range) => Covers(Ranges, range);

    /// <summary>Moves the samples that are not hidden to the front.</summary>
    /// <param name="timestampsNs">The samples' times, ascending.</param>
    /// <param name="values">Their values.</param>
    /// <returns>The number of remaining samples.</returns>
    public int RemoveFrom(Span<long> timestampsNs, Span<double> values)
    {
        int kept = 0;
        int next = 0;
        ReadOnlySpan<TimeRange> ranges = Ranges;
        while (next < timestampsNs.Length && (ranges = ranges[FirstEndingAt(ranges, timestampsNs[next])..]) is [var range, ..])
        {
            int from = next + LowerBound(timestampsNs[next..], range.MinTimeNs);
            timestampsNs[next..from].CopyTo(timestampsNs[kept..]);
            values[next..from].CopyTo(values[kept..]);
            kept += from - next;
            next = range.MaxTimeNs == long.MaxValue ? timestampsNs.Length : from + LowerBound(timestampsNs[from..], range.MaxTimeNs + 1);
            ranges = ranges[1..];
        }

        timestampsNs[next..].CopyTo(timestampsNs[kept..]);
        values[next..timestampsNs.Length].CopyTo(values[kept..]);
        return kept + timestampsNs.Length - next;
    }

    private static bool Covers(ReadOnlySpan<TimeRange> ranges, TimeRange range)
    {
        int index = FirstEndingAt(ranges, range.MinTimeNs);
        return index < ranges.Length && ranges[index].MinTimeNs <= range.MinTimeNs && ranges[index].MaxTimeNs >= range.MaxTimeNs;
    }

    // Both are ordered by their start.
    private static TimeRange[] Merge(ReadOnlySpan<TimeRange> left, ReadOnlySpan<TimeRange> right)
    {
        var all = new TimeRange[left.Length + right.Length];
        int count = 0;
        for (int i = 0, j = 0; i + j < all.Length;)
        {
            TimeRange range = j == right.Length || (i < left.Length && left[i].MinTimeNs <= right[j].MinTimeNs) ? left[i++] : right[j++];

            // Check for long.MaxValue first, because adding 1 would overflow.
            if (count > 0 && all[count - 1].MaxTimeNs is var endNs && (endNs == long.MaxValue || range.MinTimeNs <= endNs + 1))
            {
                all[count - 1] = all[count - 1] with { MaxTimeNs = Math.Max(endNs, range.MaxTimeNs) };
            }
            else
            {
                all[count++] = range;
            }
        }

        return count == all.Length ? all : all[..count];
    }

    private static int LowerBound(ReadOnlySpan<long> timestampsNs, long boundNs)
    {
        int index = timestampsNs.BinarySearch(boundNs);
        return index < 0 ? ~index : index;
    }

    // Returns the index of the first range that ends at or after the timestamp, or the range count.
    private static int FirstEndingAt(ReadOnlySpan<TimeRange> ranges, long timestampNs)
    {
        int low = 0;
        int high = ranges.Length;
        while (low < high)
        {
            int middle = (low + high) >> 1;
            if (ranges[middle].MaxTimeNs < timestampNs)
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

    // What was added to merged ranges, latest first.
    private sealed class Additions(TimeRange[] merged, HiddenTimes added, Additions? earlier)
    {
        private readonly HiddenTimes _added = added;
        private readonly Additions? _earlier = earlier;

        public TimeRange[] Merged => merged;

        public int RangeCount { get; } = added.Ranges.Length + (earlier?.RangeCount ?? 0);

        public TimeRange[] Merge()
        {
            var all = new TimeRange[RangeCount];
            for (Additions? next = this; next is not null; next = next._earlier)
            {
                next._added.Ranges.CopyTo(all.AsSpan(next._earlier?.RangeCount ?? 0));
            }

            return HiddenTimes.Merge(merged, Of(all).Ranges);
        }
    }
}
