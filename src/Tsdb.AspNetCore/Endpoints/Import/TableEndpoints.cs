using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Endpoints.Influx;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Embedded.Configuration;
using Tsdb.Import;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Inputs;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Writing;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Endpoints.Import;

/// <summary><c>POST /api/v1/import/table</c> and its preview: CSV, JSON, workbooks and Parquet as rows of a measurement.</summary>
internal sealed class TableEndpoints(
    IDatabaseHost host, EndpointOptions options, IAccessPolicy access, StatementGuard guard, AuditLog audit, ConflictingPosts conflicts, TimeProvider time)
    : IEndpoint
{
    private const string PreviewMeasurement = "preview";
    private const string DryRun = "dry_run";
    private const string Replace = "replace";
    private const string ReplaceAtMost = "replace_at_most";
    private const string IfEmpty = "if_empty";
    private const string Attended = "attended";
    private const int MaxCheckedBytes = 64 << 20;
    private const int MaxDevicePostBytes = 1 << 20;

    private static readonly DocumentedBody Body = new(
        ["text/csv", "application/json", "text/plain"],
        "CSV, JSON with one or more rows, an .xlsx workbook, or Parquet. The content type is ignored.",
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
        new(ImportParameters.Duplicates, "overwrite, reject or keep, for a row with the tags and time of another. Default: the table's rule, or else reject."),
        new(Attended, "true if a person reads the response. The default rule is then always reject, and the table does not count a refusal."),
        new(TableRequest.RepeatedHourParameter, "first or second: the meaning of local times in the repeated autumn hour, where the rows do not show it."),
        new(SourceOptions.SheetParameter, "The sheet of a workbook that has several."),
        new(SourceOptions.RowsParameter, "The path of the JSON member with the rows, where several could have them."),
        new(DryRun, "true checks the whole body and returns the report, but changes nothing."),
        new(Replace, "true first deletes the stored rows with these tags in this time range, and those of earlier imports of this file. Needs admin."),
        new(ReplaceAtMost, "With replace, returns 409 and changes nothing if there are more such rows, as when some have arrived since a dry run."),
        new(IfEmpty, "true returns 409 and writes nothing if there are such rows."),
        .. ImportEndpoints.NotationParameters,
        .. WriteParameters.Documented,
    ];

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        Map(
            routes.MapPost("/api/v1/import/table", context => ReceiveAsync(context, isPreview: false)).WithMetadata(MutatingEndpoint.Instance),
            "Imports a table as rows",
            "Follows the table's mapping, infers new columns, and returns 200 once all rows are durable. Returns 400 if the table is ambiguous, " +
            "in which case nothing is written, or if rows were rejected, in which case the others are.");
        Map(
            routes.MapPost("/api/v1/import/table/preview", context => ReceiveAsync(context, isPreview: true)),
            "Previews the import of a table",
            "Returns the mapping, the ambiguities and the rejected rows of the first MiB, and writes nothing. The first 4 MiB of CSV suffice.");
        routes.MapPost("/api/v1/import/table/check", CheckAsync)
            .WithMetadata(RoutePolicy.SeriesWrite, ErrorForm.Prometheus, WriteParameters.Accepted)
            .Documented(
                "Write",
                "Checks rows for equal keys",
                "Returns what the rule for equal keys would do with lines of one table, whose times are nanoseconds. Writes nothing. tsdb import uses it.",
                [.. Parameters.Where(one => one.Name is TableRequest.MeasurementParameter or ImportParameters.Duplicates), .. WriteParameters.Documented])
            .WithBody(DocumentedBody.LineProtocol)
            .WithStatuses(StatusCodes.Status200OK, StatusCodes.Status400BadRequest, StatusCodes.Status413PayloadTooLarge);
    }

    private static void Map(IEndpointConventionBuilder route, string summary, string description) =>
        route.WithMetadata(RoutePolicy.SeriesWrite, ErrorForm.Prometheus, WriteParameters.Accepted)
            .Documented("Write", summary, description, Parameters)
            .WithBody(Body)
            .WithStatuses(
                StatusCodes.Status200OK, StatusCodes.Status400BadRequest, StatusCodes.Status409Conflict, StatusCodes.Status413PayloadTooLarge,
                StatusCodes.Status503ServiceUnavailable);

    private static async Task<Spool> ReadBodyAsync(HttpContext context, TableRequest request, Func<Stream> createScratch)
    {
        long limitBytes = request.Import.MaxBodyBytes;
        await using RequestBody body = await RequestBody.OpenAsync(context, limitBytes, WriteSettings.MaxLineProtocolBytes);
        var spool = new Spool(createScratch);
        try
        {
            for (ReadResult read = default; !read.IsCompleted; body.Reader.AdvanceTo(read.Buffer.End))
            {
                read = await body.Reader.ReadAsync(context.RequestAborted);
                if (spool.Bytes.Length + read.Buffer.Length > limitBytes)
                {
                    throw new RequestTooLargeException(limitBytes, WriteSettings.MaxLineProtocolBytes.Key);
                }

                Keep(read.Buffer, spool);
            }

            return spool;
        }
        catch
        {
            spool.Dispose();
            throw;
        }
    }

    private static void Keep(ReadOnlySequence<byte> bytes, Spool spool)
    {
        try
        {
            foreach (ReadOnlyMemory<byte> segment in bytes)
            {
                spool.Write(segment.Span);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw SpillDirectory.Unavailable("that file could not be written");
        }
    }

    private static async Task<TablePlan> PrepareAsync(TableImport import, TableRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await import.PrepareAsync(request, cancellationToken);
        }
        catch (InvalidDataException invalid)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"The file cannot be read: {invalid.Message}.");
        }
    }

    private static async Task<WriteReport> WriteAsync(CheckedTable rows, OpenDatabase open, TableRequest table, CancellationToken cancellationToken)
    {
        RequestLabels extra = table.ExtraTags;
        DivertedLines points = PointBuffer.For(
            (lines, request, stop) => open.Import.Points!(lines, request with { ExtraTags = extra }, stop),
            table.Import,
            table.Rules,
            open.Options.LineProtocol.MaxReportedErrors);
        try
        {
            await foreach (LineBatch batch in rows.ReadLinesAsync(cancellationToken).Where(batch => !batch.Text.IsEmpty))
            {
                await points.WriteAsync(batch.Text, batch.SourceLines, database: null, cancellationToken);
            }

            return points.Plus(new WriteReport());
        }
        catch (Exception error) when (points.ValuesWritten > 0)
        {
            throw InterruptedWrite.Describe(error, points.ValuesWritten, batch: null);
        }
    }

    private static long? ReadMaxReplacedRows(RequestParameters parameters) => parameters.Find(ReplaceAtMost) switch
    {
        null => null,
        string text when long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long rows) => rows,
        string text => throw RequestException.InvalidParameter(ReplaceAtMost, $"expected a number of rows, got \"{text}\""),
    };

    private static string DescribeConflict(TablePlan plan, TableMode mode) => (plan.Stored, mode.Replaces) switch
    {
        (null, _) => $"The stored rows cannot be counted ({(mode.Replaces ? ReplaceAtMost : IfEmpty)})",
        (_, true) => $"The table has {plan.Stored.Rows} rows in their place, more than {mode.MaxReplacedRows} ({ReplaceAtMost})",
        _ => $"The table has rows in their place ({IfEmpty})",
    };

    private async Task CheckAsync(HttpContext context)
    {
        OpenDatabase open = host.For(context).Open;
        TableRequest request = await ReadAsync(context, open, isPreview: false);
        long limitBytes = Math.Min(request.Import.MaxBodyBytes, MaxCheckedBytes);
        await using RequestBody body = await RequestBody.OpenAsync(context, limitBytes, WriteSettings.MaxLineProtocolBytes);
        using PooledBytes lines = await PooledBytes.ReadAsync(context, body.Reader, limitBytes)
            ?? throw new RequestTooLargeException(limitBytes, WriteSettings.MaxLineProtocolBytes.Key);
        var table = new ImportedTable(open, request.Import.Database, request.Import.RetentionPolicy, request.Measurement)
        {
            MayRead = access.RightsOf(context).HasFlag(AccessRights.Read),
        };
        await JsonOutput.RespondAsync(context, (await table.CheckAsync(lines.Memory, request, context.RequestAborted))!, TableJson.Default.RowCheck);
    }

    private Task ReceiveAsync(HttpContext context, bool isPreview)
    {
        var parameters = RequestParameters.Of(context);
        var mode = new TableMode(isPreview || parameters.Flag(DryRun), parameters.Flag(Replace), parameters.Flag(IfEmpty), ReadMaxReplacedRows(parameters));
        if (mode is not { Replaces: true, IsDryRun: false })
        {
            return ImportAsync(context, mode, isPreview);
        }

        return audit.ServeAsync(context, _ => ReplaceAsync(context, mode));
    }

    private async Task ReplaceAsync(HttpContext context, TableMode mode)
    {
        guard.Check(context, AccessRights.Admin, $"The parameter {Replace} deletes rows, and so requires");
        bool hasDeleted = false;
        try
        {
            await ImportAsync(context, mode, isPreview: false, onDelete: () => hasDeleted = true);
        }
        catch (Exception error) when (hasDeleted)
        {
            InterruptedWrite.NoteDeletion(error);
            throw;
        }
    }

    private async Task ImportAsync(HttpContext context, TableMode mode, bool isPreview, Action? onDelete = null)
    {
        OpenDatabase open = host.For(context).Open;
        TableRequest request = await ReadAsync(context, open, isPreview);
        var table = new ImportedTable(open, request.Import.Database, request.Import.RetentionPolicy, request.Measurement)
        {
            MayRead = access.RightsOf(context).HasFlag(AccessRights.Read),
            MayChangeMapping = access.RightsOf(context).HasFlag(AccessRights.Write),
            OnDelete = (range, condition) =>
            {
                AuditLog.AddDeletion(context, range, condition);
                onDelete?.Invoke();
            },
        };
        bool isAttended = isPreview || RequestParameters.Of(context).Flag(Attended);
        request = isAttended ? request : request with { RowSource = table.ReadSourceOfPosts() };
        using Spool body = await ReadBodyAsync(context, request, CreateScratch);

        // A canceled upload looks like a half-close, and most would end within its grace period. A device that half-closes must not lose its post.
        using CancellationTokenRegistration stops = mode.Replaces || body.Bytes.Length > MaxDevicePostBytes ? HalfCloseFeature.AbortAtOnce(context) : default;
        using var input = new TableBytes(body.Bytes, CreateScratch) { ReserveMemory = request.Import.ReserveMemory };
        using TablePlan plan = await PrepareAsync(new TableImport(input, table, mode, CreateScratch), request, context.RequestAborted);
        WriteReport? written = plan.IsReady ? await WriteAsync(plan.Rows!, open, request, context.RequestAborted) : null;
        if (!isAttended && !mode.IsDryRun)
        {
            conflicts.Note(open.Tenant.Id, table, request, plan, written);
        }

        var report = TableReport.Of(request.Measurement, plan, mode, written);
        if (plan is { Rows: not null, IsReady: false } && !mode.IsDryRun)
        {
            context.Response.StatusCode = StatusCodes.Status409Conflict;
            report = report with { Status = "error", ErrorType = "conflict", Error = $"{DescribeConflict(plan, mode)}. Nothing was written." };
        }
        else if (!isPreview && report.DescribeFailure(plan.Suggestions) is { } failure)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            report = report with { Status = "error", ErrorType = "bad_data", Error = failure };
        }

        await JsonOutput.RespondAsync(context, report, TableJson.Default.TableReport);

        Stream CreateScratch() =>
            SpillDirectory.CreateFile(RequestMemory.Of(context).DirectoryFor(context.Request.ContentLength ?? request.Import.MaxBodyBytes));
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
            IsPreview = isPreview,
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
