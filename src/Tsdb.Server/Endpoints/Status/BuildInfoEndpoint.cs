using System.Runtime.InteropServices;
using Tsdb.Server.Access;
using Tsdb.Server.Configuration;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Json;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/buildinfo</c>: version information, which clients use for feature detection.</summary>
internal sealed class BuildInfoEndpoint : IEndpoint
{
    // Clients enable features by Prometheus version, so "version" reports one. The server's own is "applicationVersion".
    private const string PrometheusApiVersion = "3.5.0";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/buildinfo", HandleAsync)
        .WithMetadata(RoutePolicy.AnyReader, ErrorForm.Prometheus)
        .Documented(
            "Status",
            "Tells the version",
            "version is the Prometheus version whose API is spoken, for clients that choose by it; applicationVersion is this server's.");

    private static Task HandleAsync(HttpContext context)
    {
        JsonOutput output = Envelope.Begin(context);
        output.Raw("{\"version\":"u8);
        output.Text(PrometheusApiVersion);
        output.Raw(",\"revision\":"u8);
        output.Text(ProductVersion.Revision);
        output.Raw(",\"branch\":\"\",\"buildUser\":\"\",\"buildDate\":\"\",\"goVersion\":"u8);
        output.Text(RuntimeInformation.FrameworkDescription);
        output.Raw(",\"application\":\"TsdbServer\",\"applicationVersion\":"u8);
        output.Text(ProductVersion.Text);
        output.Raw("}"u8);
        return Envelope.EndAsync(context, output, [], []);
    }
}
