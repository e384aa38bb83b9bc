using Tsdb.Model.Time;

namespace Tsdb.Model.Writing;

/// <summary>Marks a sample of a batch that no client sent. The engine drops it if it conflicts with another sample of its series.</summary>
/// <param name="Index">Its position among the floats or the histograms of its <see cref="ShardColumns"/>.</param>
/// <param name="IsHistogram">True for a histogram.</param>
/// <param name="Slot">Its series.</param>
/// <param name="TimestampNs">Its time.</param>
/// <param name="FirstSampleNs">For a start zero, the time of the sample that came with the start time; otherwise null.</param>
internal readonly record struct SyntheticSample(int Index, bool IsHistogram, uint Slot, long TimestampNs, long? FirstSampleNs)
{
    /// <summary>Where a stored sample conflicts with it. A start zero before a stored sample could be a false counter reset.</summary>
    public TimeRange StoredConflicts => new(TimestampNs, FirstSampleNs is null ? TimestampNs : long.MaxValue);

    /// <summary>Where a received sample of the same batch conflicts with it.</summary>
    public TimeRange BatchConflicts => new(TimestampNs, (FirstSampleNs - 1) ?? TimestampNs);
}
