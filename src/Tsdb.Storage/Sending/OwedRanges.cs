using Tsdb.Model.Time;
using Tsdb.Storage.Replication;

namespace Tsdb.Storage.Sending;

/// <summary>The stored samples that are still to be sent, as sorted, disjoint ranges. Adding to them may widen them, but never drops one. Immutable.</summary>
internal sealed class OwedRanges
{
    /// <summary>The most values by which a label still selects.</summary>
    public const int MaxValues = 16;

    private const long JoinedGapNs = 60 * Timestamps.NsPerSecond; // as between two footprints of the same live series

    private OwedRanges(IReadOnlyList<CoveredRange> items) => Items = items;

    public static OwedRanges None { get; } = new([]);

    public IReadOnlyList<CoveredRange> Items { get; }

    public bool IsEmpty => Items.Count == 0;

    /// <summary>From the first owed time to the last.</summary>
    public TimeRange Hull => IsEmpty ? TimeRange.None : Items[0].Range.Hull(Items[^1].Range);

    /// <summary>Returns the parts in a range.</summary>
    public IEnumerable<CoveredRange> Within(TimeRange range) =>
        Items.Select(item => item with { Range = item.Range.Intersect(range) }).Where(item => !item.Range.IsEmpty);

    public OwedRanges With(IEnumerable<CoveredRange> added) => added.Aggregate(this, (owed, range) => owed.With(range));

    /// <summary>Adds a range. Where it overlaps another, both their series are owed.</summary>
    public OwedRanges With(CoveredRange added)
    {
        CoveredRange[] overlaps = [.. Within(added.Range).Select(part => part with { Series = part.Series.Union(added.Series, MaxValues) })];
        OwedRanges fresh = overlaps.Aggregate(new OwedRanges([added]), (rest, part) => rest.Without(part.Range));
        var joined = new List<CoveredRange>();
        foreach (CoveredRange item in Without(added.Range).Items.Concat(overlaps).Concat(fresh.Items).OrderBy(item => item.Range.MinTimeNs))
        {
            if (joined is [.., var last] && item.GapAfter(last) <= JoinedGapNs && item.Series.IsSame(last.Series))
            {
                joined[^1] = last.Union(item, MaxValues);
            }
            else
            {
                joined.Add(item);
            }
        }

        CoveredRange.Shorten(joined, SampleFootprint.MaxRanges, MaxValues);
        return new OwedRanges(joined);
    }

    /// <summary>Removes a range whose owed samples have all been sent.</summary>
    public OwedRanges Without(TimeRange sent) => sent.IsEmpty ? this : new(
    [
        .. sent.MinTimeNs == long.MinValue ? [] : Within(new TimeRange(long.MinValue, sent.MinTimeNs - 1)),
        .. sent.MaxTimeNs == long.MaxValue ? [] : Within(new TimeRange(sent.MaxTimeNs + 1, long.MaxValue)),
    ]);

    /// <summary>Returns saved ranges as they are.</summary>
    /// <exception cref="FormatException">They are not sorted and disjoint.</exception>
    public static OwedRanges Of(CoveredRange[] items) =>
        items.Any(item => item.Range.IsEmpty) || items.Zip(items.Skip(1)).Any(pair => pair.Second.GapAfter(pair.First) <= 0)
            ? throw new FormatException("the owed ranges are out of order")
            : new OwedRanges(items);
}
