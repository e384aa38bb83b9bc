using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Queries;

namespace Tsdb.AspNetCore.Endpoints.Status;

/// <summary><c>/api/v1/status/active_queries</c>: queries that are queued, running or sending their response.</summary>
internal sealed class ActiveQueriesEndpoint(ActiveQueries queries, IAccessPolicy access, TimeProvider time) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/active_queries", HandleAsync)
        .WithMetadata(RoutePolicy.TenantStatus, ErrorForm.Prometheus)
        .Documented("Status", "Lists active queries", "Queries that are queued, running or sending their response, oldest first.");

    private Task HandleAsync(HttpContext context) => Envelope.WriteAsync(
        context,
        [.. queries.List().Where(query => access.CanMonitor(context, query.Description.Tenant)).Select(Describe)],
        DatabaseStatusJson.Default.ActiveQueries);

    private ActiveQuery Describe(RunningQuery query) => new(
        query.Id,
        query.Description.Text,
        query.State switch { QueryState.Waiting => "waiting", QueryState.Running => "running", _ => "answering" },
        query.Description.Tenant?.Name ?? "",
        query.Description.Database,
        query.Description.Client,
        query.Description.Caller,
        query.Description.Path,
        new UnixTime(query.Admitted),
        (decimal)(time.GetUtcNow() - query.Admitted).Ticks / TimeSpan.TicksPerSecond, // a small double would be written with an exponent
        query.Progress.SeriesRead,
        query.Progress.SamplesRead,
        query.HeldBytes,
        query.Description.IsSql ? true : null);
}

internal sealed record ActiveQuery(
    long Id, string Query, [property: AllowedValues("running", "waiting", "answering")] string State, string Tenant, string Database, string Client,
    [property: Description("The name of the client's token or user. Absent if it is anonymous.")] string? Caller,
    string Path, UnixTime Start, decimal ElapsedSeconds, long SeriesRead, long SamplesRead, long BytesHeld,
    [property: Description("True for a query in SQL. Absent otherwise.")] bool? IsSql);
