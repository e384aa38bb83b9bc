using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Admin;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Endpoints.Status;
using Tsdb.Server.Mqtt;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary>The status and the command of this node's MQTT subscriber.</summary>
/// <param name="report">Null if MQTT is off.</param>
/// <param name="subscriber">Null if MQTT is off.</param>
internal sealed class MqttEndpoints(MqttReport? report = null, MqttSubscriber? subscriber = null) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/api/v1/status/mqtt", StatusAsync).WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus).Documented(
            "Status", "Returns the state of the MQTT subscriber", "The connection and, for each pattern, its counts, last message and last error.");
        routes.MapCommand("/api/v1/admin/mqtt/renew_filters", RenewAsync).Documented(
            "Administration", "Subscribes again to the filters of the MQTT patterns",
            "In MQTT 3.1.1, the broker then replays its retained messages, which can fill its queue. "
            + "Returns 409, with the reason, if this node is not connected or the broker refuses a filter.");
    }

    private Task StatusAsync(HttpContext context) =>
        Envelope.WriteAsync(context, report?.Read() ?? new MqttStatus(Enabled: false), StatusJson.Default.MqttStatus);

    private async Task RenewAsync(HttpContext context)
    {
        string? refusal = subscriber is null ? Subscription.NoConnection : await subscriber.RenewAsync().WaitAsync(context.RequestAborted);
        if (refusal is not null)
        {
            throw new RequestException(StatusCodes.Status409Conflict, $"The filters are not renewed: {refusal}. See /api/v1/status/mqtt.");
        }
    }
}
