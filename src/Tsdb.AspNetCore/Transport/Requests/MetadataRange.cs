using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>The time range and selectors of a request for series, label names or label values.</summary>
internal static class MetadataRange
{
    /// <summary>Reads the range; without parameters, all of time.</summary>
    /// <exception cref="RequestException">A time is invalid, or the end is before the start.</exception>
    public static TimeRange Read(RequestParameters parameters)
    {
        long startMs = parameters.Time("start", long.MinValue);
        long endMs = parameters.Time("end", long.MaxValue);
        if (endMs < startMs)
        {
            throw RequestException.InvalidParameter("end", "end timestamp must not be before start timestamp");
        }

        // Request times are in milliseconds, but samples are finer: include the entire last millisecond.
        long maxTimeNs = Timestamps.AddSaturating(Timestamps.FromMilliseconds(endMs), Timestamps.NsPerMillisecond - 1);
        return new TimeRange(Timestamps.FromMilliseconds(startMs), maxTimeNs);
    }

    /// <summary>Returns one selection per selector, or one that selects everything if there are no selectors.</summary>
    /// <param name="selectors">The selectors.</param>
    /// <param name="range">The range.</param>
    /// <param name="notes">Collects warnings and infos for the response.</param>
    public static IReadOnlyList<SeriesSelection> Selections(
        IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, ReadingNotes notes) => selectors.Count == 0
        ? [new SeriesSelection([], range) { Notes = notes }]
        : [.. selectors.Select(matchers => new SeriesSelection(matchers, range) { Notes = notes })];

    /// <summary>Runs a lookup for each selection and returns the sorted union.</summary>
    public static IReadOnlyList<string> Union(IReadOnlyList<SeriesSelection> selections, Func<SeriesSelection, IReadOnlyList<string>> lookup)
    {
        if (selections.Count == 1)
        {
            return lookup(selections[0]);
        }

        var all = new SortedSet<string>(StringComparer.Ordinal);
        foreach (SeriesSelection selection in selections)
        {
            all.UnionWith(lookup(selection));
        }

        return [.. all];
    }
}
