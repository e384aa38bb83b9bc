namespace Tsdb.Embedded.Charts.Points;

/// <summary>The usual time between the rows of a series: the upper quartile of their distances, which neither an outage nor a repetition changes.</summary>
internal static class Cadence
{
    /// <summary>Returns 0 for fewer than 2 distances.</summary>
    public static long Of(IEnumerable<long> distancesNs)
    {
        long[] sorted = [.. distancesNs.Where(distance => distance > 0)];
        Array.Sort(sorted);
        return sorted.Length < 2 ? 0 : sorted[(sorted.Length - 1) * 3 / 4];
    }

    /// <inheritdoc cref="Of"/>
    public static long OfTimes(long[] ascendingNs) => Of(ascendingNs.Skip(1).Select((timeNs, i) => timeNs - ascendingNs[i]));

    /// <summary>Returns the longest distance that is no outage: a row may be late, but none missing.</summary>
    public static long MaxDistanceOf(long cadenceNs) => Model.Time.Timestamps.AddSaturating(cadenceNs, cadenceNs / 2);
}
