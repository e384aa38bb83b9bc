using System.ComponentModel;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Endpoints.Read;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Queries;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;

namespace Tsdb.AspNetCore.Endpoints.Status;

/// <summary><c>/api/v1/status/labels</c>: how many of the matching series have each value of each label.</summary>
internal sealed class LabelCountsEndpoint(IDatabaseHost host, QueryGate gate) : IEndpoint
{
    private const int BytesPerEntry = 160; // a string or a label set, with its entries in a table and a sorted list

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/labels", HandleAsync)
        .WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus, DatabaseScope.Accepted)
        .Documented(
            "Status",
            "Counts series by label",
            "Counts the series that match any of the selectors and have samples in the time range, for each value of each label. The labels with the most " +
            "values come first, and so do the values with the most series.",
            DocumentedParameters.Match with { IsRequired = true },
            DatabaseScope.Documented,
            DocumentedParameters.Start,
            DocumentedParameters.End,
            new DocumentedParameter("limit", "The maximum number of values listed for each label. The counts always cover all series. Default: no limit."),
            DocumentedParameters.Partial);

    private async Task HandleAsync(HttpContext context)
    {
        LabelLookup lookup = await LabelLookup.ReadAsync(context, host);
        ISeriesSource source = host.ReadableFor(context).SeriesSource;
        await gate.RunAsync(
            lookup.Description,
            running => Count(source, lookup.Selections(running, requiresSelector: true), lookup.Limit, running),
            (counts, running) => Envelope.WriteAsync(context, counts, DatabaseStatusJson.Default.LabelCounts, [.. lookup.Notes.Warnings], running.Stop),
            timeout: null,
            context.RequestAborted);
    }

    private static LabelCounts Count(ISeriesSource source, IReadOnlyList<SeriesSelection> selections, int limit, RunningQuery running)
    {
        long series = 0;
        var counts = new Dictionary<(string Name, string Value), long>();
        HashSet<LabelSet>? seen = selections.Count > 1 ? [] : null; // one cursor returns each series once
        foreach (SeriesSelection selection in selections)
        {
            using ISeriesCursor cursor = source.Select(selection with { LabelsOnly = true, Limit = int.MaxValue }, running.Stop);
            while (cursor.MoveNext())
            {
                running.Stop.ThrowIfCancellationRequested();
                selection.GiveWay?.Invoke(running.Stop);
                var labels = LabelSet.FromTrusted(cursor.Labels);
                if (seen?.Add(labels) == false)
                {
                    continue;
                }

                series++;
                running.Memory.Take(seen is null ? 0 : cursor.Labels.Length + BytesPerEntry);
                foreach (Label label in labels)
                {
                    long before = counts.GetValueOrDefault((label.Name, label.Value));
                    running.Memory.Take(before > 0 ? 0 : (sizeof(char) * (label.Name.Length + label.Value.Length)) + BytesPerEntry);
                    counts[(label.Name, label.Value)] = before + 1;
                }
            }
        }

        IEnumerable<LabelCount> byName = counts
            .GroupBy(pair => pair.Key.Name, pair => new NameCount(pair.Key.Value, pair.Value))
            .Select(values => new LabelCount(values.Key, values.Count(), [.. Ranked(values).Take(limit)]));
        return new LabelCounts(series, [.. byName.OrderByDescending(label => label.NumValues).ThenBy(label => label.Name, StringComparer.Ordinal)]);
    }

    private static IEnumerable<NameCount> Ranked(IEnumerable<NameCount> counts) =>
        counts.OrderByDescending(count => count.Value).ThenBy(count => count.Name, StringComparer.Ordinal);
}

[Description("The number of matching series, in total and by label value.")]
internal sealed record LabelCounts(long NumSeries, LabelCount[] Labels);

internal sealed record LabelCount(string Name, long NumValues, NameCount[] SeriesCountByValue);
