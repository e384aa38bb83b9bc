using System.Diagnostics.CodeAnalysis;
using Tsdb.AspNetCore;
using Tsdb.AspNetCore.Application;
using Tsdb.Embedded;

#pragma warning disable IDE0130 // by convention, Map methods use the namespace of the application builder
namespace Microsoft.AspNetCore.Builder;
#pragma warning restore IDE0130

/// <summary>Serves the database of an application over HTTP.</summary>
public static class TsdbEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Serves the web UI and the read API (PromQL, InfluxQL, live queries, exports) under a path. Call <c>RequireAuthorization</c> or
    /// <c>AllowAnonymous</c> on the result or on an enclosing group. Without either, the routes serve only this machine, and only in Development.
    /// </summary>
    /// <param name="endpoints">The application, or a route group.</param>
    /// <param name="path">The path of the web UI, and the base URL of a Prometheus data source.</param>
    /// <param name="configure">Allows more than reading.</param>
    /// <returns>A builder for conventions that apply to all these routes.</returns>
    /// <exception cref="InvalidOperationException"><c>AddTimeSeriesDatabase</c> was not called, or a setting in the section <c>Tsdb</c> is invalid.</exception>
    public static IEndpointConventionBuilder MapTsdb(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string path = "/tsdb", Action<TsdbEndpointOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(path);
        TimeSeriesDatabase database = endpoints.ServiceProvider.GetService<TimeSeriesDatabase>()
            ?? throw new InvalidOperationException("MapTsdb needs a database: call builder.Services.AddTimeSeriesDatabase first.");
        var options = new TsdbEndpointOptions();
        configure?.Invoke(options);
        RouteGroupBuilder group = endpoints.MapGroup(path);
        ApplicationEndpoints.Of(database, endpoints.ServiceProvider).Map(group, options);
        return group;
    }
}
