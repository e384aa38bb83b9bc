using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Sql.Evaluation;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Measurements;
using Tsdb.Tables.Ordering;
using Tsdb.Tables.Rows;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Scans;

/// <summary>Executes a <see cref="ScanPlan"/>. Packed rows come many series to a batch, and others series by series. Single use; not thread-safe.</summary>
internal sealed class TableScan(ScanPlan plan, MeasurementTable[] tables, BatchMemory memory, StatementContext context) : IDisposable
{
    private readonly ColumnRef[] _fields = plan.Fields;
    private readonly ColumnRef[] _returned = [.. plan.Columns.Where(column => column.Role == ColumnRole.Field)];
    private readonly ColumnRef[] _tags = [.. plan.Columns.Where(column => column.Role == ColumnRole.Tag)];
    private readonly List<TableRows?> _packed = []; // by table, once they are open

    /// <summary>True if there are packed rows, and no period in which the table has long series.</summary>
    public bool IsPacked => Packed.Any(rows => rows is not null) && !Packed.Any(rows => rows?.Periods.Any(period => period.IsBySeries) == true);

    private ScanField[] ReadFields => field ??=
        [.. _fields.Select(column => plan.Selection.Table.FieldOf(column) with { Required = RequiredValues.Of(plan.Condition, column, context) })];

    private ScanField[] OtherFields => field ??= plan.OtherFields;

    // Statistics show which packed rows exist, so the other fields cost nothing there.
    private List<TableRows?> Packed
    {
        get
        {
            foreach (MeasurementTable table in tables.Skip(_packed.Count))
            {
                var columns = new ScanColumns([.. ReadFields, .. OtherFields], _returned.Length) { HasRowsOfAllFields = true };
                _packed.Add(table.OpenRows(columns, new ScanRequest(plan.Selection.Range)));
            }

            return _packed;
        }
    }

    public IEnumerable<RowBatch> Read()
    {
        if (plan.Order is { } order)
        {
            return ByTime(order);
        }

        return Packed.Any(rows => rows is not null) ? tables.Zip(Packed).SelectMany(ByPeriod) : BySeries(tables, plan.Selection.Range);
    }

    public void Dispose() => _packed.ForEach(rows => rows?.Dispose());

    private IEnumerable<RowBatch> ByPeriod((MeasurementTable Table, TableRows? Rows) part) =>
        part.Rows?.Periods.SelectMany(period => period.IsBySeries ? BySeries([part.Table], period.Range) : ReadPacked(part.Table, part.Rows, period))
        ?? BySeries([part.Table], plan.Selection.Range);

    private IEnumerable<RowBatch> ReadPacked(MeasurementTable table, TableRows rows, RowPeriod period)
    {
        Expr? condition = Expr.And(new[] { plan.Selection.TagCondition, plan.Condition }.OfType<Expr>());
        ColumnRef[] tested = [.. condition?.Columns() ?? []];
        var layout = new RowLayout([.. plan.Columns.Select(InputOf)])
        {
            Tested = Array.ConvertAll(tested, InputOf),
            CreateCondition = condition is null ? null : CreateCondition,
        };
        return rows.Read(period, layout).Select(batch => new RowBatch(batch.Count, batch.Columns));

        RowInput InputOf(ColumnRef column) => column.Role switch
        {
            ColumnRole.Time => new RowInput.Time(),
            ColumnRole.Tag => new RowInput.Tag(table.LabelOf(column.Name)),
            _ => new RowInput.Field(Array.IndexOf(_fields, column)),
        };

        Func<TableBatch, ColumnVector> CreateCondition(BatchMemory own)
        {
            var evaluator = Evaluator.Create(condition, tested, own, context);
            return batch => evaluator.Evaluate(new RowBatch(batch.Count, batch.Columns));
        }
    }

    private SeriesScan[] ScansOf(MeasurementTable[] parts)
    {
        RowCondition? condition = plan.Condition is null ? null : SeriesColumns.Compile(plan.Condition, _fields, context);
        ScanField[] read = [.. ReadFields, .. plan.NullRows == NullRows.All ? OtherFields : []];
        return Array.ConvertAll(parts, table => table.Scan(new ScanColumns(read, _returned.Length, condition) { HasRowsOfAllFields = true }));
    }

    private IEnumerable<RowBatch> BySeries(MeasurementTable[] parts, TimeRange range)
    {
        var columns = new SeriesColumns(plan.Columns, _returned, memory);
        var request = new ScanRequest(range) { IsBySeries = true, IsDrained = plan.IsDrained && plan.Edges is [] };
        GroupCoverage? coverage = plan.NullRows == NullRows.OnePerGroup && OtherFields is not [] ? new GroupCoverage(_tags, plan.Bins, range, memory) : null;
        foreach (SeriesScan scan in ScansOf(parts))
        {
            foreach ((SourceSeries series, Batch rows, _) in plan.Edges is [] ? scan.Read(request) : plan.Edges.SelectMany(edge => edge.Read(scan, request)))
            {
                coverage?.Add(series, rows.TimesNs);
                yield return columns.Of(series, rows);
            }
        }

        foreach ((SourceSeries series, long timeNs) in coverage?.FindOthers(parts, OtherFields, context) ?? [])
        {
            yield return columns.Of(series, new Batch(new[] { timeNs }, [.. Enumerable.Repeat(ColumnBuffer.Of(default(FieldValue)), _returned.Length)]));
        }
    }

    private IEnumerable<RowBatch> ByTime(TimeOrdering order)
    {
        var columns = new SeriesColumns(plan.Columns, [.. _returned, .. _tags], memory);
        using var scan = new TimeScan(ScansOf(tables), [.. _tags.Select(tag => tag.Name)], new Grouping([], memory), context)
        {
            IsDescending = order.IsDescending,
            Limit = order.Limit,
        };
        foreach (GroupRows rows in scan.ReadByGroup(plan.Selection.Range))
        {
            yield return columns.Of(series: null, rows.Rows);
        }
    }
}
