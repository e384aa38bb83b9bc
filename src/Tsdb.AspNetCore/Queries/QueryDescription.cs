using Microsoft.AspNetCore.Http.Features.Authentication;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;

namespace Tsdb.AspNetCore.Queries;

/// <summary>Describes a query in logs and in the list of active queries.</summary>
/// <param name="Text">The expression, or the request's path and parameters if it has none.</param>
internal sealed record QueryDescription(string Text)
{
    /// <summary>The requesting tenant; null for internal queries.</summary>
    public Tenant? Tenant { get; init; }

    /// <summary>The request that gets the result as its response; null for none.</summary>
    public HttpContext? Request { get; init; }

    /// <summary>The database of an InfluxQL or SQL request.</summary>
    public string Database { get; init; } = "";

    /// <summary>True if the text is SQL.</summary>
    public bool IsSql { get; init; }

    /// <summary>The address of the client.</summary>
    public string Client { get; init; } = "";

    /// <summary>The name of the client's token or user; null if it is anonymous.</summary>
    public string? Caller { get; init; }

    /// <summary>The request's method.</summary>
    public string Method { get; init; } = "";

    /// <summary>The request's path.</summary>
    public string Path { get; init; } = "";

    /// <summary>Start, end and step in milliseconds; start equals end for an instant query. Null for a request without an expression.</summary>
    public (long StartMs, long EndMs, long StepMs)? Range { get; init; }

    /// <summary>For a request without an expression that may run inline: a hash of the parameters that determine its cost.</summary>
    public int? Shape { get; init; }

    /// <summary>True if its evaluation may be abandoned and started again.</summary>
    public bool IsRestartable => Range is not null || Shape is not null;

    /// <summary>True for a rule's query, which waits although the queue is full.</summary>
    public bool IsNeverRejected { get; init; }

    /// <summary>True for a batch of queries, whose evaluation times out each one separately.</summary>
    public bool HasOwnTimeouts { get; init; }

    /// <summary>Its priority once it is long.</summary>
    public QueryPriority Priority { get; init; } = QueryPriority.Normal;

    /// <summary>Describes a request that evaluates an expression.</summary>
    public static QueryDescription Of(HttpContext context, string expression, long startMs, long endMs, long stepMs) =>
        Of(context, expression) with { Range = (startMs, endMs, stepMs) };

    /// <summary>Describes a request that has no expression.</summary>
    public static QueryDescription Of(HttpContext context)
    {
        var shown = QueryString.Create(context.Request.Query.Where(parameter => !RequestParameters.IsSecret(parameter.Key)));
        return Of(context, context.Request.Path + Uri.UnescapeDataString(shown.Value ?? ""));
    }

    /// <summary>Describes a request by a query text.</summary>
    public static QueryDescription Of(HttpContext context, string text) => new(text)
    {
        Tenant = context.Features.Get<Tenant>(),
        Request = context,
        Client = context.Connection.RemoteIpAddress?.ToString() ?? "unix socket",
        Caller = context.Features.Get<IHttpAuthenticationFeature>()?.User?.Identity?.Name, // context.User would allocate an anonymous user
        Method = context.Request.Method,
        Path = context.Request.Path,
    };
}
