using Tsdb.Model.Reading;
using Tsdb.Server.Access;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Hosting;
using Tsdb.Server.Json;
using Tsdb.Server.Queries;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Read;

/// <summary><c>/api/v1/labels</c>: lists label names.</summary>
internal sealed class LabelNamesEndpoint(DatabaseHost host, QueryGate gate) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapMethods("/api/v1/labels", ReadMethods.GetAndPost, HandleAsync)
        .WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus)
        .Documented(
            "Series and labels",
            "Lists label names",
            "Returns the label names of the matching series that have samples in the time range.",
            DocumentedParameters.Match,
            DocumentedParameters.Start,
            DocumentedParameters.End,
            DocumentedParameters.Limit);

    private async Task HandleAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        int limit = parameters.Limit();
        var notes = new ReadingNotes();
        IReadOnlyList<SeriesSelection> selections = MetadataRange.Selections(SelectorParameter.Read(parameters), MetadataRange.Read(parameters), notes);
        ISeriesSource source = host.ReadableFor(context).SeriesSource;
        await gate.RunAsync(
            QueryDescription.Of(context),
            running => MetadataRange.Union(selections, selection => source.LabelNames(selection with { Memory = running.Memory }, running.Stop)),
            (names, running) => Envelope.WriteStringsAsync(context, names, limit, notes, running.Stop),
            timeout: null,
            context.RequestAborted);
    }
}
