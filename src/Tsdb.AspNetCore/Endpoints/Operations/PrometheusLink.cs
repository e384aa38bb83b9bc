namespace Tsdb.AspNetCore.Endpoints.Operations;

/// <summary>Translates Prometheus UI links, as Grafana and alerts generate them, to the parameters of the web UI.</summary>
/// <remarks>As a route constraint, it distinguishes such a link from an InfluxQL request.</remarks>
internal sealed class PrometheusLink : IRouteConstraint
{
    private const int MaxQueries = 10; // the number of query fields in the UI

    /// <summary>The expressions of all panels.</summary>
    public static QueryString Queries(IQueryCollection link) =>
        Enumerable.Range(0, MaxQueries).Aggregate(QueryString.Empty, (all, panel) => all + Parameter("query", link[$"g{panel}.expr"]));

    /// <summary>The time range and view of the first panel, omitting UI defaults.</summary>
    public static QueryString Settings(IQueryCollection link)
    {
        string? end = link["g0.end_input"];
        return Parameter("range", link["g0.range_input"] == "1h" ? null : link["g0.range_input"].ToString())
            + Parameter("end", string.IsNullOrEmpty(end) ? null : $"{end.TrimEnd('Z').Replace(' ', 'T')}Z") // Prometheus writes UTC without a zone suffix
            + Parameter("view", link["g0.tab"].ToString() switch { "1" or "table" => "table", "explain" => "explain", _ => null })
            + Parameter("stack", link["g0.stacked"] == "1" || link["g0.display_mode"] == "stacked" ? "1" : null);
    }

    /// <inheritdoc/>
    public bool Match(HttpContext? httpContext, IRouter? route, string routeKey, RouteValueDictionary values, RouteDirection routeDirection) =>
        httpContext?.Request.Query is { } link && !link.ContainsKey("q") && link.Keys.Any(name => name.StartsWith("g0.", StringComparison.Ordinal));

    private static QueryString Parameter(string name, string? value) => string.IsNullOrEmpty(value) ? QueryString.Empty : QueryString.Create(name, value);
}
