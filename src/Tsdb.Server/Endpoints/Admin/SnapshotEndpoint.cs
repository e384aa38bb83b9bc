using Tsdb.Server.Access;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Hosting;
using Tsdb.Server.Json;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>/api/v1/admin/tsdb/snapshot</c>: creates a snapshot of the data directory, as in Prometheus.</summary>
internal sealed class SnapshotEndpoint(DatabaseHost host) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapMethods("/api/v1/admin/tsdb/snapshot", [HttpMethods.Post, HttpMethods.Put], HandleAsync)
        .WithMetadata(RoutePolicy.ServerAdmin, ErrorForm.Prometheus, ChangingEndpoint.Instance)
        .Documented(
            "Administration",
            "Makes a snapshot",
            "Answers with the name of a new folder under snapshots in the data folder. It holds everything " +
            "acknowledged before, opens like any data folder, and shares the files of this one.",
            new DocumentedParameter("skip_head", "true to leave out the latest samples, which are in no block yet."));

    private async Task HandleAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        string directory = await host.Database.SnapshotAsync(!parameters.Flag("skip_head"), context.RequestAborted);
        JsonOutput output = Envelope.Begin(context);
        output.Raw("{\"name\":"u8);
        output.Text(Path.GetFileName(directory));
        output.Raw("}"u8);
        await Envelope.EndAsync(context, output, [], []);
    }
}
