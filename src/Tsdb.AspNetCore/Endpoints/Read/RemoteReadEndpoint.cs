using System.IO.Pipelines;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.Configuration;
using Tsdb.Ingest.RemoteRead;
using Tsdb.Model.Reading;

namespace Tsdb.AspNetCore.Endpoints.Read;

/// <summary><c>POST /api/v1/read</c>: Prometheus remote read, as one message of samples or as a stream of chunks.</summary>
internal sealed class RemoteReadEndpoint(IDatabaseHost host, QueryGate gate, EndpointOptions options, MessageDecoder decoder) : IEndpoint
{
    private const long FlushBytes = 1 << 20;

    // A samples response is a single message, and protobuf readers reject messages above 2 GiB.
    private const long MaxMessageBytes = 1L << 30;

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapPost("/api/v1/read", HandleAsync)
        .WithMetadata(RoutePolicy.SeriesRead, ErrorForm.Plain, DatabaseScope.Accepted)
        .Documented(
            "Query",
            "Reads samples with Prometheus remote read",
            "Returns a Snappy-compressed prometheus.ReadResponse or, if STREAMED_XOR_CHUNKS is the first accepted response type, " +
            "prometheus.ChunkedReadResponse frames with series sorted by labels. Native histograms are included. Warning headers report the samples " +
            "that a partial result omits. Query:MaxSamples and Query:MaxBytes limit the response.",
            new DocumentedParameter("db", "The only database to read. Its label is removed, and exported_db becomes db again. Default: all databases."),
            DocumentedParameters.Partial)
        .WithBody(DocumentedBody.RemoteRead);

    private async Task HandleAsync(HttpContext context)
    {
        RemoteReadRequest request;
        using (PooledBytes message = await decoder.ReadAsync(context, options.Http.MaxRequestBytes, HttpSettings.MaxRequestBytes))
        {
            request = RemoteReadRequest.Parse(message.Memory.Span);
        }

        ISeriesSource source = host.ReadableFor(context).RecordedSource;
        var external = ExternalLabels.Of(context);
        DatabaseScope? scope = await DatabaseScope.ReadAsync(context, host);
        var notes = ReadingNotes.OfQuery(host.AllowsPartial(context));
        await gate.RunAsync(
            QueryDescription.Of(context),
            running => Read(source, request, external, scope, notes, running),
            (results, running) =>
            {
                WarningHeader.Add(context.Response, notes);
                return RespondAsync(context, request.Form, results, running);
            },
            timeout: null,
            context.RequestAborted);
    }

    private List<IReadOnlyList<RemoteReadSeries>> Read(
        ISeriesSource source, RemoteReadRequest request, ExternalLabels external, DatabaseScope? scope, ReadingNotes notes, RunningQuery running)
    {
        using IReadPoint? point = SharedReadPoint.Take(source, request.Queries.Count);
        var reader = new RemoteReader(source, request.Form, Budget(request.Form) with { Memory = running.Memory })
        {
            Relabel = series => external.AddTo(scope?.ToSent(series) ?? series),
            GiveWay = running.CreateGiveWay(),
            Notes = notes,
            ReadPoint = point,
        };
        IEnumerable<RemoteReadQuery> queries =
            from query in request.Queries
            let matchers = query.Matchers.Select(external.ToStored)
            select query with { Matchers = [.. scope?.ToStored(matchers) ?? matchers] };
        return [.. queries.Select(query => reader.Read(query, running.Stop))];
    }

    private static async Task RespondAsync(HttpContext context, RemoteReadForm form, List<IReadOnlyList<RemoteReadSeries>> results, RunningQuery query)
    {
        CancellationToken stop = query.Stop;
        if (form == RemoteReadForm.Chunks)
        {
            ResponseAdmission.Admit(context, Math.Min(query.HeldBytes, FlushBytes));
            await StreamAsync(context, results, stop);
            return;
        }

        ReadOnlyMemory<byte> message = new RemoteReadAnswer().WriteSamples(results);
        stop.ThrowIfCancellationRequested(); // errors cannot be reported once the response has started
        ResponseAdmission.Admit(context, message.Length);
        context.Response.ContentType = "application/x-protobuf";
        context.Response.Headers.ContentEncoding = "snappy";
        await context.Response.BodyWriter.WriteAsync(message, stop);
    }

    private static async Task StreamAsync(HttpContext context, List<IReadOnlyList<RemoteReadSeries>> results, CancellationToken stop)
    {
        context.Response.ContentType = "application/x-streamed-protobuf; proto=prometheus.ChunkedReadResponse";
        PipeWriter output = context.Response.BodyWriter;
        var response = new RemoteReadAnswer();
        for (int query = 0; query < results.Count; query++)
        {
            foreach (RemoteReadSeries series in results[query])
            {
                response.WriteFrames(series, query, output);
                if (output.UnflushedBytes >= FlushBytes)
                {
                    await output.FlushAsync(stop);
                }
            }
        }

        await output.FlushAsync(stop);
    }

    private RemoteReadBudget Budget(RemoteReadForm form)
    {
        long maxBytes = options.Query.Engine.MaxBytesPerQuery;
        return new RemoteReadBudget(
            options.Query.Engine.MaxSamplesPerQuery,
            QuerySettings.MaxSamples.Key,
            form == RemoteReadForm.Samples ? Math.Min(maxBytes, MaxMessageBytes) : maxBytes,
            QuerySettings.MaxBytes.Key);
    }
}
