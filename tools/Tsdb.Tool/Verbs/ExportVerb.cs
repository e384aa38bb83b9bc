using System.CommandLine;
using System.Globalization;
using Spectre.Console;
using Tsdb.Tool.Display;
using Tsdb.Tool.Exporting;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb export</c>: exports series to a file.</summary>
internal static class ExportVerb
{
    private const double Megabyte = 1e6;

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
        var file = new Argument<string>("file") { Description = "Output file: JSON lines, or CSV for .csv; add .gz to compress" };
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
            Description = "json (lossless), victoriametrics or csv [default: csv for a .csv file, otherwise json]",
            HelpName = "format",
        };
        format.AcceptOnlyFromAmong([.. Formats.Keys]);
        var command = new Command(
            "export",
            "Export samples to a file that tsdb import can read.\n"
            + "Metadata, exemplars and rollups are not exported; use tsdb backup for those.\n"
            + "The victoriametrics and csv formats omit native histograms and truncate timestamps to milliseconds.\n"
            + "Run the command again to resume an interrupted export. Exits with 1 if native histograms were omitted.")
        {
            file, server, match, start, end, format,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            DateTimeOffset now = TimeProvider.System.GetUtcNow();
            var target = new FileInfo(parsed.GetValue(file)!);
            string name = target.Name.EndsWith(".gz", StringComparison.Ordinal) ? target.Name[..^3] : target.Name;
            string[] selectors = parsed.GetValue(match) is { Length: > 0 } given ? given : ["{__name__!=\"\"}"];
            (string? from, string? to) = (parsed.GetValue(start), parsed.GetValue(end));
            string chosen = parsed.GetValue(format) ?? (name.EndsWith(".csv", StringComparison.OrdinalIgnoreCase) ? "csv" : "json");
            var request = new ExportRequest(selectors, Seconds(from, now), Seconds(to, now), Formats[chosen])
            {
                TypedTimes = $"{from} {to}",
            };
            using HttpClient client = ServerOption.Connect(parsed.GetValue(server)!, RequestTimeout);
            var export = new SeriesExport(client, request, target) { Caller = ServerOption.Caller };
            try
            {
                OmittedSamples omitted = OmittedSamples.None;
                TimeSpan took = await WorkProgress.RunAsync(
                    "Exporting",
                    () => export.Total,
                    () => export.Done,
                    elapsed => Rate(export, elapsed),
                    async () => omitted = await export.RunAsync(cancellationToken));
                LoadProgress.Console.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{export.Total:N0} metrics, {export.Bytes / Megabyte:N1} MB in {took.TotalSeconds:F1} s, {Rate(export, took)}"));
                foreach (string loss in omitted.Describe())
                {
                    LoadProgress.Console.MarkupLineInterpolated($"[yellow]{loss}[/]");
                }

                return omitted.Histograms == 0 ? 0 : 1;
            }
            catch (Exception error) when (error is HttpRequestException or IOException)
            {
                LoadProgress.Console.MarkupLineInterpolated($"[red]{error.Message}[/]");
                LoadProgress.Console.WriteLine(
                    $"{export.Done:N0} of {export.Total:N0} metrics are in {target.Name}.part; run the same command again to resume.");
                return 1;
            }
        });
        return command;
    }

    private static string? Seconds(string? text, DateTimeOffset now) => text is null
        ? null
        : (TimeText.ParseTime(text, now) - DateTimeOffset.UnixEpoch).TotalSeconds.ToString("0.###", CultureInfo.InvariantCulture);

    private static string Rate(SeriesExport export, TimeSpan elapsed) =>
        string.Create(CultureInfo.InvariantCulture, $"{export.Bytes / Megabyte / Math.Max(elapsed.TotalSeconds, 1e-3):N1} MB/s");
}
