using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Query;

namespace Tsdb.AspNetCore.Endpoints.Read;

/// <summary>How an instant or range query is evaluated: its limits, the use of the cache, partial results and the database.</summary>
internal static class EvaluationParameters
{
    public static async ValueTask<QueryParameters> ReadAsync(RequestParameters parameters, HttpContext context, IDatabaseHost host) =>
        QueryRequest.Parameters(parameters) with
        {
            BypassCache = QueryRequest.BypassesCache(parameters, context.Request),
            AllowsPartial = host.AllowsPartial(context),
            Scope = await DatabaseScope.ReadAsync(context, host),
        };
}
