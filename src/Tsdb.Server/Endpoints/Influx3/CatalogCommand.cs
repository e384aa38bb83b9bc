using Apache.Arrow;
using Tsdb.AspNetCore.Endpoints.Influx3;
using Tsdb.AspNetCore.Endpoints.Influx3.Tables;
using Tsdb.Model.Schema;
using Tsdb.Model.Text;
using Tsdb.Server.Endpoints.Influx3.Tables;
using Tsdb.Server.Transport;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Server.Endpoints.Influx3;

/// <summary>Lists catalogs, schemas, tables or their types. It is a query of <c>information_schema</c>, with the same permissions and limits.</summary>
internal sealed class CatalogCommand(string? database) : FlightCommand
{
    private readonly List<ResultColumn> _columns = [];
    private readonly List<string> _sources = [];
    private readonly List<string> _conditions = [];
    private readonly Dictionary<string, BoundValue> _values = [];

    public static CatalogCommand Catalogs(string? database) => new CatalogCommand(database).Select("table_catalog", "catalog_name");

    public static CatalogCommand TableTypes(string? database) => new CatalogCommand(database).Select("table_type", "table_type");

    /// <summary>Reads <c>{ catalog = 1, db_schema_filter_pattern = 2 }</c>.</summary>
    public static CatalogCommand Schemas(FlightMessage message, string? database) => InSchemas(message, database).Select("table_schema", "db_schema_name");

    /// <summary>Reads the fields of <see cref="Schemas"/>, and <c>{ table_name_filter_pattern = 3, table_types = 4, include_schema = 5 }</c>.</summary>
    public static CatalogCommand Tables(FlightMessage message, string? database)
    {
        CatalogCommand command = InSchemas(message, database)
            .Select("table_schema", "db_schema_name", isNullable: true)
            .Select("table_name", "table_name")
            .Select("table_type", "table_type")
            .Where("table_name", "LIKE", message.Text(3));
        if (message.Texts(4).Any())
        {
            command.Where("table_type", "IN", new BoundList([.. message.Texts(4).Select(type => FieldValue.From(type))]));
        }

        if (message.Integers(5) is [.., not 0])
        {
            command._columns.Add(command.NextColumn("table_schema", isNullable: false) with { IsBinary = true });
        }

        return command;
    }

    /// <inheritdoc/>
    public override Task DescribeAsync(HttpContext context, TableQueries queries, Func<Schema, Task> respond) =>
        respond(ArrowSchemas.Of(new ResultLayout(_columns), new TableMessages()));

    /// <inheritdoc/>
    public override Task RunAsync(HttpContext context, TableQueries queries)
    {
        string columns = string.Join(", ", _sources);
        string filter = _conditions.Count > 0 ? $" WHERE {string.Join(" AND ", _conditions)}" : "";
        string text = $"SELECT DISTINCT {columns} FROM {SourceFor(context)}{filter} ORDER BY {columns}";
        var query = new SqlQuery(text, database, _values.GetValueOrDefault) { Policy = PolicyOf(context) };
        return queries.RunSqlAsync(context, query, ArrowFormats.Flight, tables =>
        {
            IEnumerable<TablePart> parts = tables.Read(text).Select(part => part with { Layout = new ResultLayout(_columns) });
            return _columns[^1].IsBinary ? parts.SelectMany(part => WithSchemas(part, tables)) : parts;
        });
    }

    private static CatalogCommand InSchemas(FlightMessage message, string? database) => new CatalogCommand(database)
        .Select("table_catalog", "catalog_name", isNullable: true)
        .Where("table_catalog", "=", message.Text(1))
        .Where("table_schema", "LIKE", message.Text(2));

    // A part for each table, so that only one schema is in memory.
    private static IEnumerable<TablePart> WithSchemas(TablePart part, SqlTables tables)
    {
        var schema = new ColumnBuffer(BatchMemory.Uncharged());
        foreach (TableRows rows in part.Rows)
        {
            for (int row = 0; row < rows.Count; row++)
            {
                ColumnVector[] cells = [.. rows.Columns.Select(column => column.Slice(row, 1))];
                ResultLayout table = tables.Describe($"SELECT * FROM {Quoted(cells[1])}.{Quoted(cells[2])}");
                schema.Reset(1, FieldType.Text)[0] = schema.Strings.Add(ArrowSchemas.Serialize(ArrowSchemas.Of(table, new TableMessages())));
                yield return part with { Rows = [new TableRows(1, [.. cells, schema.Values])], IsLast = false };
            }
        }

        yield return part with { Rows = [] };
    }

    private static string Quoted(ColumnVector name) => DoubleQuotes.Around(name[0].AsString());

    // ODBC knows tables by the type TABLE.
    private string SourceFor(HttpContext context)
    {
        if (context.Request.Headers[DatabaseHeaders.TableType].ToString() is not { Length: > 0 } type)
        {
            return "information_schema.tables";
        }

        _values["base_type"] = new BoundScalar(FieldValue.From(type));
        return "(SELECT table_catalog, table_schema, table_name, CASE table_type WHEN 'BASE TABLE' THEN $base_type ELSE table_type END AS table_type "
            + "FROM information_schema.tables)";
    }

    private ResultColumn NextColumn(string name, bool isNullable) => new(name, SqlType.Text, ColumnRole.Computed, _columns.Count) { IsNullable = isNullable };

    private CatalogCommand Select(string source, string name, bool isNullable = false)
    {
        _sources.Add(source);
        _columns.Add(NextColumn(name, isNullable));
        return this;
    }

    private CatalogCommand Where(string column, string comparison, string? value) =>
        value is null ? this : Where(column, comparison, new BoundScalar(FieldValue.From(value)));

    private CatalogCommand Where(string column, string comparison, BoundValue value)
    {
        _conditions.Add($"{column} {comparison} (${column})");
        _values.Add(column, value);
        return this;
    }
}
