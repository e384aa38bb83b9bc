using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Measurements;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Scans;

/// <summary>Aggregates single fields by tags and bins without joining them, so that statistics and the ends of series can stand in for samples.</summary>
/// <param name="Selection">What is read.</param>
/// <param name="Tags">The keys that are tags.</param>
/// <param name="Bin">The key that is a <see cref="TimeBin"/> of the time, if any.</param>
/// <param name="Summaries">The aggregates.</param>
internal sealed record SummaryPlan(TableSelection Selection, IReadOnlyList<Projection> Tags, Projection? Bin, IReadOnlyList<Summary> Summaries) : SourcePlan
{
    public override IReadOnlyList<ColumnRef> Output =>
        [.. Tags.Select(tag => tag.Column), .. Bin is null ? [] : new[] { Bin.Column }, .. Summaries.Select(summary => summary.Column)];

    /// <summary>The same columns as an ordinary aggregation of a <see cref="ScanPlan"/>, which is faster for many short series.</summary>
    public required AggregatePlan OverRows { get; init; }

    public Bins? Bins => (Bin?.Value as TimeBin)?.Bins;

    public bool HasKeys => Tags.Count > 0 || Bin is not null;

    public IEnumerable<ColumnRef> Fields => Summaries.Select(summary => summary.Field).OfType<ColumnRef>();

    /// <summary>The fields that only show which groups exist.</summary>
    public ScanField[] OtherFields =>
        HasKeys && Summaries.All(summary => summary.Field is not null) ? [.. Selection.Table.Fields.Except(Fields.Select(Selection.Table.FieldOf))] : [];

    /// <summary>Returns the end of each series that suffices for an aggregate, if one does.</summary>
    public Edge? EdgeOf(Summary summary) => summary.IsAtEnd && Bin is null ? new Edge(1, FromEnd: summary.Kind == SummaryKind.Last) : null;

    public override IEnumerable<RowBatch> Read(StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        MeasurementTable[] tables = Selection.Open(Fields, memory, context);
        bool countsRows = Summaries.Any(summary => summary.Field is null);
        bool hasManySeries = Tags.Count > 0 && Selection.Matchers is [];
        TableSelection selection = HasKeys || countsRows ? Selection.Narrow(tables, hasManySeries) : Selection;
        using var rows = new TableScan((ScanPlan)OverRows.Input with { Selection = selection }, tables, memory, context);
        IEnumerable<RowBatch> batches = rows.IsPacked
            ? Operators.Grouping.Run(OverRows, rows.Read(), context)
            : new SummaryScan(this with { Selection = selection }, memory, context).Read(tables);
        foreach (RowBatch batch in batches)
        {
            yield return batch;
        }
    }
}
