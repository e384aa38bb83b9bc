using System.CommandLine;
using System.Globalization;
using Spectre.Console;
using Tsdb.Embedded;
using Tsdb.Ingest.PrometheusData;
using Tsdb.Storage.Files;
using Tsdb.Tool.Backups;
using Tsdb.Tool.Display;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb import-prometheus</c>: imports a Prometheus data directory.</summary>
internal static class ImportPrometheusVerb
{
    private const int SamplesPerMessage = 10_000;

    public static Command Create()
    {
        var folder = new Argument<string>("directory") { Description = "--storage.tsdb.path of a stopped Prometheus, or a snapshot" };
        Option<Uri?> to = ServerOption.Create("--to", "Server to send to, such as http://127.0.0.1:9201");
        var dataFolder = new Option<string?>("--data-dir") { Description = "Data directory to write to without a server; created if missing" };
        var strict = new Option<bool>("--strict") { Description = "Fail on corrupt data instead of skipping it" };
        Option<int> connections = SendOptions.Positive("--connections", 4, "Number of concurrent requests");
        var command = new Command(
            "import-prometheus",
            "Import a Prometheus 2 or 3 data directory.\nReads blocks, WAL and head chunks, including native histograms. Importing is idempotent.\n"
            + "Exits with 1 if any data was corrupt or rejected.")
        {
            folder, to, dataFolder, strict, connections,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(to) is null == result.GetResult(dataFolder) is null)
            {
                result.AddError("Specify exactly one of --to and --data-dir.");
            }
        });
        Option<bool> unlocked = UnlockedFolderOption.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var tally = new SendTally();
            int writers = parsed.GetValue(connections);
            var damages = new DamageLog(parsed.GetValue(strict), message => LoadProgress.Console.MarkupLineInterpolated($"[yellow]{message}[/]"));
            LoadProgress.Console.WriteLine("Reading the WAL and the head chunks…");
            using PrometheusFolder source = PrometheusFolder.Open(PhysicalFileSystem.Instance, parsed.GetValue(folder)!, damages, cancellationToken);
            await using IMessageTarget target = await ConnectAsync(
                parsed.GetValue(to), parsed.GetValue(dataFolder), parsed.GetValue(unlocked), writers, tally, cancellationToken);
            var messages = new ImportMessages(source, SamplesPerMessage);
            await LoadProgress.RunAsync(
                "Importing",
                source.BlockSamples,
                () => tally.Samples,
                tally,
                () => new PrometheusImport(messages, target, tally).RunAsync(writers, cancellationToken));
            Console.WriteLine(Describe(messages.Tally, source.BlockCount, damages.Count));
            return tally.PartialRequests == 0 && damages.Count == 0 ? 0 : 1;
        });
        return command;
    }

    private static async Task<IMessageTarget> ConnectAsync(
        Uri? server, string? dataFolder, bool allowsUnlocked, int connections, SendTally tally, CancellationToken cancellationToken)
    {
        if (server is null)
        {
            TimeSeriesDatabaseOptions options = UnlockedFolderOption.ToDatabaseOptions(allowsUnlocked);
            ServerOption.RejectTenantForDirectory();
            return new FolderMessageTarget(await TimeSeriesDatabase.OpenAsync(LocalDirectory.Parse(dataFolder!), options, cancellationToken), tally);
        }

        var handler = new SocketsHttpHandler { MaxConnectionsPerServer = connections };
        HttpClient client = ServerOption.Authorized(new HttpClient(handler) { Timeout = TimeSpan.FromMinutes(5) });
        return new HttpMessageTarget(client, server, tally, TimeProvider.System);
    }

    private static string Describe(ImportTally tally, int blocks, long damages) => string.Create(
        CultureInfo.InvariantCulture,
        $"{tally.Series} series, {tally.Samples} samples ({tally.Histograms} of them native histograms) from {blocks} blocks and the head; "
        + $"checksum {tally.Checksum:x16}; {damages} corrupt parts skipped");
}
