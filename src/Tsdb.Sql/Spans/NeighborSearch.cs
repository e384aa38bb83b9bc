using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Measurements;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Spans;

/// <summary>Finds the <see cref="Neighbors"/> of one measure on one side of the range. Single use.</summary>
/// <remarks>
/// A span reaches into the range only if its tag set has a point in or after the range, or one whose value still holds at its start. So the search after
/// the range comes first, and the far past is searched only for those tag sets. The devices that ended years ago are not even listed.
/// </remarks>
internal sealed class NeighborSearch
{
    private const int SecondTryRows = 256;
    private const int MaxNamedTagSets = 1024; // for more, looking them up in each block's index costs more than it saves
    private const int TallyBytes = 160;
    private const long MonthNs = 32 * WallClock.DayNs;

    private readonly SpanPlan _plan;
    private readonly SpanMeasure _measure;
    private readonly TagSetTable _tagSets;
    private readonly bool _isBefore;
    private readonly BatchMemory _memory;
    private readonly StatementContext _context;
    private readonly ScanColumns _stored;
    private readonly SeriesColumns _columns;
    private readonly PointReader _points;
    private Neighbors[] _found = []; // by tag set
    private int _foundCount;

    private NeighborSearch(SpanPlan plan, SpanMeasure measure, TagSetTable tagSets, bool isBefore, BatchMemory memory, StatementContext context)
    {
        (_plan, _measure, _tagSets, _isBefore, _memory, _context) = (plan, measure, tagSets, isBefore, memory, context);
        Expr value = IfPassing(measure.Value, Constant.Null(measure.Value.Type));
        Expr kindOfNull = IfPassing(measure.KindOfNull, Constant.Of(FieldValue.From((long)PointKind.None)));
        ScanPlan scan = plan.Outside with
        {
            Columns = [.. new[] { plan.Time, value, kindOfNull }.SelectMany(own => own.Columns()).Distinct()],
            NullRows = value.IsNullWithoutFields() ? NullRows.None : NullRows.All,
        };
        _stored = new ScanColumns([.. scan.Fields.Select(scan.Selection.Table.FieldOf), .. scan.OtherFields], scan.Fields.Length) { HasRowsOfAllFields = true };
        _columns = new SeriesColumns(scan.Columns, scan.Fields, memory);
        _points = new PointReader(plan.Time, value, kindOfNull, scan.Columns, memory, context);

        Expr IfPassing(Expr own, Expr otherwise) => plan.FieldCondition is { } passes && own != otherwise ? new Case([passes], [own, otherwise]) : own;
    }

    public Neighbors this[int tagSet] => tagSet < _foundCount ? _found[tagSet] : default;

    // With a limit, a farther point has no effect within the range. But a counter's low reading is judged by its neighbors, however far they are.
    private bool NeedsFarPoints => _measure.LimitNs is null || _measure.Kind == SpanKind.Increase;

    /// <summary>Searches after the range, and adds the tag sets that it meets.</summary>
    public static NeighborSearch After(SpanPlan plan, SpanMeasure measure, TagSetTable tagSets, BatchMemory memory, StatementContext context)
    {
        var search = new NeighborSearch(plan, measure, tagSets, isBefore: false, memory, context);
        long lastNs = plan.Range.Rows.MaxTimeNs;
        long nearNs = Timestamps.AddSaturating(lastNs, measure.HoldNs);
        search.Search(Later(lastNs).Intersect(new TimeRange(long.MinValue, nearNs)), isNear: true);

        // In the future, a value holds only if there is a later row, however late.
        if (search.NeedsFarPoints || plan.Range.EndNs > context.NowNs)
        {
            search.Search(Later(nearNs), isNear: false);
        }

        return search;
    }

    /// <summary>Searches before the range, and adds the tag sets whose value may hold until its start.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="measure">The measure.</param>
    /// <param name="tagSets">The tag sets.</param>
    /// <param name="continues">Returns true if a tag set has a point in or after the range.</param>
    /// <param name="memory">Owns the result.</param>
    /// <param name="context">The statement's context.</param>
    public static NeighborSearch Before(
        SpanPlan plan, SpanMeasure measure, TagSetTable tagSets, Func<int, bool> continues, BatchMemory memory, StatementContext context)
    {
        var search = new NeighborSearch(plan, measure, tagSets, isBefore: true, memory, context);
        long nearNs = Timestamps.AddSaturating(plan.Range.FromNs, -measure.HoldNs);
        long monthNs = Timestamps.AddSaturating(nearNs, -MonthNs);
        search.Search(Earlier(plan.Range.Rows.MinTimeNs).Intersect(new TimeRange(nearNs, long.MaxValue)), isNear: true);
        TimeRange[] farther = [Earlier(nearNs).Intersect(new TimeRange(monthNs, long.MaxValue)), Earlier(monthNs)];
        foreach (TimeRange window in farther.Where(window => search.NeedsFarPoints && !window.IsEmpty))
        {
            int[] lacking = [.. Enumerable.Range(0, tagSets.Count).Where(tagSet => continues(tagSet) && search.CountLacking(tagSet, window) > 0)];
            if (lacking is not [])
            {
                search.Search(window, isNear: false, only: lacking);
            }
        }

        return search;
    }

