using System.Text;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Catalog;

/// <summary>Reads a view of <c>information_schema</c>.</summary>
internal sealed record InformationPlan(string View, IReadOnlyList<ColumnRef> Columns, SqlCatalog Catalog) : SourcePlan
{
    public const string Schema = "information_schema";

    private const string TablesView = "tables";
    private const string ColumnsView = "columns";

    public override IReadOnlyList<ColumnRef> Output => Columns;

    public ColumnRef TableName => Columns[2];

    /// <summary>A hint that only the measurements whose names match are needed.</summary>
    public IReadOnlyList<LabelMatcher> Matchers { get; init; } = [];

    public static InformationPlan? Find(string view, SqlCatalog catalog)
    {
        ColumnRef[]? own = view switch
        {
            TablesView => [Text("table_type")],
            ColumnsView => [Text("column_name"), new("ordinal_position", SqlType.UInt64), Text("column_default"), Text("is_nullable"), Text("data_type")],
            _ => null,
        };
        return own is null ? null : new InformationPlan(view, [Text("table_catalog"), Text("table_schema"), Text("table_name"), .. own], catalog);

        static ColumnRef Text(string name) => new(name, SqlType.Text);
    }

    public override IEnumerable<RowBatch> Read(StatementContext context)
    {
        context.CheckBlocks(TimeRange.All);
        IEnumerable<string> tables = Catalog.TableNames(name => Matchers.All(matcher => matcher.Matches(Encoding.UTF8.GetBytes(name))));
        IEnumerable<FieldValue[]> rows = View == ColumnsView
            ? tables.SelectMany(ColumnsOf)
            : tables.Select(table => Row(SqlCatalog.DataSchema, table, FieldValue.From("BASE TABLE")))
                .Concat([Row(Schema, ColumnsView, FieldValue.From("VIEW")), Row(Schema, TablesView, FieldValue.From("VIEW"))]);
        foreach (FieldValue[][] some in rows.Chunk(context.BatchRowsOf(Columns.Count)))
        {
            context.Budget.ThrowIfStopped();
            yield return new RowBatch(some.Length, [.. Columns.Select((_, column) => ColumnBuffer.Of(some.Select(row => row[column])))]);
        }
    }

    private static FieldValue[] Row(string schema, string table, params ReadOnlySpan<FieldValue> rest) =>
        [FieldValue.From("public"), FieldValue.From(schema), FieldValue.From(table), .. rest];

    // Programs recognize tags by their type in InfluxDB 3.
    private static string TypeOf(SqlColumn column) => column.Role switch
    {
        ColumnRole.Tag => "Dictionary(Int32, Utf8)",
        ColumnRole.Time => "Timestamp(Nanosecond, None)",
        _ => column.Type.ToString(),
    };

    private IEnumerable<FieldValue[]> ColumnsOf(string table) => (Catalog.Read(table)?.Columns ?? []).Select((column, position) => Row(
        SqlCatalog.DataSchema,
        table,
        FieldValue.From(column.Name),
        FieldValue.From((ulong)position),
        default,
        FieldValue.From(column.Role == ColumnRole.Time ? "NO" : "YES"),
        FieldValue.From(TypeOf(column))));
}
