using System.CommandLine;
using Microsoft.Extensions.Logging.Abstractions;
using Spectre.Console;
using Tsdb.Embedded;
using Tsdb.Import.Tables;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.ObjectStorage;
using Tsdb.Storage;
using Tsdb.Tool.Display;
using Tsdb.Tool.Http;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb import</c>: imports line protocol and other formats into a server or a data directory.</summary>
internal static class ImportVerb
{
    private const string StandardInput = "-";
    private const string Lines = "lines";
    private const string Parquet = "parquet";

    private static readonly Dictionary<string, ImportFormat> Formats = new()
    {
        ["json"] = ImportFormat.JsonLines,
        ["prometheus"] = ImportFormat.PrometheusText,
        ["openmetrics"] = ImportFormat.OpenMetrics,
        ["csv"] = ImportFormat.Csv,
    };

    public static Command Create()
    {
        var files = new Argument<string[]>("files")
        {
            Description = "Input files, optionally compressed with gzip or zstd; use - for standard input",
            Arity = ArgumentArity.OneOrMore,
        };
        files.Validators.Add(result =>
        {
            foreach (string missing in result.Tokens.Select(token => token.Value).Where(file => file != StandardInput && !new FileInfo(file).Exists))
            {
                result.AddError(new DirectoryInfo(missing).Exists ? $"{missing} is a directory; specify the files in it." : $"File not found: {missing}");
            }
        });
        var dataDirectory = new Option<string?>("--data-dir") { Description = "Data directory to write to without a server; created if missing" };
        var format = new Option<string?>("--format")
        {
            Description = "lines, json, prometheus, openmetrics, csv or parquet [default: detected per file]",
            HelpName = "format",
        };
        format.AcceptOnlyFromAmong([Lines, .. Formats.Keys, Parquet]);
        var again = new Option<bool>("--again") { Description = "Start from the beginning instead of resuming an interrupted import" };
        var dryRun = new Option<bool>("--dry-run") { Description = "Check tables and compare them with the stored rows, but write nothing" };
        var replace = new Option<bool>("--replace")
        {
            Description = "First delete a table's stored rows with the same tags in its time range, and those of earlier imports of the file",
        };
        var command = new Command(
            "import",
            "Import samples from files.\n"
            + "Reads line protocol (including influx_inspect export dumps), JSON lines as exported by this server or VictoriaMetrics,\n"
            + "the Prometheus and OpenMetrics text formats, CSV (including InfluxDB's annotated CSV) and Parquet.\n"
            + "A table of CSV, JSON, .xlsx or Parquet becomes rows, and its mapping is printed: tsdb import room.csv --db home\n"
            + "Files and their lines are applied in order, so the last value for a series and time is kept, unless --duplicates says otherwise.\n"
            + "A table that would change a row with the same tags and time is refused, unless --duplicates or its own rule allows that.\n"
            + "Importing is idempotent. Run the command again to resume an interrupted import. Exits with 1 if any line was rejected.")
        {
            files, format, again, dryRun, replace,
        };
        var textOptions = new TextOptions(command);
        var sendOptions = new SendOptions(command, keepsOrder: true);
        command.Options.Add(dataDirectory);
        command.Validators.Add(result =>
        {
            bool hasServer = result.GetResult(sendOptions.To) is not null;
            if (result.GetResult(dataDirectory) is not null ? hasServer : !hasServer && result.GetResult(textOptions.Database) is null)
            {
                result.AddError("Specify exactly one of --to and --data-dir. With --db, the default is the server on this machine.");
            }
        });
        Option<bool> unlocked = UnlockedDirectoryOption.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var stats = new SendStats();
            Uri? server = parsed.GetValue(dataDirectory) is null ? parsed.GetValue(sendOptions.To) ?? ServerOption.Local : null;
            Dictionary<string, string> parameters = textOptions.Read(parsed, server);
            LineProtocolPrecision? unit = textOptions.Unit(parsed);
            await using ILineTarget target = parsed.GetValue(dataDirectory) is { } directory
                ? new DirectoryLineTarget(
                    await OpenAsync(LocalDirectory.Parse(directory), parsed.GetValue(unlocked), cancellationToken), stats, TimeProvider.System)
                : sendOptions.Connect(parsed, server!, stats);
            string? formatName = parsed.GetValue(format);
            var import = new LineImport(target, unit, parsed.GetValue(sendOptions.LinesPerRequest), LoadProgress.Console.WriteLine)
            {
                Format = formatName is null or Lines or Parquet ? null : Formats[formatName],
                IsLineProtocol = formatName == Lines,
                IsParquet = formatName == Parquet,
                Parameters = parameters,
                Address = server,
                TargetOptions = [.. Typed(parsed, sendOptions.To, dataDirectory, ServerOption.Tenant)],
            };
            import.Tables.Mode = new TableMode(parsed.GetValue(dryRun), parsed.GetValue(replace));
            string settings = $"{formatName} {string.Join(' ', parameters)}{ServerConnection.Caller}";
            string[] names = WithoutJobMarkers(parsed.GetValue(files)!);

            // Replacing deletes what an interrupted import has sent, and so cannot resume it.
            List<ImportProgress> trackers = server is not null && import.Tables.Mode == new TableMode()
                ? ImportProgress.Of(ImportProgress.DefaultDirectory(), names.TakeWhile(name => name != StandardInput), server, settings, parsed.GetValue(again))
                : [];
            await RunAsync(import, names, trackers, stats, cancellationToken);
            return stats.PartialRequests + import.Tables.RejectedRows == 0 ? 0 : 1;
        });
        return command;
    }

    private static string[] WithoutJobMarkers(string[] files)
    {
        ILookup<bool, string> byIsMarker = files.ToLookup(file => FileFormat.IsJobMarker(new FileInfo(file)));
        foreach (string marker in byIsMarker[true])
        {
            LoadProgress.Console.WriteLine($"{marker}: Skipped, because it only describes the job that wrote its directory.");
        }

        return [.. byIsMarker[false]];
    }

    // An address with a user or parameters may hold a password, which must not reach a log.
    private static IEnumerable<string> Typed(ParseResult parsed, params Option[] options) =>
        options.SelectMany(option => parsed.GetResult(option) is { Tokens: [var token] }
            ? (string[])[option.Name, option is Option<Uri?> && token.Value.AsSpan().ContainsAny('@', '?') ? "URL" : token.Value]
            : []);

    private static Task<TimeSeriesDatabase> OpenAsync(string directory, bool allowsUnlocked, CancellationToken cancellationToken)
    {
        ServerOption.RejectTenantForDirectory();
        var storage = new StorageOptions { AllowUnlockedFolder = allowsUnlocked };
        var silent = new NullLoggerFactory(); // by default, rejected lines go to standard error, where the import reports them itself
        var options = new TimeSeriesDatabaseOptions { Storage = storage, LoggerFactory = silent, MaintainOnClose = false }; // it lacks the server's retention
        options.Storage = DirectorySettings.Apply(options.Storage, directory);
        return TimeSeriesDatabase.OpenAsync(directory, options with { ThrowOnRejectedLines = false }, cancellationToken);
    }

    private static Task RunAsync(LineImport import, string[] files, List<ImportProgress> trackers, SendStats stats, CancellationToken cancellationToken)
    {
        long lengthBytes = files.Contains(StandardInput) ? 0 : files.Sum(file => new FileInfo(file).Length); // 0: the length is not known
        return LoadProgress.RunAsync("Importing", lengthBytes, () => import.ReadBytes, stats, async () =>
        {
            foreach ((int index, string file) in files.Index())
            {
                ImportProgress? progress = trackers.ElementAtOrDefault(index);
                if (progress is { Lines: > 0 })
                {
                    LoadProgress.Console.WriteLine($"{file}: Resuming after line {progress.Lines}. To start from the beginning, use --again.");
                }

                await using Stream bytes = file == StandardInput ? Console.OpenStandardInput() : new FileInfo(file).OpenRead();
                await import.ReadAsync(bytes, file == StandardInput ? TableFile.StandardInput : file, progress, cancellationToken);
            }

            await import.CompleteAsync();
            trackers.ForEach(progress => progress.Delete());
        });
    }
}
