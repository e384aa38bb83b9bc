using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Query;
using Tsdb.Query.Results;
using Tsdb.Query.Syntax;

namespace Tsdb.AspNetCore.Endpoints.Read;

/// <summary>Runs the PromQL expression of a request.</summary>
internal static class PromQlQueries
{
    /// <summary>Evaluates a query, responds, and disposes the result. A step of 0 means an instant query.</summary>
    /// <exception cref="RequestException">The query has a syntax error.</exception>
    public static async Task RunPromQlAsync(
        this QueryGate gate, HttpContext context, TimeSeriesDatabase database, string query, (long StartMs, long EndMs, long StepMs) grid,
        QueryParameters parameters, Func<QueryResult, RunningQuery, Task> respond)
    {
        try
        {
            await gate.RunAsync(
                QueryDescription.Of(context, query, grid.StartMs, grid.EndMs, grid.StepMs),
                running => grid.StepMs == 0
                    ? database.Query(query, grid.StartMs, running.Adapt(parameters), running.Stop)
                    : database.QueryRange(query, grid.StartMs, grid.EndMs, grid.StepMs, running.Adapt(parameters), running.Stop),
                async (result, running) =>
                {
                    using (result)
                    {
                        await respond(result, running);
                    }
                },
                parameters.Timeout,
                context.RequestAborted);
        }
        catch (QuerySyntaxException error)
        {
            throw RequestException.InvalidParameter("query", error.Message);
        }
    }
}
