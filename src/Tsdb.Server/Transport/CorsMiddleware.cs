using Tsdb.AspNetCore.Transport;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Transport;

/// <summary>
/// CORS: opens the query API to the allowed origin, as Prometheus does, and all routes to trusted origins. Handles preflight requests. Error responses get the
/// headers too.
/// </summary>
internal sealed class CorsMiddleware(RequestDelegate next, ServerOptions options, CsrfGuard csrf)
{
    private const string AnyOrigin = "*";
    private const string NoOrigin = "none";

    public Task InvokeAsync(HttpContext context)
    {
        PathString path = context.Request.Path;
        bool isApi = path.StartsWithSegments("/api/v1", StringComparison.Ordinal) || path.Equals("/query", StringComparison.Ordinal);
        string origin = context.Request.Headers.Origin.ToString();
        string? allowed = origin.Length == 0 ? null : csrf.IsTrusted(origin) ? origin : isApi ? Allowed(origin) : null;
        if (allowed is not null)
        {
            // Set when the response starts, because an error clears the headers.
            context.Response.OnStarting(() => SetHeaders(context.Response.Headers, allowed));
        }

        if (!HttpMethods.IsOptions(context.Request.Method) || (!isApi && allowed is null))
        {
            return next(context);
        }

        context.Response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }

    private static Task SetHeaders(IHeaderDictionary headers, string allowed)
    {
        headers.AccessControlAllowOrigin = allowed;
        headers.AccessControlAllowMethods = "GET, POST, OPTIONS";
        headers.AccessControlAllowHeaders = "Accept, Authorization, Content-Type, Origin, X-Scope-OrgID";
        headers.AccessControlExposeHeaders = "Date";
        headers.Append("Vary", "Origin");
        return Task.CompletedTask;
    }

    private string? Allowed(string origin) =>
        options.Http.AllowedOrigin is var allowed && allowed != NoOrigin && (allowed == AnyOrigin || allowed == origin) ? allowed : null;
}
