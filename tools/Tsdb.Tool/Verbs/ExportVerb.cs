using System.CommandLine;
using System.Globalization;
using Spectre.Console;
using Tsdb.Tool.Display;
using Tsdb.Tool.Exporting;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb export</c>: exports series to a file.</summary>
internal static class ExportVerb
{
    private const double Megabyte = 1e6;
    private const string LineProtocol = "lp";
    private const string Parquet = "parquet";

    // The time until the response starts: the server queues exports beyond its limit.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromHours(1);

    private static readonly Dictionary<string, ExportFormat> Formats = new()
    {
        ["json"] = ExportFormat.Lossless,
        ["victoriametrics"] = ExportFormat.VictoriaMetrics,
        ["csv"] = ExportFormat.Csv,
    };

    public static Command Create()
    {
        const string timeFormats = "RFC 3339, Unix seconds, now, or an offset such as -1h";
        var file = new Argument<string>("file")
        {
            Description = "Output file: JSON lines, CSV for .csv, Parquet for .parquet, or line protocol for .lp; add .gz to compress text",
        };
        file.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var name }] && (name == "-" || Path.GetExtension(name) is ".zst" or ".zip" or ".bz2" or ".xz"))
            {
                result.AddError($"Cannot export to \"{name}\": specify a file, with .gz for compression. To stream an export, use curl with /api/v1/export.");
            }
        });
        Option<Uri?> server = ServerOption.Create("--server", "Server to export from", new Uri("http://127.0.0.1:9201"));
        var match = new Option<string[]>("--match")
        {
            Description = "Series selector, such as up{job=\"a\"}; repeat for a union [default: all series]",
        };
        var start = new Option<string?>("--start") { Description = $"Start time: {timeFormats} [default: earliest]" };
        var end = new Option<string?>("--end") { Description = "End time, in the same formats as --start [default: latest]" };
        var format = new Option<string?>("--format")
        {
            Description = "json, victoriametrics, csv, parquet or lp (line protocol) [default: by the file name, otherwise json]",
            HelpName = "format",
        };
        format.AcceptOnlyFromAmong([.. Formats.Keys, Parquet, LineProtocol]);
        var database = new Option<string?>("--db") { Description = "Database to export [default: all databases]" };
        var metricsOnly = new Option<bool>("--metrics-only") { Description = "Omit the schema, strings and exact large integers, for a reader of metrics" };
        var command = new Command(
            "export",
            "Export samples to a file that tsdb import can read.\n"
            + "Metadata, exemplars and rollups are not exported; use tsdb backup for those.\n"
            + "The victoriametrics and csv formats omit native histograms and truncate timestamps to milliseconds.\n"
            + "With --match, only json keeps strings, and the names and types of fields.\n"
            + "Run the command again to resume an interrupted export, except of lp and parquet.\n"
            + "Prints what it omits. Exits with 1 if that includes series, histograms or numbers, or, without --match, a part of a table.")
        {
            file, server, match, database, start, end, format, metricsOnly,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            DateTimeOffset now = TimeProvider.System.GetUtcNow();
            var target = new FileInfo(parsed.GetValue(file)!);
            string name = target.Name.EndsWith(".gz", StringComparison.Ordinal) ? target.Name[..^3] : target.Name;
            string[] selectors = parsed.GetValue(match) is { Length: > 0 } given ? given : ["{__name__!=\"\"}"];
            (string? from, string? to) = (parsed.GetValue(start), parsed.GetValue(end));
            string chosen = parsed.GetValue(format)
                ?? Path.GetExtension(name).ToLowerInvariant() switch { ".csv" => "csv", ".parquet" => Parquet, ".lp" => LineProtocol, _ => "json" };
            if (chosen == LineProtocol && parsed.GetResult(match) is not null)
            {
                throw new FormatException("Line protocol is selected with --db. For --match, use another format.");
            }

            using HttpClient client = ServerConnection.Open(parsed.GetValue(server)!, RequestTimeout);
            var download = new ExportDownload(client, target);
            if (chosen == LineProtocol)
            {
                KeyValuePair<string, string>[] form =
                [
                    new("format", LineProtocol), new("db", parsed.GetValue(database) ?? ""),
                    new("start", Seconds(from, now) ?? ""), new("end", Seconds(to, now) ?? ""),
                ];
                await ExportLinesAsync(download, form, cancellationToken);
                ExportWarnings warnings = await ExportWarnings.ReadAsync(download, form, cancellationToken);
                return Report(warnings.Sentences, warnings.Counts.LosesValues());
            }

            var request = new ExportRequest(selectors, Seconds(from, now), Seconds(to, now), chosen == Parquet ? ExportFormat.Lossless : Formats[chosen])
            {
                TypedTimes = $"{from} {to}",
                Database = parsed.GetValue(database),
            };
            bool mayAddTyped = !parsed.GetValue(metricsOnly);
            bool needsTables = mayAddTyped && parsed.GetResult(match) is null;
            bool addsTyped = needsTables || (mayAddTyped && chosen == "json"); // only JSON lines hold typed lines unnoticed
            (request, ExportWarnings typed) = await AddTypedAsync(download, request, addsTyped, cancellationToken);
            OmittedSamples? omitted = await (chosen == Parquet
                ? ExportParquetAsync(client, request, target, cancellationToken)
                : ExportSeriesAsync(client, request, target, cancellationToken));
            if (omitted is null)
            {
                return 1;
            }

            bool movesRows = request.HasTyped && omitted.TruncatedTimestamps > 0; // they could merge, or part from their strings
            bool losesTables = needsTables && (movesRows || typed.Counts.ChangesTables());
            return Report([.. omitted.Describe(), .. typed.Sentences], omitted.LosesValues() || losesTables);
        });
        return command;
    }

    // An export of plain metrics gets no typed lines, and so no column for them.
    private static async Task<(ExportRequest Request, ExportWarnings Omitted)> AddTypedAsync(
        ExportDownload download, ExportRequest request, bool isWanted, CancellationToken cancellationToken)
    {
        KeyValuePair<string, string>[] form = [.. request.Parameters([]), new("lossless", "true")];
        ExportWarnings without = await ExportWarnings.ReadAsync(download, form, cancellationToken);
        bool isNeeded = without.Counts.ChangesTables() || without.Counts.RetentionPolicies > 0;
        if (!isWanted || !isNeeded)
        {
            return (request, without);
        }

        return (request with { HasTyped = true }, await ExportWarnings.ReadAsync(download, [.. form, new("typed", "true")], cancellationToken));
    }

    private static int Report(IEnumerable<string> losses, bool isFailure)
    {
        foreach (string loss in losses)
        {
            LoadProgress.Console.MarkupLineInterpolated($"[yellow]{loss}[/]");
        }

        return isFailure ? 1 : 0;
    }

    // Null if it was interrupted.
    private static async Task<OmittedSamples?> ExportSeriesAsync(HttpClient client, ExportRequest request, FileInfo file, CancellationToken cancellationToken)
    {
        var export = new SeriesExport(client, request, file) { Caller = ServerConnection.Caller };
        OmittedSamples? omitted = null;
        try
        {
            TimeSpan took = await WorkProgress.RunAsync(
                "Exporting",
                () => export.Total,
                () => export.Done,
                elapsed => Rate(export.Bytes, elapsed),
                async () => omitted = await export.RunAsync(cancellationToken));
            LoadProgress.Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{export.Total:N0} metrics, {export.Bytes / Megabyte:N1} MB in {took.TotalSeconds:F1} s, {Rate(export.Bytes, took)}"));
        }
        catch (Exception error) when (error is HttpRequestException or IOException)
        {
            LoadProgress.Console.MarkupLineInterpolated($"[red]{error.Message}[/]");
            LoadProgress.Console.WriteLine($"{export.Done:N0} of {export.Total:N0} metrics are in {file.Name}.part; run the same command again to resume.");
        }

        return omitted;
    }

    private static async Task<OmittedSamples?> ExportParquetAsync(HttpClient client, ExportRequest request, FileInfo file, CancellationToken cancellationToken)
    {
        if (file.Extension == ".gz")
        {
            throw new FormatException("Parquet is already compressed: omit .gz from the file name.");
        }

        var export = new ParquetExport(client, request, file);
        TimeSpan took = await WorkProgress.RunAsync(
            "Exporting", () => 0, () => 0, _ => $"{export.Samples:N0} samples", () => export.RunAsync(cancellationToken));
        LoadProgress.Console.WriteLine($"{export.Samples:N0} samples, {new FileInfo(file.FullName).Length / Megabyte:N1} MB in {took.TotalSeconds:F1} s");
        return OmittedSamples.None;
    }

    private static async Task ExportLinesAsync(ExportDownload download, KeyValuePair<string, string>[] form, CancellationToken cancellationToken)
    {
        TimeSpan took = await WorkProgress.RunAsync("Exporting", () => 0, () => 0, elapsed => Rate(download.Bytes, elapsed), async () =>
        {
            await using Stream output = download.Part.Create();
            await download.AppendAsync(output, "api/v1/export", form, cancellationToken);
        });
        download.Complete();
        LoadProgress.Console.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"{download.Bytes / Megabyte:N1} MB in {took.TotalSeconds:F1} s, {Rate(download.Bytes, took)}"));
    }

    private static string? Seconds(string? text, DateTimeOffset now) => text is null
        ? null
        : (TimeText.ParseTime(text, now) - DateTimeOffset.UnixEpoch).TotalSeconds.ToString("0.###", CultureInfo.InvariantCulture);

    private static string Rate(long bytes, TimeSpan elapsed) =>
        string.Create(CultureInfo.InvariantCulture, $"{bytes / Megabyte / Math.Max(elapsed.TotalSeconds, 1e-3):N1} MB/s");
}
