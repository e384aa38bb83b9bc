using Tsdb.Ingest.Importing;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Server.Access;
using Tsdb.Server.Configuration;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Hosting;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Import;

/// <summary><c>/metrics/job/NAME…</c>: takes what programs push that end before anybody could scrape them, as Pushgateway does.</summary>
/// <remarks>
/// Pushgateway gives the last push to each scrape until somebody deletes it. Here a push is a sample at its time, and no more: a query sees it for as long as
/// it looks back, and <c>last_over_time</c> for longer.
/// </remarks>
internal sealed class PushEndpoints(ImportReceiver receiver, DatabaseHost host, ServerOptions options, TimeProvider time) : IEndpoint
{
    private static readonly DocumentedParameter[] Parameters = [DocumentedParameters.Durability];

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        Map(routes, "/metrics/job/{job}/{**labels}", isBase64: false);
        Map(routes, "/metrics/job@base64/{job}/{**labels}", isBase64: true);
    }

    private void Map(IEndpointRouteBuilder routes, string path, bool isBase64)
    {
        Describe(
            routes.MapPost(path, context => PushAsync(context, isBase64, replacesAll: false)),
            "Takes pushed metrics",
            "Prometheus' text format, or OpenMetrics or protobuf by Content-Type. The labels in the path, as /LABEL/VALUE or /LABEL@base64/VALUE, " +
            "stand in for those of the metrics.").Takes(DocumentedBody.PrometheusText);
        Describe(
            routes.MapPut(path, context => PushAsync(context, isBase64, replacesAll: true)),
            "Takes pushed metrics in place of those before",
            "As POST, and series that were pushed with the same labels in the path and are not in the body end.").Takes(DocumentedBody.PrometheusText);
        Describe(
            routes.MapDelete(path, context => DeleteAsync(context, isBase64)),
            "Ends pushed metrics",
            "Queries of later times do not see the series that were pushed with the same labels in the path. Their samples stay.");
    }

    private static IEndpointConventionBuilder Describe(IEndpointConventionBuilder endpoint, string summary, string description) => endpoint
        .WithMetadata(RoutePolicy.TenantWrite, ErrorForm.Plain, ChangingEndpoint.Instance)
        .Documented("Write", summary, description, Parameters);

    private static IReadOnlyList<Label> LabelsOf(HttpContext context, bool isBase64) =>
        GroupingKey.Read((string)context.Request.RouteValues["job"]!, isBase64, (string?)context.Request.RouteValues["labels"]);

    private async Task PushAsync(HttpContext context, bool isBase64, bool replacesAll)
    {
        IReadOnlyList<Label> labels = LabelsOf(context, isBase64);
        long nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var request = new ImportRequest { Format = ExpositionType.FormatOf(context.Request), ExtraLabels = labels, TimestampMs = nowMs };

        // Clients of Pushgateway take no other status for success than 200, or 202 for a deletion.
        bool isComplete = await receiver.ReceiveAsync(context, request, StatusCodes.Status200OK);
        if (!isComplete)
        {
            return;
        }

        await GroupOf(context, labels).RecordPushAsync(
            Timestamps.FromMilliseconds(nowMs), DurabilityParameter.Read(context.Request, options.Write), context.RequestAborted);
        if (replacesAll)
        {
            await EndOthersAsync(context, labels, nowMs);
        }
    }

    private async Task DeleteAsync(HttpContext context, bool isBase64)
    {
        await EndOthersAsync(context, LabelsOf(context, isBase64), time.GetUtcNow().ToUnixTimeMilliseconds());
        context.Response.StatusCode = StatusCodes.Status202Accepted;
    }

    private PushedGroup GroupOf(HttpContext context, IReadOnlyList<Label> labels) => new(labels, host.For(context));

    private Task EndOthersAsync(HttpContext context, IReadOnlyList<Label> labels, long atMs) => GroupOf(context, labels).EndOthersAsync(
        Timestamps.FromMilliseconds(atMs), options.Query.LookbackDelta, DurabilityParameter.Read(context.Request, options.Write), context.RequestAborted);
}
