using Tsdb.Model.Rollups;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Rollups;

/// <summary>
/// The UTC days by which samples are rolled up. Like a rollup interval, a day is identified by its exclusive start: midnight belongs to the day that it ends.
/// </summary>
internal static class Days
{
    /// <summary>The length of a day.</summary>
    public const long LengthNs = Rollup.MaxLengthNs;

    /// <summary>Returns the start of the day that contains a sample.</summary>
    public static long StartOf(long timestampNs) => Rollup.StartOf(timestampNs, LengthNs);

    /// <summary>Returns the starts of all days that overlap a range, ascending.</summary>
    public static IEnumerable<long> In(TimeRange samples)
    {
        long last = StartOf(samples.MaxTimeNs);
        for (long day = StartOf(samples.MinTimeNs); !samples.IsEmpty && day <= last && day != long.MaxValue; day = Timestamps.AddSaturating(day, LengthNs))
        {
            yield return day;
        }
    }

    /// <summary>Returns the sample time range of consecutive days.</summary>
    /// <param name="first">The start of the first.</param>
    /// <param name="last">The start of the last.</param>
    public static TimeRange SamplesOf(long first, long last) => new(first + 1, Timestamps.AddSaturating(last, LengthNs));
}
