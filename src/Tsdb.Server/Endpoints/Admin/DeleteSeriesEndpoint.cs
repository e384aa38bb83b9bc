using Tsdb.Server.Access;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Hosting;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>/api/v1/admin/tsdb/delete_series</c>: deletes the samples of series, as in Prometheus.</summary>
internal sealed class DeleteSeriesEndpoint(DatabaseHost host) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapMethods("/api/v1/admin/tsdb/delete_series", [HttpMethods.Post, HttpMethods.Put], HandleAsync)
        .WithMetadata(RoutePolicy.TenantDeletion, ErrorForm.Prometheus, ChangingEndpoint.Instance)
        .Documented(
            "Administration",
            "Deletes samples",
            "Deletes the samples that the series that match any of the selectors have in the time range. Answers 204 when they are gone for good; samples " +
            "written later count, also at the same times. A request with an unknown, empty or repeated parameter deletes nothing.",
            DocumentedParameters.Match with { IsRequired = true },
            DocumentedParameters.Start,
            DocumentedParameters.End)
        .WithStatuses(StatusCodes.Status204NoContent);

    private async Task HandleAsync(HttpContext context)
    {
        var request = DeletionRequest.Read(await RequestParameters.ReadAsync(context));
        await host.For(context).DeleteAsync(request.Selectors, request.Range, context.RequestAborted);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
