using Tsdb.Server.Configuration;

namespace Tsdb.Server.Transport;

/// <summary>
/// Lets web pages of the allowed origin read the answers of the query API, as Prometheus does, and trusted ones all answers; answers OPTIONS. Errors can be
/// read like any answer.
/// </summary>
internal sealed class CorsMiddleware(RequestDelegate next, ServerOptions options, ForeignPages pages)
{
    private const string AnyOrigin = "*";
    private const string NoOrigin = "none";

    /// <summary>Serves a request.</summary>
    public Task InvokeAsync(HttpContext context)
    {
        PathString path = context.Request.Path;
        bool isApi = path.StartsWithSegments("/api/v1", StringComparison.Ordinal) || path.Equals("/query", StringComparison.Ordinal);
        string origin = context.Request.Headers.Origin.ToString();
        string? allowed = origin.Length == 0 ? null : pages.IsTrusted(origin) ? origin : isApi ? Allowed(origin) : null;
        if (allowed is not null)
        {
            // Whatever the answer turns out to be: an error begins it anew, without the headers it had.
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
