using Tsdb.Model.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Ordering;

/// <summary>Some rows of a group.</summary>
internal readonly record struct GroupRows(Group Group, Batch Rows);

/// <summary>Merges the series of each group by time, in either direction and in bounded memory. Single use; not thread-safe.</summary>
/// <remarks>
/// It holds one slice at a time: several whole groups, or a span of time. No cursor is open while the caller has a batch, so a slow client pins nothing.
/// </remarks>
internal sealed class TimeScan : IDisposable
{
    private readonly IReadOnlyList<SeriesScan> _scans;
    private readonly Grouping _grouping;
    private readonly StatementContext _context;
    private readonly BatchMemory _memory;
    private readonly SliceRows _held;
    private readonly SliceReader _slices;
    private readonly int _batchRows;
    private bool _isWithinGroup; // the slices are spans of one group
    private int _returnedRows; // of the current group, if there is a limit

    /// <param name="scans">Scans of the same fields.</param>
    /// <param name="tags">The tags to return as columns, after the fields.</param>
    /// <param name="grouping">The groups.</param>
    /// <param name="context">The statement's context.</param>
    public TimeScan(IReadOnlyList<SeriesScan> scans, IReadOnlyList<string> tags, Grouping grouping, StatementContext context)
    {
        int fieldCount = scans is [var first, ..] ? first.Columns.ReturnedCount : 0;
        (_scans, _grouping, _context, _memory) = (scans, grouping, context, new BatchMemory(context.Budget));
        _held = new SliceRows(fieldCount, tags, _memory);
        _slices = new SliceReader(Load, context.Budget);
        _batchRows = context.BatchRowsOf(fieldCount + tags.Count);
    }

    public bool IsDescending { private get; init; }

    /// <summary>The number of leading rows that <see cref="ReadByGroup"/> returns of each group.</summary>
    public int Limit { private get; init; } = int.MaxValue;

    /// <summary>Selects some of the sorted groups that have rows, for <see cref="ReadByGroup"/>.</summary>
    public Func<List<Group>, List<Group>>? Paging { private get; init; }

    private bool IsLimited => Limit != int.MaxValue;

    private bool IsSearchable => _scans.All(scan => scan.Table.IsSearchable);

    /// <summary>Returns one group after another, sorted in the direction of time.</summary>
    public IEnumerable<GroupRows> ReadByGroup(TimeRange range)
    {
        var all = new ScanRequest(range);
        bool isOneGroup = IsSearchable && !_grouping.HasKeys && Paging is null && _scans.All(scan => scan.Table.Name == _scans[0].Table.Name);

        // The limit of one group is reached long before that of each of its series.
        bool isNearEdge = isOneGroup && IsLimited && (Limit > 1 || !_scans.All(scan => new Edge(1, IsDescending).IsDirect(scan, all)));
        return !isNearEdge && TryReadWhole(all) ? Emit(Arrange(_held.Groups, Paging))
            : isOneGroup ? ReadGroup(all)
            : ReadGroups(all);
    }

    /// <summary>Returns all groups together, a span of time after another. No time is read again after one of its rows was returned.</summary>
    /// <param name="range">The range.</param>
    /// <param name="isWanted">Returns false once a group needs no more rows; null if all are needed.</param>
    public IEnumerable<GroupRows> ReadTogether(TimeRange range, Predicate<Group>? isWanted = null)
    {
        var all = new ScanRequest(range) { IsWanted = (series, _) => isWanted?.Invoke(_grouping.Of(series)) != false };
        IEnumerable<TimeRange> spans = (isWanted is null || !IsSearchable) && TryReadWhole(all)
            ? [range]
            : _slices.ReadSpans(_scans, all, IsDescending, () => int.MaxValue);
        return spans.SelectMany(_ => Emit(Arrange(_held.Groups)));
    }

    public void Dispose() => _memory.Dispose();

    private bool TryReadWhole(ScanRequest request)
    {
        if (IsSearchable)
        {
            return _slices.TryRead(request);
        }

        Load(request with { Allowance = Allowance.Unlimited() });
        return true;
    }

    private IEnumerable<GroupRows> ReadGroups(ScanRequest all)
    {
        // Only the groups that have a row count for a page.
        IEnumerable<SourceSeries> series = Paging is null
            ? _scans.SelectMany(scan => scan.FindBounds(all, fromEnd: false, isEstimate: false)).Select(bound => bound.Series)
            : _scans.SelectMany(scan => new Edge(1, IsDescending).Read(scan, all)).Select(rows => rows.Series);
        List<Group> groups = Arrange(series.Select(_grouping.Of).Distinct(), Paging);
        for (int done = 0, count = groups.Count / TimeSlicer.Growth; done < groups.Count;)
        {
            count = Math.Clamp(count, 1, groups.Count - done);
            HashSet<Group> wanted = [.. groups.GetRange(done, count)];
            ScanRequest some = all with { Groups = [.. wanted], IsWanted = (series, _) => wanted.Contains(_grouping.Of(series)) };
            bool fits = _slices.TryRead(some);
            if (!fits && count > 1)
            {
                count /= 4;
                continue;
            }

            done += count;
            count = fits ? int.CreateSaturating(count * Math.Min(_slices.Headroom, TimeSlicer.Growth)) : 1;
            foreach (GroupRows rows in fits ? Emit(Arrange(_held.Groups)) : ReadGroup(some))
            {
                yield return rows;
            }
        }
    }

    private IEnumerable<GroupRows> ReadGroup(ScanRequest request)
    {
        _isWithinGroup = true;
        foreach (GroupRows rows in _slices.ReadSpans(_scans, request, IsDescending, () => Limit - _returnedRows).SelectMany(_ => Emit(_held.Groups)))
        {
            yield return rows;
        }

        (_isWithinGroup, _returnedRows) = (false, 0);
    }

    private long Load(ScanRequest slice)
    {
        _held.Clear();
        Edge? edge = IsLimited ? new Edge(Limit - _returnedRows, IsDescending) { IsNarrow = _isWithinGroup } : null;
        foreach (SeriesRows rows in _scans.SelectMany(scan => edge?.Read(scan, slice) ?? scan.Read(slice)))
        {
            _held.Add(_grouping.Of(rows.Series), rows, slice.Allowance!);
        }

        return _held.Count;
    }

    private List<Group> Arrange(IEnumerable<Group> groups, Func<List<Group>, List<Group>>? paging = null) => Group.Arrange(groups, paging, IsDescending);

    private IEnumerable<GroupRows> Emit(IEnumerable<Group> groups)
    {
        foreach (Group group in groups)
        {
            ReadOnlyMemory<int> rows = _held.Sort(group, IsDescending);
            rows = rows[..Math.Min(rows.Length, Limit - _returnedRows)];
            _returnedRows += _isWithinGroup && IsLimited ? rows.Length : 0;
            for (int start = 0; start < rows.Length; start += _batchRows)
            {
                _context.Budget.ThrowIfStopped();
                yield return new GroupRows(group, _held.Gather(rows.Span.Slice(start, Math.Min(_batchRows, rows.Length - start))));
            }
        }
    }
}
