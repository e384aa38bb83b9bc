using Tsdb.Server.Tenants;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Queries;

/// <summary>What is known of a query before it runs: what logs and the list of active queries say of it.</summary>
/// <param name="Text">The expression, or the request's path and parameters where there is none.</param>
internal sealed record QueryDescription(string Text)
{
    /// <summary>Who asks; null for the server itself.</summary>
    public Tenant? Tenant { get; init; }

    /// <summary>The address of the client.</summary>
    public string Client { get; init; } = "";

    /// <summary>The request's method.</summary>
    public string Method { get; init; } = "";

    /// <summary>The request's path.</summary>
    public string Path { get; init; } = "";

    /// <summary>First and last step in milliseconds since the Unix epoch, and between them; one step has the same start and end. Null for none.</summary>
    public (long StartMs, long EndMs, long StepMs)? Range { get; init; }

    /// <summary>Describes a request for the value of an expression.</summary>
    public static QueryDescription Of(HttpContext context, string expression, long startMs, long endMs, long stepMs) =>
        Of(context, expression) with { Range = (startMs, endMs, stepMs) };

    /// <summary>Describes a request that has no expression.</summary>
    public static QueryDescription Of(HttpContext context)
    {
        var shown = QueryString.Create(context.Request.Query.Where(parameter => !RequestParameters.IsSecret(parameter.Key)));
        return Of(context, context.Request.Path + Uri.UnescapeDataString(shown.Value ?? ""));
    }

    private static QueryDescription Of(HttpContext context, string text) => new(text)
    {
        Tenant = context.Features.Get<Tenant>(),
        Client = context.Connection.RemoteIpAddress?.ToString() ?? "unix socket",
        Method = context.Request.Method,
        Path = context.Request.Path,
    };
}
