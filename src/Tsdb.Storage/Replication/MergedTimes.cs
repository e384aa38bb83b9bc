using Tsdb.Model.Time;

namespace Tsdb.Storage.Replication;

/// <summary>Distinguishes the samples that a merge has added to a series from those that the series had. Not thread-safe.</summary>
/// <remarks>It lists the ranges that the merge has read, and the samples that were there before, of which there are few.</remarks>
internal sealed class MergedTimes
{
    private const long JoinedGapNs = 3600 * Timestamps.NsPerSecond;

    private readonly List<TimeRange> _read = [];
    private HashSet<long>? _earlier;

    /// <summary>Returns the range to read for some samples. It continues the last one if that is near, so that the list stays short.</summary>
    public TimeRange Extend(TimeRange range) =>
        _read is [.., var last] && last.MaxTimeNs < range.MinTimeNs && Timestamps.AddSaturating(last.MaxTimeNs, JoinedGapNs) >= range.MinTimeNs
            ? range with { MinTimeNs = last.MaxTimeNs }
            : range;

    /// <summary>Call for each existing sample of that range, before <see cref="OnRead"/>. Returns true if the merge has added it.</summary>
    public bool IsMerged(long timestampNs)
    {
        if (!_read.Exists(range => range.Contains(timestampNs)))
        {
            (_earlier ??= []).Add(timestampNs);
        }

        return _earlier?.Contains(timestampNs) != true;
    }

    public void OnRead(TimeRange range)
    {
        TimeRange joined = _read.Where(range.Overlaps).Aggregate(range, (hull, other) => hull.Hull(other));
        _read.RemoveAll(range.Overlaps);
        _read.Add(joined);
    }
}
