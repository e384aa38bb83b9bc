using System.CommandLine;
using System.Globalization;
using Spectre.Console;
using Tsdb.Tool.Display;
using Tsdb.Tool.Exporting;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb export</c>: brings series of a server into a file.</summary>
internal static class ExportVerb
{
    private const double Megabyte = 1e6;

    // Until the answer begins: the server exports only so much at once, and others wait.
    private static readonly TimeSpan MaxTime = TimeSpan.FromHours(1);

    /// <summary>Describes the verb.</summary>
    public static Command Create()
    {
        const string timeForms = "RFC 3339, Unix seconds, now, or a duration before now such as -1h";
        var file = new Argument<string>("file") { Description = "File to write: JSON lines, or comma-separated values for .csv; compressed where .gz follows" };
        Option<Uri?> server = ServerOption.Create("--server", "Server to export from", new Uri("http://127.0.0.1:9201"));
        var match = new Option<string[]>("--match")
        {
            Description = "Selector of the series, such as up{job=\"a\"}; several select what any of them does [default: every series]",
        };
        var start = new Option<string?>("--start") { Description = $"First time: {timeForms} [default: the earliest]" };
        var end = new Option<string?>("--end") { Description = "Last time; forms as for --start [default: the latest]" };
        var command = new Command(
            "export",
            "Exports series to a file, which tsdb import takes. An export that was interrupted goes on where it was when it is started again. "
            + "Native histograms are left out.")
        {
            file, server, match, start, end,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            DateTimeOffset now = TimeProvider.System.GetUtcNow();
            var target = new FileInfo(parsed.GetValue(file)!);
            string name = target.Name.EndsWith(".gz", StringComparison.Ordinal) ? target.Name[..^3] : target.Name;
            string[] selectors = parsed.GetValue(match) is { Length: > 0 } given ? given : ["{__name__!=\"\"}"];
            (string? from, string? to) = (parsed.GetValue(start), parsed.GetValue(end));
            var request = new ExportRequest(selectors, Seconds(from, now), Seconds(to, now), name.EndsWith(".csv", StringComparison.OrdinalIgnoreCase))
            {
                TypedTimes = $"{from} {to}",
            };
            using HttpClient client = ServerOption.Connect(parsed.GetValue(server)!, MaxTime);
            var export = new SeriesExport(client, request, target) { Caller = ServerOption.Caller };
            try
            {
                TimeSpan took = await WorkProgress.RunAsync(
                    "Exporting", () => export.Total, () => export.Done, elapsed => Rate(export, elapsed), () => export.RunAsync(cancellationToken));
                LoadProgress.Console.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{export.Total:N0} metrics, {export.Bytes / Megabyte:N1} MB in {took.TotalSeconds:F1} s, {Rate(export, took)}"));
                return 0;
            }
            catch (Exception error) when (error is HttpRequestException or IOException)
            {
                LoadProgress.Console.MarkupLineInterpolated($"[red]{error.Message}[/]");
                LoadProgress.Console.WriteLine(
                    $"{export.Done:N0} of {export.Total:N0} metrics are in {target.Name}.part; the same command goes on with the others.");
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