    private static TimeRange Later(long timeNs) => timeNs == long.MaxValue ? TimeRange.None : new TimeRange(timeNs + 1, long.MaxValue);

    private static TimeRange Earlier(long timeNs) => timeNs == long.MinValue ? TimeRange.None : new TimeRange(long.MinValue, timeNs - 1);

    // A point within the window does not count, since another part of the table may have a nearer one.
    private int CountLacking(int tagSet, TimeRange window) => _measure.NeighborCount - this[tagSet].CountOutside(window);

    // The list of tag sets is sorted; null stands for all, also new ones.
    private void Search(TimeRange window, bool isNear, int[]? only = null)
    {
        TableSelection selection = _plan.Outside.Selection;
        selection = selection with
        {
            Range = selection.Range.Intersect(window),
            Matchers = only is { Length: <= MaxNamedTagSets } ? [.. selection.Matchers, .. _tagSets.MatchersOf(only)] : selection.Matchers,
        };
        using var memory = new BatchMemory(_context.Budget);
        foreach (MeasurementTable table in selection.OpenParts(memory, _context))
        {
            // Packed rows are read whole, which pays only in a short window.
            var request = new ScanRequest(selection.Range) { IsBySeries = !isNear, MayWantNothing = !isNear };
            Search(table.Scan(_stored), request, CreateTally);
        }

        Tally CreateTally(SourceSeries series)
        {
            memory.Take(TallyBytes);
            int tagSet = _tagSets.Find(series, adds: only is null);
            return new Tally(tagSet, only is null || Array.BinarySearch(only, tagSet) >= 0 ? CountLacking(tagSet, window) : 0);
        }
    }

    // Storage finds the last rows of a series without reading the others. But a row need not be a point, so a series may take three tries.
    private void Search(SeriesScan scan, ScanRequest request, Func<SourceSeries, Tally> createTally)
    {
        Dictionary<SourceSeries, Tally> tallies = [];
        foreach (int rowCount in (int[])[_measure.NeighborCount, SecondTryRows, int.MaxValue])
        {
            SampleEnds? ends = rowCount == int.MaxValue ? null : new SampleEnds(rowCount, FromEnd: _isBefore);
            request = request with { Ends = ends, IsWanted = (series, _) => TallyOf(series).WantsRows(_isBefore) };
            foreach ((SourceSeries series, Batch rows, _) in scan.Read(request))
            {
                TallyOf(series).Add(_points.Read(_columns.Of(series, rows)), _isBefore);
            }

            Grow();
            foreach (Tally tally in tallies.Values.Where(tally => tally.Needed > 0))
            {
                _found[tally.TagSet] = tally.Finish(_found[tally.TagSet], ends is null ? long.MaxValue : rowCount, _isBefore);
            }

            if (tallies.Values.All(tally => tally.Needed <= 0))
            {
                return;
            }
        }

        Tally TallyOf(SourceSeries series) => tallies.TryGetValue(series, out Tally? known) ? known : tallies[series] = createTally(series);
    }

    private void Grow()
    {
        _memory.Reserve(ref _found, _tagSets.Count, _foundCount)[_foundCount..].Clear();
        _foundCount = _tagSets.Count;
    }

    /// <summary>The nearest points among the rows that one try returns for a series.</summary>
    private sealed class Tally(int tagSet, int needed)
    {
        private (Point Point, long Row) _nearest;
        private (Point Point, long Row) _next;
        private long _rowCount;

        public int TagSet => tagSet;

        /// <summary>The number of points to find; 0 once the series needs no further try.</summary>
        public int Needed { get; private set; } = needed;

        public bool WantsRows(bool isBefore) => Needed > 0 && (isBefore || !(Needed == 1 ? _nearest : _next).Point.Exists);

        public void Add(in Points points, bool isBefore)
        {
            for (int row = 0; row < points.Count; row++, _rowCount++)
            {
                (Point Point, long Row) added = (points[row], _rowCount);
                if (added.Point.Exists && (isBefore || !_next.Point.Exists))
                {
                    (_nearest, _next) = isBefore || !_nearest.Point.Exists ? (added, _nearest) : (_nearest, added);
                }
            }
        }

        /// <summary>Ends a try, and adds its points to those that are known. Rows beyond the requested number may lack fields, and do not count.</summary>
        public Neighbors Finish(Neighbors known, long requestedRows, bool isBefore)
        {
            int count = 0;
            foreach ((Point point, long row) in (ReadOnlySpan<(Point, long)>)[_nearest, _next])
            {
                if (point.Exists && count < Needed && (isBefore ? _rowCount - 1 - row : row) < requestedRows)
                {
                    (known, count) = (known.With(point, isBefore), count + 1);
                }
            }

            Needed = count == Needed || _rowCount < requestedRows ? 0 : Needed;
            (_nearest, _next, _rowCount) = (default, default, 0);
            return known;
        }
    }
}
