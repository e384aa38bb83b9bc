using System.CommandLine;
using System.Globalization;
using Spectre.Console;
using Tsdb.Embedded;
using Tsdb.ObjectStorage;
using Tsdb.Storage.Files;
using Tsdb.Tool.Display;
using Tsdb.Tool.Http;
using Tsdb.Tool.PrometheusData;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb import-prometheus</c>: imports a Prometheus data directory.</summary>
internal static class ImportPrometheusVerb
{
    private const int SamplesPerMessage = 10_000;

    public static Command Create()
    {
        var directory = new Argument<string>("directory") { Description = "--storage.tsdb.path of a stopped Prometheus, or a snapshot" };
        Option<Uri?> to = ServerOption.Create("--to", "Server to send to, such as http://127.0.0.1:9201", takesParameters: true);
        var dataDirectory = new Option<string?>("--data-dir") { Description = "Data directory to write to without a server; created if missing" };
        var strict = new Option<bool>("--strict") { Description = "Fail on corrupt data instead of skipping it" };
        var keepsBounds = new Option<bool>("--keep-bounds") { Description = "Do not spell le and quantile as a scrape does (1.0 for 1)" };
        Option<int> connections = SendOptions.Positive("--connections", 4, "Number of concurrent requests");
        var command = new Command(
            "import-prometheus",
            "Import a Prometheus 2 or 3 data directory.\nReads blocks, WAL and head chunks, including native histograms. Importing is idempotent.\n"
            + "Leaves out the times for which the destination has collected a series itself.\n"
            + "Exits with 1 if any data was corrupt or rejected.")
        {
            directory, to, dataDirectory, strict, keepsBounds, connections,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(to) is null == result.GetResult(dataDirectory) is null)
            {
                result.AddError("Specify exactly one of --to and --data-dir.");
            }
        });
        Option<bool> unlocked = UnlockedDirectoryOption.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var stats = new SendStats();
            int writers = parsed.GetValue(connections);
            var corruptions = new DamageLog(parsed.GetValue(strict), Warn);
            LoadProgress.Console.WriteLine("Reading the WAL and the head chunks…");
            using PrometheusFolder source = PrometheusFolder.Open(PhysicalFileSystem.Instance, parsed.GetValue(directory)!, corruptions, cancellationToken);
            (IMessageTarget connected, IStoredTimes stored) = await ConnectAsync(
                parsed.GetValue(to), parsed.GetValue(dataDirectory), parsed.GetValue(unlocked), stats, cancellationToken);
            await using IMessageTarget target = connected;
            var series = new PrometheusSeries(source, stored, parsed.GetValue(keepsBounds));
            var messages = new ImportMessages(SamplesPerMessage);
            await LoadProgress.RunAsync(
                "Importing",
                source.BlockSamples,
                () => stats.Samples,
                stats,
                () => new PrometheusImport(series, messages, target, stats).RunAsync(writers, cancellationToken));
            Console.WriteLine(Describe(messages.Tally, source.BlockCount, corruptions.Count));
            ReportChanges(series);
            return stats.PartialRequests == 0 && corruptions.Count == 0 ? 0 : 1;
        });
        return command;
    }

    private static void Warn(string message) => LoadProgress.Console.MarkupLineInterpolated($"[yellow]{message}[/]");

    private static void ReportChanges(PrometheusSeries series)
    {
        if (series.Overlapping > 0)
        {
            Console.WriteLine($"{series.Overlapping} samples were left out: the destination already has their series at those times");
        }

        if (series.Respelled > 0)
        {
            Console.WriteLine($"{series.Respelled} series got the le or quantile of a scrape, such as 1.0 for 1");
        }
    }

    private static async Task<(IMessageTarget Target, IStoredTimes Stored)> ConnectAsync(
        Uri? server, string? dataDirectory, bool allowsUnlocked, SendStats stats, CancellationToken cancellationToken)
    {
        if (server is null)
        {
            TimeSeriesDatabaseOptions options = UnlockedDirectoryOption.ToDatabaseOptions(allowsUnlocked);
            ServerOption.RejectTenantForDirectory();
            string directory = LocalDirectory.Parse(dataDirectory!);
            options.Storage = DirectorySettings.Apply(options.Storage, directory);
            var target = new DirectoryMessageTarget(await TimeSeriesDatabase.OpenAsync(directory, options, cancellationToken), stats);
            return (target, target);
        }

        HttpClient client = ServerConnection.Open(server, SendOptions.WriteTimeout);
        return (new HttpMessageTarget(client, server, stats), new ServerStoredTimes(client, new WriteAddress(server), Warn));
    }

    private static string Describe(ImportTally stats, int blocks, long corruptions) => string.Create(
        CultureInfo.InvariantCulture,
        $"{stats.Series} series, {stats.Samples} samples ({stats.Histograms} of them native histograms) from {blocks} blocks and the head; "
        + $"checksum {stats.Checksum:x16}; {corruptions} corrupt parts skipped");
}
