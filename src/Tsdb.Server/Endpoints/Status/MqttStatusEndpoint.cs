using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.Server.Mqtt;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/mqtt</c>.</summary>
/// <param name="report">Null if MQTT is off.</param>
internal sealed class MqttStatusEndpoint(MqttReport? report = null) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/mqtt", HandleAsync)
        .WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus)
        .Documented("Status", "Returns the state of the MQTT subscriber", "The connection and, for each pattern, its counts, last message and last error.");

    private Task HandleAsync(HttpContext context) =>
        Envelope.WriteAsync(context, report?.Read() ?? new MqttStatus(Enabled: false), StatusJson.Default.MqttStatus);
}
