using System.Runtime.InteropServices;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Fields;
using Tsdb.Tables.Measurements;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Time;

namespace Tsdb.Sql.Scans;

/// <summary>Remembers the groups of tags and bins that have a row, and finds those that only other fields show. Not thread-safe.</summary>
/// <remarks>Fields are usually written together, so that search decodes next to nothing.</remarks>
internal sealed class GroupCoverage(IEnumerable<ColumnRef> tags, Bins? bins, TimeRange range, BatchMemory memory)
{
    private const int MaxRanges = 1 << 14; // bounds the cost of an insertion; a forgotten bin is merely found again

    private readonly Grouping _grouping = new([.. tags.Select(tag => tag.Name)], memory);
    private readonly Dictionary<Group, List<TimeRange>> _covered = []; // ascending, with gaps between them
    private TimeRange _bin = bins is null ? TimeRange.All : new TimeRange(0, -1);

    public Group GroupOf(SourceSeries series) => _grouping.Of(series);

    public TimeRange BinOf(long timeNs)
    {
        if (!_bin.Contains(timeNs))
        {
            long startNs = bins!.Floor(timeNs);
            long nextNs = bins.IsFixed ? Timestamps.AddSaturating(startNs, bins.StepNs) : bins.Next(timeNs);
            _bin = new TimeRange(startNs, Math.Max(timeNs, nextNs - 1));
        }

        return _bin;
    }

    /// <summary>Notes rows at some ascending times.</summary>
    public void Add(SourceSeries series, ReadOnlySpan<long> timesNs)
    {
        List<TimeRange> ranges = RangesOf(series);
        while (!timesNs.IsEmpty)
        {
            int at = CountEndingBefore(ranges, timesNs[0]);
            TimeRange covered = at < ranges.Count && ranges[at].Contains(timesNs[0]) ? ranges[at] : Insert(ranges, at, BinOf(timesNs[0]));
            timesNs = timesNs[timesNs.CountUpTo(covered.MaxTimeNs)..];
        }
    }

    /// <summary>Returns a point of some fields in each group that has no row yet.</summary>
    public IEnumerable<(SourceSeries Series, long TimeNs)> FindOthers(MeasurementTable[] tables, ScanField[] fields, StatementContext context)
    {
        var request = new ScanRequest(range)
        {
            IsByColumn = true,
            IsWanted = (series, _) => NextGap(RangesOf(series), range.MinTimeNs) is not null,
            MayWantNothing = true,
        };
        foreach (MeasurementTable table in tables)
        {
            if (!_grouping.HasKeys && _covered.Values.Any(ranges => NextGap(ranges, range.MinTimeNs) is null))
            {
                yield break;
            }

            StoredField[] stored = [.. fields.Select(table.Find).OfType<StoredField>()];
            IEnumerable<(SourceSeries, long)> points = bins is null
                ? new ColumnScan(table, stored, context).Read(request with { Ends = new SampleEnds(1, FromEnd: true) })
                    .Select(last => (last.Series, last.Rows.TimesNs[0]))
                : FieldSelection.Of(table, stored, request, context).SelectMany(selection => selection.ReadInOrder())
                    .SelectMany(field => SearchGaps(field.Series, field.Reader, context));
            foreach ((SourceSeries series, long timeNs) in points)
            {
                Add(series, [timeNs]);
                yield return (series, timeNs);
            }
        }
    }

    private static int CountEndingBefore(List<TimeRange> ranges, long timeNs)
    {
        (int low, int high) = (0, ranges.Count);
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = ranges[middle].MaxTimeNs < timeNs ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private List<TimeRange> RangesOf(SourceSeries series) => CollectionsMarshal.GetValueRefOrAddDefault(_covered, GroupOf(series), out _) ??= [];

    private TimeRange Insert(List<TimeRange> ranges, int at, TimeRange added)
    {
        if (at < ranges.Count && ranges[at].MinTimeNs - 1 <= added.MaxTimeNs)
        {
            added = added with { MaxTimeNs = ranges[at].MaxTimeNs };
            ranges.RemoveAt(at);
        }

        if (at > 0 && ranges[at - 1].MaxTimeNs + 1 >= added.MinTimeNs)
        {
            return ranges[at - 1] = ranges[at - 1] with { MaxTimeNs = added.MaxTimeNs };
        }

        if (ranges.Count == MaxRanges)
        {
            ranges.Clear();
            at = 0;
        }

        if (ranges.Count == ranges.Capacity)
        {
            memory.Take(2L * sizeof(long) * Math.Max(4, ranges.Count));
        }

        ranges.Insert(at, added);
        return added;
    }

    // Returns the first time, from a given one, whose bin has no row.
    private long? NextGap(List<TimeRange> ranges, long timeNs)
    {
        int at = CountEndingBefore(ranges, timeNs);
        if (at == ranges.Count || !ranges[at].Contains(timeNs))
        {
            return timeNs;
        }

        return ranges[at].MaxTimeNs < range.MaxTimeNs ? ranges[at].MaxTimeNs + 1 : null;
    }

    private IEnumerable<(SourceSeries, long)> SearchGaps(SourceSeries series, FieldReader reader, StatementContext context)
    {
        List<TimeRange> ranges = RangesOf(series);
        for (long timeNs = range.MinTimeNs; NextGap(ranges, timeNs) is { } gapNs && reader.TrySeek(gapNs); reader.Take(1))
        {
            context.Budget.ThrowIfStopped();
            timeNs = reader.Times.Span[0];
            if (NextGap(ranges, timeNs) == timeNs && (reader.HasNoNulls || !reader.Peek(1).IsNull(0)))
            {
                yield return (series, timeNs);
            }
        }
    }
}
