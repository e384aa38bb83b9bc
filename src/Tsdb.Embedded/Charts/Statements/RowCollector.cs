using Tsdb.Embedded.Charts.Points;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Model.Labels;
using Tsdb.Query.Errors;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Embedded.Charts.Statements;

/// <summary>Makes a chart of the rows of InfluxQL or SQL: series, and tables of what is asked for as such or cannot be drawn. Single use.</summary>
internal sealed class RowCollector(ChartContext context, ChartRequest request, bool usesRange)
{
    private const long MaxShownCells = 1_000_000;
    private const long MaxExportedCells = 20_000_000; // what a browser's tab can hold

    private readonly Thinning _thinning = request.ThinningOf(usesRange);
    private readonly Dictionary<string, Group> _groups = [];
    private readonly List<RowSeries> _series = [];
    private readonly List<ResultShape> _shapes = [];
    private TableWriter? _tables = request.Form is ChartForm.Lines or ChartForm.Stack or >= ChartForm.Table ? new(context.Memory) : null;
    private bool _isTruncated;
    private bool _listsRows; // true once a table has more than one value for each series
    private bool? _areDates;
    private long _rowCount;

    /// <summary>The statement of each series of the chart.</summary>
    public IReadOnlyList<int> Statements { get; private set; } = [];

    private bool WantsTables => request.Form >= ChartForm.Table;

    /// <param name="pieces">The result. A piece may have no rows, and only tell the columns.</param>
    /// <param name="storesDates">Returns true if the stored rows are dates. Bins of whole days begin at midnight UTC whatever the rows are.</param>
    public Chart Collect(IEnumerable<ResultPiece> pieces, Func<bool> storesDates)
    {
        bool lacksRows = pieces.Any(piece => !TryAdd(piece));
        bool isDrawn = request.Form is ChartForm.Lines or ChartForm.Stack or ChartForm.Bars or ChartForm.Steps;
        if (request.Form == ChartForm.Stack && !HaveCommonTimes())
        {
            _series.ForEach(one => one.Reducer.Thin());
        }

        (int Statement, ChartSeries Series)[] all = WantsTables && _listsRows ? [] :
            [.. _series.Select(one => (one.Shape.Statement, Series: one.Finish())).Where(one => !isDrawn || !one.Series.Figures.IsEmpty)];
        Statements = Array.ConvertAll(all, one => one.Statement);
        bool areOwnTimes = _shapes.All(shape => shape.HasStoredTimes || shape.Time?.Type!.Kind == SqlKind.Date);
        return new Chart(Array.ConvertAll(all, one => one.Series))
        {
            IsTruncated = _isTruncated && all is not [],
            Tables = _tables?.Finish() ?? default,
            LacksRows = lacksRows,
            RowCount = _rowCount,
            Columns = [.. _shapes.SelectMany(shape => shape.Values).Where(column => column.IsNumeric).Select(column => column.Name).Distinct()],
            UsesRange = usesRange,
            HasTime = !_shapes.Any(shape => shape is { IsSql: true, Time: null }),
            AreDates = _areDates == true ? areOwnTimes || storesDates() : _areDates,
            Warnings = lacksRows ? [$"Only the first {_tables!.CellCount:N0} values were loaded. Select a time range, or add GROUP BY or LIMIT."] : [],
        };
    }

    /// <summary>A date alone is stored as midnight UTC. Its duplicates are nanoseconds later.</summary>
    public static bool IsDate(long timeNs) => WallClock.Modulo(timeNs, WallClock.DayNs) < Tsdb.Model.Time.Timestamps.NsPerMillisecond;

    private bool HaveCommonTimes() =>
        _series.All(one => one.Reducer.TimesNs is { } own && own.Distinct().Count() == own.Count())
        && _series.SelectMany(one => one.Reducer.TimesNs!).Distinct().Take(_thinning.MaxRows + 1).Count() <= _thinning.MaxRows;

    // Returns false if the tables are full.
    private bool TryAdd(ResultPiece piece)
    {
        context.GiveWay();
        ResultShape shape = piece.Shape;
        if (!_shapes.Contains(shape))
        {
            _shapes.Add(shape);
        }

        if (piece.Count == 0)
        {
            return true;
        }

        bool hasSeveral = piece.Continues || piece.Count > 1;
        _listsRows |= hasSeveral || shape.IsSql || shape.Time is null;
        _tables = !WantsTables && shape.CanBeDrawn && hasSeveral ? null : _tables;
        if (_tables?.CellCount > (request.Form == ChartForm.Export ? MaxExportedCells : MaxShownCells))
        {
            return request.Form != ChartForm.Export
                ? false
                : throw new QueryExecutionException($"The result has more than {MaxExportedCells:N0} values. Select a time range, or add GROUP BY or LIMIT.");
        }

        _tables?.Add(piece);
        _rowCount += piece.Count;
        NoteDates(piece);
        if (!(WantsTables && _listsRows) && shape.Values is not [])
        {
            AddToSeries(piece);
        }

        return true;
    }

