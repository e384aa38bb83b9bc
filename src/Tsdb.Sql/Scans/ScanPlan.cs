using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Measurements;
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

/// <summary>Reads the rows of a table; unless it has an order, by series within periods of time.</summary>
internal sealed record ScanPlan(TableSelection Selection, IReadOnlyList<ColumnRef> Columns) : SourcePlan
{
    public override IReadOnlyList<ColumnRef> Output => Columns;

    /// <summary>A condition that cannot fail. It may read columns that are not returned.</summary>
    public Expr? Condition { get; init; }

    public NullRows NullRows { get; init; }

    /// <summary>The bins of <see cref="NullRows.OnePerGroup"/>, if any.</summary>
    public Bins? Bins { get; init; }

    public TimeOrdering? Order { get; init; }

    /// <inheritdoc cref="ScanRequest.IsDrained"/>
    public bool IsDrained { get; init; }

    /// <summary>If there are any, only these ends of each series are needed. Other rows may be returned, and may lack fields.</summary>
    public IReadOnlyList<Edge> Edges { get; init; } = [];

    /// <summary>The fields that are returned, and then those that only the condition reads.</summary>
    public ColumnRef[] Fields => [.. Columns.Union(Condition?.Columns() ?? []).Where(column => column.Role == ColumnRole.Field)];

    /// <summary>The fields that only show which rows exist.</summary>
    public ScanField[] OtherFields => NullRows == NullRows.None ? [] : [.. Selection.Table.Fields.Except(Fields.Select(Selection.Table.FieldOf))];

    public override IEnumerable<RowBatch> Read(StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        MeasurementTable[] tables = Selection.Open(Fields, memory, context);
        using var scan = new TableScan(OtherFields is [] ? this : this with { Selection = Selection.Narrow(tables) }, tables, memory, context);
        foreach (RowBatch batch in scan.Read())
        {
            yield return batch;
        }
    }
}
