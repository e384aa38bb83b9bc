using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints.Influx;
using Tsdb.AspNetCore.Endpoints.Influx3.Tables;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.InfluxQL;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Query.Syntax;
using Tsdb.Sql;

namespace Tsdb.AspNetCore.Endpoints.Influx3;

/// <summary>Admits a query in either language, and responds with one table. Safe for concurrent use.</summary>
internal sealed class TableQueries(
    IDatabaseHost host, StatementStreams streams, QueryGate gate, IAccessPolicy access, ActiveQueries active, TimeProvider time, QueryOptions options)
{
    public Task RunSqlAsync(HttpContext context, RequestParameters parameters, TableFormat format)
    {
        var query = SqlQuery.Of(parameters);
        return RunSqlAsync(context, query, format, tables => tables.Read(query.Text));
    }

    /// <summary>Responds with what a function makes of a query.</summary>
    public Task RunSqlAsync(HttpContext context, SqlQuery query, TableFormat format, Func<SqlTables, IEnumerable<TablePart>> read)
    {
        Func<RunningQuery, SqlTables> open = Opener(context, query);
        return new TableResponse(context, format).SendAsync(respond =>
            streams.RunAsync(context, DescriptionOf(context, query), running => read(open(running)), part => part.IsLast, respond));
    }

    /// <summary>Responds with the columns of a query. It is admitted like any other, because binding reads the schema.</summary>
    public Task DescribeSqlAsync(HttpContext context, SqlQuery query, Func<ResultLayout, Task> respond)
    {
        Func<RunningQuery, SqlTables> open = Opener(context, query);
        return TableResponse.WithStatusAsync(gate.RunAsync(
            DescriptionOf(context, query),
            running => open(running).Describe(query.Text),
            (layout, _) => respond(layout),
            timeout: null,
            context.RequestAborted));
    }

    public Task RunInfluxQLAsync(HttpContext context, RequestParameters parameters, TableFormat format) =>
        RunInfluxQLAsync(context, parameters, format, parameters.Find("rp"));

    public Task RunInfluxQLAsync(HttpContext context, RequestParameters parameters, TableFormat format, string? policy)
    {
        string text = parameters.Text("q");
        InfluxScript script = Parse(context, text, parameters);
        if (script.Statements is not [Statement statement])
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"A query must have exactly one statement, and this has {script.Statements.Count}.");
        }

        if ((script.Access & ~InfluxAccess.Read) != InfluxAccess.None)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, "Nothing was run: this API only reads. Send the statement to /query.");
        }

        var request = new InfluxQueryParameters
        {
            Database = parameters.Find("db"),
            RetentionPolicy = policy,
            Running = new VisibleQueries(context, active, access, time),
            AllowsPartial = host.AllowsPartial(context),
        };
        return new TableResponse(context, format).SendAsync(respond =>
            streams.RunAsync(context, text, script, request, (parts, stop) => respond(InfluxTable.ReadAsync(statement, request.Database, parts), stop)));
    }

    private static QueryDescription DescriptionOf(HttpContext context, SqlQuery query) =>
        QueryDescription.Of(context, RequestParameters.WithoutPasswords(query.Text)) with { Database = query.Database ?? "", IsSql = true };

    private Func<RunningQuery, SqlTables> Opener(HttpContext context, SqlQuery query)
    {
        SqlEngine engine = host.For(context).Open.Sql;
        var request = new SqlRequest
        {
            Database = query.Database ?? SchemaNames.DefaultDatabase,
            RetentionPolicy = RequestParameters.Of(context).Find("rp") ?? query.Policy,
            RequiresDatabase = query.RequiresDatabase,
            Values = query.Values,
            IsStreamed = true, // the gate times the whole response
            AllowsPartial = host.AllowsPartial(context),
            BatchRows = options.InfluxQL.BatchRows,
        };
        return running => new SqlTables(engine, running.Adapt(request), running.Stop);
    }

    private InfluxScript Parse(HttpContext context, string text, RequestParameters parameters)
    {
        try
        {
            return host.For(context).Open.InfluxQL.Parse(
                text, BoundParameters.Parse(parameters.Find("params")), QueryRequest.Timeout(parameters), context.RequestAborted);
        }
        catch (QuerySyntaxException error)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"error parsing query as InfluxQL: {error.Message}");
        }
    }
}
