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
        var folder = new Argument<string>("folder") { Description = "Prometheus' --storage.tsdb.path, of a Prometheus that is stopped, or a snapshot" };
        Option<Uri?> to = ServerOption.Create("--to", "Server to send to, such as http://127.0.0.1:9201");
        var dataFolder = new Option<string?>("--data-dir") { Description = "Data folder to write to without a server; created if there is none" };
        var strict = new Option<bool>("--strict") { Description = "Stop at the first damaged part instead of leaving it out" };
        Option<int> connections = SendOptions.Positive("--connections", 4, "Requests in flight at once");
        var command = new Command(
            "import-prometheus",
            "Imports the data of a Prometheus 2 or 3: blocks, log and head, native histograms included. Importing again changes nothing. "
            + "Ends with 1 when something was damaged or refused.")
        {
            folder, to, dataFolder, strict, connections,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(to) is null == result.GetResult(dataFolder) is null)
            {
                result.AddError("Say where to: either --to or --data-dir.");
            }
        });
        Option<bool> unlocked = UnlockedFolderOption.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var tally = new SendTally();
            int writers = parsed.GetValue(connections);
            var damages = new DamageLog(parsed.GetValue(strict), message => LoadProgress.Console.MarkupLineInterpolated($"[yellow]{message}[/]"));
            LoadProgress.Console.WriteLine("Reading the log and the head chunks…");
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
        $"{tally.Series} series, {tally.Samples} samples ({tally.Histograms} of them native histograms) of {blocks} blocks and the head; "
        + $"checksum {tally.Checksum:x16}; {damages} damaged parts left out");
}
