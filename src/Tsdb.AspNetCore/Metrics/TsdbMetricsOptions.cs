using OpenTelemetry.Metrics;

#pragma warning disable IDE0130 // the package's public types share one namespace
namespace Tsdb.AspNetCore;
#pragma warning restore IDE0130

/// <summary>Which instruments <c>AddTsdbMetrics</c> stores, and how often. Read once, when the host starts.</summary>
public sealed class TsdbMetricsOptions
{
    /// <summary>The time between samples, from 10 ms to 1 day. Default 10 s.</summary>
    public TimeSpan Interval { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>The names of the meters to store, in which <c>*</c> matches any text. Default: all.</summary>
    public IList<string> Meters { get; } = ["*"];

    /// <summary>
    /// The names of meters and instruments to omit, in which <c>*</c> matches any text. Default: the database's own meters, .NET's private ones, and the
    /// instruments of ASP.NET Core that cost CPU time in each request but add little to <c>http.server.request.duration</c>.
    /// </summary>
    public IList<string> Excluded { get; } =
        ["Tsdb", "Tsdb.*", "Private.*", "aspnetcore.memory_pool.*", "aspnetcore.routing.match_attempts", "kestrel.queued_requests"];

    /// <summary>Configures OpenTelemetry's SDK further, such as its views, resource and exemplar filter. Default: none.</summary>
    public Action<MeterProviderBuilder>? ConfigureProvider { get; set; }
}
