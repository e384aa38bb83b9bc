using Tsdb.Query.Results;
using Tsdb.Server.Access;
using Tsdb.Server.Access.Guarding;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Json;
using Tsdb.Server.Queries;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/active_queries</c>: queries that are queued, running or sending their response.</summary>
internal sealed class ActiveQueriesEndpoint(ActiveQueries queries, AccessPolicy access, TimeProvider time) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/active_queries", HandleAsync)
        .WithMetadata(RoutePolicy.TenantStatus, ErrorForm.Prometheus)
        .Documented(
            "Status",
            "Lists the queries of the moment",
            "Each with its text, client and path, when it came and how many seconds ago, whether it is waiting, running or answering, and what it has read " +
            "and holds. Those that came first are first.");

    private async Task HandleAsync(HttpContext context)
    {
        JsonOutput output = Envelope.Begin(context);
        output.Raw("["u8);
        bool isFirst = true;
        foreach (RunningQuery query in queries.List().Where(query => access.CanMonitor(context, query.Description.Tenant)))
        {
            output.Raw(isFirst ? ""u8 : ","u8);
            Write(output, query);
            await output.FlushIfLargeAsync(context.RequestAborted);
            isFirst = false;
        }

        output.Raw("]"u8);
        await Envelope.EndAsync(context, output, [], []);
    }

    private void Write(JsonOutput output, RunningQuery query)
    {
        Span<byte> seconds = stackalloc byte[PrometheusNumber.MaxLength];
        PrometheusNumber.TryFormat((time.GetUtcNow() - query.Admitted).TotalSeconds, seconds, out int length);
        output.Raw("{\"id\":"u8);
        output.Integer(query.Id);
        output.Raw(",\"query\":"u8);
        output.Text(query.Description.Text);
        output.Raw(",\"state\":"u8);
        output.Raw(query.State switch
        {
            QueryState.Waiting => "\"waiting\""u8,
            QueryState.Running => "\"running\""u8,
            _ => "\"answering\""u8,
        });
        output.Raw(",\"tenant\":"u8);
        output.Text(query.Description.Tenant?.Name ?? "");
        output.Raw(",\"client\":"u8);
        output.Text(query.Description.Client);
        output.Raw(",\"path\":"u8);
        output.Text(query.Description.Path);
        output.Raw(",\"start\":"u8);
        output.Timestamp(query.Admitted.ToUnixTimeMilliseconds());
        output.Raw(",\"elapsedSeconds\":"u8);
        output.Raw(seconds[..length]);
        output.Raw(",\"seriesRead\":"u8);
        output.Integer(query.Progress.SeriesRead);
        output.Raw(",\"samplesRead\":"u8);
        output.Integer(query.Progress.SamplesRead);
        output.Raw(",\"bytesHeld\":"u8);
        output.Integer(query.HeldBytes);
        output.Raw("}"u8);
    }
}
