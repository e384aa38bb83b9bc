using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Embedded.Configuration;
using Tsdb.Ingest;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.Importing.Tables;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Importing.Tables.Sources;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Writing;

namespace Tsdb.AspNetCore.Endpoints.Import;

/// <summary><c>POST /api/v1/import/table</c> and its preview: CSV and JSON objects as rows of a measurement.</summary>
internal sealed class TableEndpoints(IDatabaseHost host, EndpointOptions options, TimeProvider time) : IEndpoint
{
    private const string PreviewMeasurement = "preview";

    private static readonly DocumentedBody Body = new(
        ["text/csv", "application/json", "text/plain"],
        "CSV, or JSON objects: one, one per line, or an array. The content type is ignored.",
        "time,room,temperature\n2026-01-31T12:00:00Z,attic,21.5\n");

    private static readonly DocumentedParameter[] Parameters =
    [
        new(TableRequest.MeasurementParameter, "The measurement of the rows. Required, except for a preview."),
        new(
            TableRequest.ColumnsParameter,
            "Comma-separated COLUMN:ROLE or COLUMN:ROLE:NAME. ROLE is time, tag, field, float, integer, unsigned, boolean, string or ignore. "
                + "Others are inferred."),
        new(ImportParameters.TimeZone, "The time zone, such as UTC, America/Chicago or +01:00. Required for times of day without an offset."),
        new(ImportParameters.Precision, "The unit of numeric timestamps: s, ms, us or ns. Default: detected."),
        new(ImportParameters.Duplicates, "keep (default) moves rows with the tags and time of an earlier row to later nanoseconds; overwrite does not."),
        .. ImportEndpoints.NotationParameters,
        .. WriteParameters.Documented,
    ];

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        Map(
            routes.MapPost("/api/v1/import/table", context => ReceiveAsync(context, isPreview: false)).WithMetadata(MutatingEndpoint.Instance),
            "Imports a table as rows",
            "Infers the time, tags and fields from the first MiB, and returns 200 once all rows are durable. Returns 400 if the table is ambiguous, " +
            "in which case nothing is written, or if rows were rejected, in which case the others are.");
        Map(
            routes.MapPost("/api/v1/import/table/preview", context => ReceiveAsync(context, isPreview: true)),
            "Previews the import of a table",
            "Returns the mapping, the ambiguities and the rejected rows of the first MiB, and writes nothing. The first 4 MiB of a file suffice.");
    }

    private static void Map(IEndpointConventionBuilder route, string summary, string description) =>
        route.WithMetadata(RoutePolicy.TenantWrite, ErrorForm.Prometheus, WriteParameters.Accepted)
            .Documented("Write", summary, description, Parameters)
            .WithBody(Body)
            .WithStatuses(
                StatusCodes.Status200OK, StatusCodes.Status400BadRequest, StatusCodes.Status413PayloadTooLarge, StatusCodes.Status503ServiceUnavailable);

    private async Task ReceiveAsync(HttpContext context, bool isPreview)
    {
        CancellationToken aborted = context.RequestAborted;
        OpenDatabase open = host.For(context).Open;
        TableRequest request = await ReadAsync(context, open, isPreview);
        await using RequestBody body = await RequestBody.OpenAsync(context, request.Import.MaxBodyBytes, WriteSettings.MaxLineProtocolBytes);
        await using ImportText text = await ImportText.OpenAsync(body.Reader, request.Import.Encoding, ImportText.MaxSampleBytes, aborted);
        var source = TableSource.Open(text, request.Import);
        await using IAsyncEnumerator<TableRow> rows = source.Rows.GetAsyncEnumerator(aborted);
        TableMapping mapping = await TableMapping.InferAsync(source, rows, request);
        TableQuestion[] questions = [.. mapping.Notation.Questions()];
        var converter = new RowConverter(mapping);
        WriteReport? written = null;
        if (questions.Length == 0 && isPreview)
        {
            mapping.Sample.ForEach(row => converter.Convert(row));
        }
        else if (questions.Length == 0)
        {
            written = await TableWriter.WriteAsync(mapping.AllRowsAsync(rows), converter, PointsOf(open, request.Import), aborted);
        }

        var report = TableReport.Of(mapping, questions, converter, written);
        if (!isPreview && report.DescribeFailure() is { } failure)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            report = report with { Status = "error", ErrorType = "bad_data", Error = failure };
        }

        await JsonOutput.RespondAsync(context, report, TableJson.Default.TableReport);
    }

    private static DivertedLines PointsOf(OpenDatabase open, ImportRequest import)
    {
        RequestLabels extra = import.ExtraLabels.Count > 0 ? new RequestLabels(import.ExtraLabels) : RequestLabels.None;
        return PointBuffer.For(
            (lines, request, stop) => open.Import.Points!(lines, request with { ExtraTags = extra }, stop),
            import,
            open.Options.LineProtocol.MaxReportedErrors);
    }

    private async Task<TableRequest> ReadAsync(HttpContext context, OpenDatabase open, bool isPreview)
    {
        Func<string, string?> valueOf = RequestParameters.Of(context).Find;
        string measurement = valueOf(TableRequest.MeasurementParameter) ?? "";
        measurement = isPreview && measurement.Length == 0 ? PreviewMeasurement : measurement;
        var request = TableRequest.Read(valueOf, measurement, ReceiveTime.NsOf(context, time));
        (string database, string? policy) = await InfluxBucket.ReadAsync(context, open);
        return request with
        {
            StoredRole = new StoredColumns(open, open.Databases.Resolve(database), measurement, context.RequestAborted).RoleOf,
            Import = request.Import with
            {
                Database = database.Length > 0 ? database : null,
                Databases = open.Databases,
                RetentionPolicy = policy,
                ExtraLabels = ExtraLabelParameter.Read(context.Request),
                Durability = DurabilityParameter.Read(context.Request, options.Write),
                MaxBodyBytes = options.Write.MaxLineProtocolBytes,
                MaxBodySetting = WriteSettings.MaxLineProtocolBytes.Key,
                ReserveMemory = RequestMemory.Of(context).Reserve,
            },
        };
    }
}
