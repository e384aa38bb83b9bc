using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Packing;

namespace Tsdb.Storage.Selecting;

/// <summary>Divides the range of a query into periods. The sources that overlap in time are merged, and others are read as they are stored.</summary>
internal sealed class RowSet : IRowSet
{
    private readonly RowSources _sources;
    private readonly List<RowPeriod> _periods = [];
    private readonly List<(MergePlan Plan, MergePiece Piece)> _pieces = [];
    private bool _isDisposed;

    /// <summary>Shares the snapshot of some sources, and takes over the memory that is charged for them.</summary>
    public RowSet(RowSources sources)
    {
        _sources = sources;
        TimeRange rest = sources.Query.Selection.Range;
        foreach (TimeRange bySeries in Unite(sources.BySeries.Select(rest.Intersect)))
        {
            AddRows(bySeries.MinTimeNs == long.MinValue ? TimeRange.None : rest with { MaxTimeNs = bySeries.MinTimeNs - 1 });
            AddSeries(bySeries);
            rest = bySeries.MaxTimeNs == long.MaxValue ? TimeRange.None : rest with { MinTimeNs = bySeries.MaxTimeNs + 1 };
        }

        AddRows(rest);
        sources.Snapshot.Share();
    }

    /// <inheritdoc/>
    public IReadOnlyList<RowPeriod> Periods => _periods;

    /// <inheritdoc/>
    public (TimeRange Range, int RowCount) Describe(int piece) => (_pieces[piece].Piece.Range, _pieces[piece].Piece.RowCount);

    /// <inheritdoc/>
    public IRowReader OpenReader() => new RowReader(_pieces);

    /// <inheritdoc/>
    public void Dispose()
    {
        if (!_isDisposed)
        {
            _isDisposed = true;
            _sources.Snapshot.Dispose();
            _sources.GiveBack();
        }
    }

    // Returns ascending, disjoint ranges.
    private static List<TimeRange> Unite(IEnumerable<TimeRange> ranges)
    {
        List<TimeRange> united = [];
        foreach (TimeRange range in ranges.Where(range => !range.IsEmpty).OrderBy(range => range.MinTimeNs))
        {
            if (united is [.., var last] && last.Overlaps(range))
            {
                united[^1] = last.Hull(range);
            }
            else
            {
                united.Add(range);
            }
        }

        return united;
    }

    // One selection of series serves all blocks that have no rows between them.
    private void AddSeries(TimeRange range)
    {
        if (_periods is [.., { IsBySeries: true } last])
        {
            _periods[^1] = last with { Range = last.Range.Hull(range) };
        }
        else
        {
            _periods.Add(new RowPeriod(range, _pieces.Count, PieceCount: 0));
        }
    }

    private void AddRows(TimeRange range)
    {
        MergeInput[] within = [.. _sources.Inputs.Select(input => input with { Range = input.Range.Intersect(range) }).Where(input => !input.Range.IsEmpty)];
        foreach (TimeRange period in Unite(within.Select(input => input.Range)))
        {
            var plan = new MergePlan(Array.FindAll(within, input => input.Range.Overlaps(period)), _sources.Query.Fields, MayHaveRequired);
            if (plan.Pieces.Count > 0)
            {
                _periods.Add(new RowPeriod(period, _pieces.Count, plan.Pieces.Count));
                _pieces.AddRange(plan.Pieces.Select(piece => (plan, piece)));
            }
        }
    }

    private bool MayHaveRequired(RowSource source, int[] columns, int group) => _sources.Query.Required.All(required =>
        columns[required.Field] is >= 0 and int column
        && (source.Describe(group, column) is not { IsPlain: true } frame || required.Values.Overlaps(frame.Min, frame.Max)));
}
