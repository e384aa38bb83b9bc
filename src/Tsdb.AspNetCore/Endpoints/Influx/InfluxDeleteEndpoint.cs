using System.Text.Json;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary><c>POST /api/v2/delete</c>: deletes samples as InfluxDB 2 does.</summary>
internal sealed class InfluxDeleteEndpoint(IDatabaseHost host) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapPost("/api/v2/delete", HandleAsync)
        .WithMetadata(RoutePolicy.TenantDeletion, InfluxErrorForm.V2, MutatingEndpoint.Instance)
        .Documented(
            "Influx",
            "Deletes samples (InfluxDB 2)",
            "Deletes the samples of the bucket from start to stop, inclusive, that match the predicate, such as _measurement=\"cpu\" AND " +
            "_field=\"usage_idle\" AND host=\"a\". Without _field, all fields of the measurement are deleted.",
            new DocumentedParameter("bucket", "The bucket: a database, for its default retention policy, or database/policy.") { IsRequired = true },
            new DocumentedParameter("org", "Accepted and ignored."),
            new DocumentedParameter("orgID", "Accepted and ignored."))
        .WithBody(new DocumentedBody(
            ["application/json"],
            "The time range and the predicate.",
            "{\"start\":\"2026-01-01T00:00:00Z\",\"stop\":\"2026-02-01T00:00:00Z\",\"predicate\":\"_measurement=\\\"cpu\\\" AND _field=\\\"usage_idle\\\"\"}"))
        .WithStatuses(StatusCodes.Status204NoContent, StatusCodes.Status400BadRequest);

    private async Task HandleAsync(HttpContext context)
    {
        string? bucket = context.Request.Query["bucket"];
        if (string.IsNullOrEmpty(bucket))
        {
            throw RequestException.InvalidParameter("bucket", "it is missing or empty");
        }

        TimeSeriesDatabase database = host.For(context);
        InfluxDeletion deletion;
        try
        {
            using JsonDocument body = await RequestBody.ReadJsonAsync(context);
            deletion = await InfluxDeletion.ReadAsync(body.RootElement, bucket, database.Open, context.RequestAborted);
            AuditLog.AddDeletion(context, deletion.Range, RequestBody.TextOf(body.RootElement, "predicate") ?? "");
        }
        catch (JsonException error)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"The body is not valid JSON: {error.Message} Nothing was deleted.");
        }

        if (deletion.Selectors.Count > 0)
        {
            await database.DeleteAsync(deletion.Selectors, deletion.Range, context.RequestAborted);
        }

        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
