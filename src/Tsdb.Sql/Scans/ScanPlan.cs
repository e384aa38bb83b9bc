using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Measurements;
using Tsdb.Tables.Ordering;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Scans;

/// <summary>Which rows a scan must return of those in which all fields that it reads are null. Only the other fields show them.</summary>
internal enum NullRows
{
    All,

    /// <summary>At least one for each combination of the returned tags and a bin that has no other row.</summary>
    OnePerGroup,
    None,
}

/// <summary>An order by time, of which only some leading rows may be needed.</summary>
internal sealed record TimeOrdering(bool IsDescending, int Limit = int.MaxValue);

/// <summary>Reads the rows of a table; unless it has an order, by series.</summary>
internal sealed record ScanPlan(TableSelection Selection, IReadOnlyList<ColumnRef> Columns) : SourcePlan
{
    public override IReadOnlyList<ColumnRef> Output => Columns;

    /// <summary>A condition that cannot fail. It may read columns that are not returned.</summary>
    public Expr? Condition { get; init; }

    public NullRows NullRows { get; init; }

    /// <summary>The bins of <see cref="NullRows.OnePerGroup"/>, if any.</summary>
    public Bins? Bins { get; init; }

    public TimeOrdering? Order { get; init; }

    /// <summary>If there are any, only these ends of each series are needed. Other rows may be returned, and may lack fields.</summary>
    public IReadOnlyList<Edge> Edges { get; init; } = [];

    /// <summary>The fields that are returned, and then those that only the condition reads.</summary>
    public ColumnRef[] Fields => [.. Columns.Union(Condition?.Columns() ?? []).Where(column => column.Role == ColumnRole.Field)];

    /// <summary>The fields that only show which rows exist.</summary>
    public ScanField[] OtherFields => NullRows == NullRows.None ? [] : [.. Selection.Table.Fields.Except(Fields.Select(Selection.Table.FieldOf))];

    public override IEnumerable<RowBatch> Read(StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        ColumnRef[] fields = Fields;
        ColumnRef[] returned = [.. Columns.Where(column => column.Role == ColumnRole.Field)];
        ScanField[] read =
        [
            .. fields.Select(field => Selection.Table.FieldOf(field) with { Required = RequiredValues.Of(Condition, field, context) }),
            .. NullRows == NullRows.All ? OtherFields : [],
        ];
        RowCondition? condition = Condition is null ? null : SeriesColumns.Compile(Condition, fields, memory, context);
        var columns = new ScanColumns(read, returned.Length, condition) { HasRowsOfAllFields = true };
        MeasurementTable[] tables = Selection.Open(fields, memory, context);
        SeriesScan[] scans = Array.ConvertAll(tables, table => table.Scan(columns));
        foreach (RowBatch batch in Order is null ? BySeries(tables, scans, returned, memory, context) : ByTime(scans, returned, memory, context))
        {
            yield return batch;
        }
    }

    private ColumnRef[] Tags() => [.. Columns.Where(column => column.Role == ColumnRole.Tag)];

    private IEnumerable<RowBatch> BySeries(MeasurementTable[] tables, SeriesScan[] scans, ColumnRef[] fields, BatchMemory memory, StatementContext context)
    {
        var columns = new SeriesColumns(Columns, fields, memory);
        var request = new ScanRequest(Selection.Range);
        GroupCoverage? coverage = NullRows == NullRows.OnePerGroup && OtherFields is not [] ? new GroupCoverage(Tags(), Bins, Selection.Range, memory) : null;
        foreach (SeriesScan scan in scans)
        {
            foreach ((SourceSeries series, Batch rows, _) in Edges is [] ? scan.Read(request) : Edges.SelectMany(edge => edge.Read(scan, request)))
            {
                coverage?.Add(series, rows.TimesNs);
                yield return columns.Of(series, rows);
            }
        }

        foreach ((SourceSeries series, long timeNs) in coverage?.FindOthers(tables, OtherFields, context) ?? [])
        {
            yield return columns.Of(series, new Batch(new[] { timeNs }, [.. Enumerable.Repeat(ColumnBuffer.Of(default(FieldValue)), fields.Length)]));
        }
    }

    private IEnumerable<RowBatch> ByTime(SeriesScan[] scans, ColumnRef[] fields, BatchMemory memory, StatementContext context)
    {
        var columns = new SeriesColumns(Columns, [.. fields, .. Tags()], memory);
        using var scan = new TimeScan(scans, [.. Tags().Select(tag => tag.Name)], new Grouping([], memory), context)
        {
            IsDescending = Order!.IsDescending,
            Limit = Order.Limit,
        };
        foreach (GroupRows rows in scan.ReadByGroup(Selection.Range))
        {
            yield return columns.Of(series: null, rows.Rows);
        }
    }
}
