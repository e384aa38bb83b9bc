using Tsdb.Model.Samples;

namespace Tsdb.Storage.Rollups;

/// <summary>A query's per-day read plan for the series that share the same rollup rules. Immutable.</summary>
/// <param name="FirstDay">The first day.</param>
/// <param name="ResolutionNs">By day, the rollup resolution to read; 0 for raw samples.</param>
/// <param name="LastKnown">By day, the watermark of those rollups; the maximum value if the raw samples have expired.</param>
/// <param name="NewSources">The sample sources that may contain writes after the watermarks.</param>
/// <param name="OldestKeptNs">The oldest sample that is kept.</param>
internal sealed record RollupDays(long FirstDay, long[] ResolutionNs, SequenceNumber[] LastKnown, IReadOnlyList<int> NewSources, long OldestKeptNs)
{
    /// <summary>Returns the index of the day that contains a sample.</summary>
    public int IndexOf(long timestampNs) => (int)Int128.Clamp(((Int128)Days.StartOf(timestampNs) - FirstDay) / Days.LengthNs, 0, ResolutionNs.Length - 1);

    /// <summary>Returns true if a day's raw samples have expired, so that only rollups can be read.</summary>
    public bool IsExpired(int index) => LastKnown[index].Value == ulong.MaxValue;

    /// <summary>The start of a day.</summary>
    public long DayAt(int index) => FirstDay + (index * Days.LengthNs);
}
