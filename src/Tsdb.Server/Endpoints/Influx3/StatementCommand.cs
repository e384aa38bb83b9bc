using Apache.Arrow;
using Tsdb.AspNetCore.Endpoints.Influx3;
using Tsdb.AspNetCore.Endpoints.Influx3.Tables;
using Tsdb.Server.Endpoints.Influx3.Tables;

namespace Tsdb.Server.Endpoints.Influx3;

/// <summary>A query in SQL, prepared or not.</summary>
internal sealed class StatementCommand(SqlQuery query) : FlightCommand
{
    /// <summary>Reads <c>{ query = 1, transaction_id = 2 }</c>.</summary>
    public static StatementCommand Of(FlightMessage message, string? database) =>
        message.Nested(2).Bytes.IsEmpty ? new(new SqlQuery(message.Text(1) ?? "", database)) : throw Unsupported("A transaction");

    /// <summary>The inverse of <see cref="ToHandle"/>.</summary>
    public static StatementCommand OfHandle(FlightMessage handle) =>
        new(new SqlQuery(handle.Text(1) ?? "", handle.Text(2) is { Length: > 0 } database ? database : null));

    /// <summary>Returns the handle of a prepared statement.</summary>
    public ReadOnlyMemory<byte> ToHandle() =>
        FlightMessage.Of(System.Text.Encoding.UTF8.GetBytes(query.Text), System.Text.Encoding.UTF8.GetBytes(query.Database ?? "")).WrittenMemory;

    /// <inheritdoc/>
    public override Task DescribeAsync(HttpContext context, TableQueries queries, Func<Schema, Task> respond) =>
        queries.DescribeSqlAsync(context, In(context), layout => respond(ArrowSchemas.Of(layout, new TableMessages())));

    /// <inheritdoc/>
    public override Task RunAsync(HttpContext context, TableQueries queries) =>
        queries.RunSqlAsync(context, In(context), ArrowFormats.Flight, tables => tables.Read(query.Text));

    // A driver tests its connection with SELECT 1, which must fail if its database is misspelled.
    private SqlQuery In(HttpContext context) => query with { Policy = PolicyOf(context), RequiresDatabase = query.Database is not null };
}
