using System.Collections.Concurrent;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Schema;

/// <summary>Remembers the days on which a tenant's <see cref="SharingFields"/> have no wide number, so that strings need no lookup. Thread-safe.</summary>
/// <remarks>An integer that a client writes later changes nothing, since it has its colocated copy.</remarks>
/// <param name="catalog">The tenant's catalog.</param>
/// <param name="floats">Its main namespace.</param>
/// <param name="foreignWrites">Returns a number that changes when wide integers arrive from another node.</param>
internal sealed class WideDays(SchemaView catalog, ISeriesSource floats, Func<long> foreignWrites)
{
    private const long DayNs = 24 * 3600 * Timestamps.NsPerSecond;

    private volatile Known? _known;

    private ConcurrentDictionary<long, bool> IsEmpty
    {
        get
        {
            (long, int, long) version = (catalog.Generation, catalog.SharingFieldCount, foreignWrites()); // a new type keeps the generation
            return (_known is { } known && known.Version == version ? known : _known = new Known(version, [])).IsEmpty;
        }
    }

    /// <summary>Returns the day of a time. Day 0 has the days before and after the epoch.</summary>
    public static long Of(long timestampNs) => timestampNs / DayNs;

    /// <summary>Returns true if <see cref="AreEmpty"/> has found all of some days empty. Never blocks.</summary>
    public bool AreKnownEmpty(HashSet<long> days) => IsEmpty is var isEmpty && days.All(isEmpty.GetValueOrDefault);

    /// <summary>Returns true if none of some days has such a number, and false if one has or cannot be read.</summary>
    public bool AreEmpty(HashSet<long> days, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<long, bool> isEmpty = IsEmpty;
        IEnumerable<long> unknown = days.Where(day => !isEmpty.ContainsKey(day)).Order();
        foreach (IGrouping<long, long> consecutive in unknown.Index().GroupBy(at => at.Item - at.Index, at => at.Item))
        {
            HashSet<long> empty = FindEmpty([.. consecutive], cancellationToken);
            consecutive.ToList().ForEach(day => isEmpty[day] = empty.Contains(day));
        }

        return days.All(isEmpty.GetValueOrDefault);
    }

    // Division rounds toward zero, so a day before the epoch ends at its multiple of DayNs.
    private static long FirstNsOf(long day) => day > 0 ? day * DayNs : Timestamps.AddSaturating(day * DayNs, 1 - DayNs);

    private static long LastNsOf(long day) => day < 0 ? day * DayNs : Timestamps.AddSaturating(day * DayNs, DayNs - 1);

    private HashSet<long> FindEmpty(long[] days, CancellationToken cancellationToken)
    {
        var range = new TimeRange(FirstNsOf(days[0]), LastNsOf(days[^1]));
        var selection = new SeriesSelection([LabelMatcher.OneOf(LabelNames.MetricName, catalog.SharingMetrics)], range)
        {
            AsWritten = true,
            IncludesRetained = true,
            ValueFilter = SamplesAt.Wide,
            Notes = new ReadingNotes(),
        };
        HashSet<long> empty = [.. days];
        try
        {
            using ISeriesCursor cursor = floats.Select(selection, cancellationToken);
            while (empty.Count > 0 && cursor.MoveNext())
            {
                empty.ExceptWith(SamplesAt.WideFloatsOf(cursor).Select(wide => Of(wide.TimestampNs)));
            }
        }
        catch (UnavailableException)
        {
            return []; // the lookup of the strings' own series may not need what is unavailable
        }

        return selection.Notes.Warnings.Count == 0 ? empty : [];
    }

    private sealed record Known((long Generation, int FieldCount, long ForeignWrites) Version, ConcurrentDictionary<long, bool> IsEmpty);
}