    // An aggregate without a time range has the time 0.
    private void NoteDates(ResultPiece piece)
    {
        for (int row = 0; piece.Shape.Time is { } time && _areDates != false && row < piece.Count; row++)
        {
            _areDates = !piece.Cells[time.Index].IsNull(row) && time.TimeAt(piece.Cells, row) is not 0 and var timeNs ? IsDate(timeNs) : _areDates;
        }
    }

    private void AddToSeries(ResultPiece piece)
    {
        (ResultShape shape, ColumnVector[] cells) = (piece.Shape, piece.Cells);
        var known = new KeyNode();
        for (int row = 0; row < piece.Count; row++)
        {
            if (shape.Time is { } time && cells[time.Index].IsNull(row))
            {
                continue;
            }

            // The codes of strings hold within a piece.
            KeyNode node = known;
            foreach (ResultColumn key in shape.Keys)
            {
                node = node.Next(cells[key.Index].IsNull(row) ? long.MinValue : cells[key.Index].Bits[row]);
            }

            AddRow(node.Group ??= GroupOf(piece, row), piece, row);
        }
    }

    private void AddRow(Group group, ResultPiece piece, int row)
    {
        ResultShape shape = piece.Shape;
        long timeNs = shape.Time?.TimeAt(piece.Cells, row) ?? request.Range.MaxTimeNs;
        for (int i = 0; i < group.Series.Length; i++)
        {
            ResultColumn column = shape.Values[i];
            if (piece.Cells[column.Index].IsNull(row) || (request.SkipsPartialBins && column.AddsUp && IsPartial(shape, timeNs)))
            {
                continue;
            }

            (group.Series[i] ??= Begin(group, piece, column))?.Add(timeNs, piece.Cells, row);
        }
    }

    private bool IsPartial(ResultShape shape, long startNs) => shape.EndOfBin is { } endOf
        && (endOf(startNs) > WallClock.ToLocal(ChartRequest.ToNs(request.PresentMs), shape.DateZone)
            || (usesRange && startNs < WallClock.ToLocal(request.Range.MinTimeNs, shape.DateZone)));

    private RowSeries? Begin(Group group, ResultPiece piece, ResultColumn column)
    {
        if (_isTruncated |= _series.Count == request.Limit)
        {
            return null;
        }

        var series = new ChartSeries(group.Labels) { Measurement = piece.Name, Column = column.Name };
        context.Memory.Take(RowReducer.ChartBytes(series));
        _series.Add(new RowSeries(series, piece.Shape, column, new RowReducer(_thinning, context.Memory), request));
        return _series[^1];
    }

    private Group GroupOf(ResultPiece piece, int row)
    {
        Label[] labels =
        [
            .. piece.Tags,
            .. piece.Shape.Keys.Where(key => !piece.Cells[key.Index].IsNull(row)).Select(key => new Label(key.Name, key.TextAt(piece.Cells, row))),
        ];
        string id = $"{piece.Shape.Statement}\0{piece.Name}{string.Concat(labels.Select(label => $"\0{label.Name}\0{label.Value.Length}\0{label.Value}"))}";
        if (_groups.TryGetValue(id, out Group? group) || _isTruncated)
        {
            return group ?? new Group([], []);
        }

        context.Memory.Take(128 + (4L * id.Length) + (8L * piece.Shape.Values.Length));
        return _groups[id] = new Group(labels, new RowSeries?[piece.Shape.Values.Length]);
    }

    private sealed record Group(Label[] Labels, RowSeries?[] Series);

    /// <summary>Finds the group of a row by the codes of its keys, one key at each level.</summary>
    private sealed class KeyNode
    {
        private Dictionary<long, KeyNode>? _children;

        public Group? Group { get; set; }

        public KeyNode Next(long code) =>
            System.Runtime.InteropServices.CollectionsMarshal.GetValueRefOrAddDefault(_children ??= [], code, out _) ??= new KeyNode();
    }
}
