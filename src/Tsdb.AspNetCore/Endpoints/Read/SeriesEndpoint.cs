using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;

namespace Tsdb.AspNetCore.Endpoints.Read;

/// <summary><c>/api/v1/series</c>: the label sets of the series that match and have samples in a time range.</summary>
internal sealed class SeriesEndpoint(IDatabaseHost host, QueryGate gate) : IEndpoint
{
    private const int BytesPerSeries = 160; // a label set's objects, its entries in the set and the list

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapMethods("/api/v1/series", ReadMethods.GetAndPost, HandleAsync)
        .WithMetadata(RoutePolicy.SeriesRead, ErrorForm.Prometheus, DatabaseScope.Accepted)
        .Documented(
            "Series and labels",
            "Lists series",
            "Returns the label sets of the series that match any of the selectors and have samples in the time range.",
            DocumentedParameters.Match with { IsRequired = true },
            DatabaseScope.Documented,
            DocumentedParameters.Start,
            DocumentedParameters.End,
            DocumentedParameters.Limit,
            DocumentedParameters.Partial);

    private async Task HandleAsync(HttpContext context)
    {
        LabelLookup lookup = await LabelLookup.ReadAsync(context, host);
        ISeriesSource source = host.ReadableFor(context).SeriesSource;
        await gate.RunAsync(
            lookup.Description,
            running => Collect(source, lookup.Selections(running, requiresSelector: true), running),
            (series, running) => Envelope.WriteItemsAsync(
                context, series, static (output, labels) => LabelsWriter.Write(output, labels.Canonical), lookup.Limit, lookup.Notes, running.Stop),
            timeout: null,
            context.RequestAborted);
    }

    private static List<LabelSet> Collect(ISeriesSource source, IReadOnlyList<SeriesSelection> selections, RunningQuery running)
    {
        var found = new HashSet<LabelSet>();
        using IReadPoint? point = SharedReadPoint.Take(source, selections.Count);
        foreach (SeriesSelection selection in selections)
        {
            using ISeriesCursor cursor = source.Select(selection with { LabelsOnly = true, ReadPoint = point }, running.Stop);
            while (cursor.MoveNext())
            {
                running.Stop.ThrowIfCancellationRequested();
                selection.GiveWay?.Invoke(running.Stop);
                running.Memory.Take(cursor.Labels.Length + BytesPerSeries);
                found.Add(LabelSet.FromTrusted(cursor.Labels));
            }
        }

        List<LabelSet> sorted = [.. found];
        sorted.Sort();
        return sorted;
    }
}
