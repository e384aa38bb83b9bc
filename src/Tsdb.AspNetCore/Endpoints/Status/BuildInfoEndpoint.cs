using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text.Json.Serialization;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;

namespace Tsdb.AspNetCore.Endpoints.Status;

/// <summary><c>/api/v1/status/buildinfo</c>: version information, which clients use for feature detection.</summary>
internal sealed class BuildInfoEndpoint(EndpointOptions options) : IEndpoint
{
    // Clients enable features by Prometheus version, so "version" reports one. The server's own is "applicationVersion".
    public const string PrometheusApiVersion = "3.5.0";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/buildinfo", HandleAsync)
        .WithMetadata(RoutePolicy.AnyReader, ErrorForm.Prometheus)
        .Documented("Status", "Returns build information", "version is the Prometheus API version; applicationVersion is the version of this server.");

    private Task HandleAsync(HttpContext context) => Envelope.WriteAsync(
        context,
        new BuildInfo(PrometheusApiVersion, ProductVersion.Revision, "", "", "", RuntimeInformation.FrameworkDescription, "TsdbServer", ProductVersion.Text,
            options.HasRulesApi ? new BuildFeatures("true") : null),
        DatabaseStatusJson.Default.BuildInfo);
}

[Description("Version information.")]
internal sealed record BuildInfo(
    [property: Description("The Prometheus version whose API the server implements.")] string Version,
    string Revision, string Branch, string BuildUser, string BuildDate,
    [property: Description("The .NET runtime.")] string GoVersion,
    string Application, string ApplicationVersion,
    [property: Description("With the ruler API, ruler_config_api is true, and Grafana offers to edit rules.")] BuildFeatures? Features);

internal sealed record BuildFeatures([property: JsonPropertyName("ruler_config_api")] string RulerConfigApi);
