using System.Globalization;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Server.Access;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Hosting;
using Tsdb.Server.Json;
using Tsdb.Server.Queries;
using Tsdb.Server.Tenants;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Export;

/// <summary><c>/api/v1/export</c>: exports raw samples as text that this and other databases can import.</summary>
/// <remarks>
/// An export may take hours, so the query timeout does not apply. It is streamed at the client's pace, with limited concurrency; further exports wait. On a
/// corrupt block the connection is aborted, so that a partial export cannot look complete.
/// </remarks>
internal sealed class ExportEndpoints(DatabaseHost host, ActiveQueries active, TimeProvider time) : IEndpoint
{
    private const string LineLengthName = "max_rows_per_line";
    private const string LosslessName = "lossless";
    private const string StaleName = "stale";
    private const int SamplesPerLine = 10_000;
    private const int MaxSamplesPerLine = 500_000; // at up to 47 bytes each, they fit the longest line that an import accepts

    private readonly QueryLimiter _slots = new(Math.Max(2, Environment.ProcessorCount), int.MaxValue, "Too many exports are queued.", time);

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        Map(
            routes,
            "/api/v1/export",
            "Exports series as JSON lines",
            "Returns all samples of the matching series in VictoriaMetrics' JSON line format, which /api/v1/import accepts. Timestamps are in milliseconds.",
            (parameters, _) => JsonWriterFor(parameters),
            new DocumentedParameter(LosslessName, "true to include native histograms, nanoseconds and NaN payloads, which only this server can import."),
            new DocumentedParameter(LineLengthName, $"Maximum samples per line; longer series span several lines. Default: {SamplesPerLine}."),
            new DocumentedParameter(StaleName, "true to write staleness markers as \"stale\" instead of null."));
        Map(
            routes,
            "/api/v1/export/csv",
            "Exports series as CSV",
            "Returns all samples of the matching series, one per row, in a format that /api/v1/import/csv accepts.",
            CsvWriterFor,
            new DocumentedParameter(
                "format",
                "Comma-separated columns: label names, __value__, and __timestamp__ with an optional :unix_s, :unix_ms, :unix_ns or :rfc3339 suffix. " +
                "Default: all labels, the value and the timestamp, with a header row."),
            new DocumentedParameter("header", "true to write a header row when format is given."));
    }

    private delegate ISampleWriter WriterFactory(RequestParameters parameters, Func<IReadOnlyList<string>> labelNames);

    private void Map(
        IEndpointRouteBuilder routes,
        string path,
        string summary,
        string description,
        WriterFactory writerFor,
        params DocumentedParameter[] parameters) => routes
        .MapMethods(path, ReadMethods.GetAndPost, context => HandleAsync(context, writerFor))
        .WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus)
        .Documented(
            "Query",
            summary,
            $"{description} The Warning and {ExportLosses.HeaderName} headers report data that the format omits. The response is streamed, with no size limit.",
            [
                DocumentedParameters.Match with { IsRequired = true }, DocumentedParameters.Start, DocumentedParameters.End, .. parameters,
                new DocumentedParameter(
                    ExportLosses.CountAllName,
                    $"true for exact counts of omitted data, which reads the series twice. Default: {ExportLosses.DefaultMaxChecked} samples are checked."),
            ]);

    private async Task HandleAsync(HttpContext context, WriterFactory writerFor)
    {
        // A tenant with its own limit waits only for its own exports, because those of other tenants may take hours.
        using IDisposable slot = await (context.Tenant().ExportLimiter ?? _slots).AcquireAsync(context.RequestAborted);
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors = SelectorParameter.ReadRequired(parameters, mayMatchAll: true);
        TimeRange range = MetadataRange.Read(parameters);
        int lineLength = LineLength(parameters);
        CancellationToken stop = context.RequestAborted;
        ISeriesSource source = host.For(context).SeriesSource;
        long started = time.GetTimestamp();
        using RunningQuery query = active.Add(QueryDescription.Of(context));
        using CancellationTokenRegistration onAdminCancel = query.AdminCancellation.Token.Register(context.Abort);
        try
        {
            query.State = QueryState.Responding;
            SeriesSelection[] selections =
                [.. selectors.Select(matchers => new SeriesSelection(matchers, range) { Memory = query.Memory, AsWritten = true })];
            ISampleWriter writer = writerFor(parameters, () => MetadataRange.Union(selections, selection => source.LabelNames(selection, stop)));
            var losses = new ExportLosses();
            if (writer is not JsonLineWriter { IsLossless: true })
            {
                await PoolThread.Entered;
                long maxChecked = parameters.Flag(ExportLosses.CountAllName) ? long.MaxValue : ExportLosses.DefaultMaxChecked;
                losses.Count(SelectedSeries.Of(source, selections, stop), writer, maxChecked, stop);
            }

            losses.Report(context.Response);
            context.Response.ContentType = writer.ContentType;
            var output = new JsonOutput(context.Response);
            writer.Begin(output);
            await WriteAsync(output, SelectedSeries.Of(source, selections, stop), writer, lineLength, stop);
            await output.EndAsync(stop);
        }
        finally
        {
            active.Remove(query);
            context.Tenant().Count(new Usage(Samples: 0, Queries: 1, time.GetElapsedTime(started)));
        }
    }

    private static async Task WriteAsync(JsonOutput output, IEnumerable<ISeriesCursor> series, ISampleWriter writer, int lineLength, CancellationToken stop)
    {
        var samples = new ExportedSeries(lineLength, writer.WritesMarkers);
        foreach (ISeriesCursor cursor in series)
        {
            writer.BeginSeries(cursor.Labels);
            samples.Begin();
            while (samples.MoveNext(cursor.Columns))
            {
                writer.Write(output, samples.TimestampsNs, samples.Values);
                await output.FlushIfLargeAsync(stop);
            }

            if (writer is JsonLineWriter { IsLossless: true } lossless && cursor.MayHaveHistograms)
            {
                await lossless.WriteHistogramsAsync(output, cursor.Histograms, lineLength, stop);
            }
        }
    }

    private static JsonLineWriter JsonWriterFor(RequestParameters parameters)
    {
        bool isLossless = parameters.Flag(LosslessName);
        return new JsonLineWriter(new JsonValues(isLossless, WritesStaleAsText: isLossless || parameters.Flag(StaleName)));
    }

    private static CsvWriter CsvWriterFor(RequestParameters parameters, Func<IReadOnlyList<string>> labelNames) =>
        parameters.Find("format") is { } format
            ? CsvWriter.Of(format, parameters.Flag("header"))
            : CsvWriter.Of(labelNames());

    private static int LineLength(RequestParameters parameters)
    {
        if (parameters.Find(LineLengthName) is not { } text)
        {
            return SamplesPerLine;
        }

        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int length) && length > 0
            ? Math.Min(length, MaxSamplesPerLine)
            : throw RequestException.InvalidParameter(LineLengthName, $"expected a positive integer, got \"{text}\"");
    }
}
