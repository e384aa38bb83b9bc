using System.CommandLine;
using Spectre.Console;
using Tsdb.Embedded;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Storage;
using Tsdb.Tool.Backups;
using Tsdb.Tool.Display;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb import</c>: imports line protocol and other text formats into a server or a data directory.</summary>
internal static class ImportVerb
{
    private const string StandardInput = "-";
    private const string Lines = "lines";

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
        var dataFolder = new Option<string?>("--data-dir") { Description = "Data directory to write to without a server; created if missing" };
        var format = new Option<string?>("--format")
        {
            Description = "lines, json, prometheus, openmetrics or csv [default: detected per file]",
            HelpName = "format",
        };
        format.AcceptOnlyFromAmong([Lines, .. Formats.Keys]);
        var again = new Option<bool>("--again") { Description = "Start from the beginning instead of resuming an interrupted import" };
        var command = new Command(
            "import",
            "Import samples from files.\n"
            + "Reads line protocol (including influx_inspect export dumps), JSON lines as exported by this server or VictoriaMetrics,\n"
            + "the Prometheus and OpenMetrics text formats, and CSV.\n"
            + "Importing is idempotent. Run the command again to resume an interrupted import. Exits with 1 if any line was rejected.")
        {
            files, format, again,
        };
        var textOptions = new TextOptions(command);
        var sendOptions = new SendOptions(command);
        command.Options.Add(dataFolder);
        command.Validators.Add(result =>
        {
            if (result.GetResult(sendOptions.To) is null == result.GetResult(dataFolder) is null)
            {
                result.AddError("Specify exactly one of --to and --data-dir.");
            }
        });
        Option<bool> unlocked = UnlockedFolderOption.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var tally = new SendTally();
            Dictionary<string, string> parameters = textOptions.Read(parsed, parsed.GetValue(sendOptions.To));
            LineProtocolPrecision? unit = textOptions.Unit(parsed);
            await using ILineTarget target = parsed.GetValue(dataFolder) is { } folder
                ? new FolderLineTarget(await OpenAsync(LocalDirectory.Parse(folder), parsed.GetValue(unlocked), cancellationToken), tally, TimeProvider.System)
                : sendOptions.Connect(parsed, parsed.GetValue(sendOptions.To)!, tally);
            string? stated = parsed.GetValue(format);
            var import = new LineImport(target, unit, parsed.GetValue(sendOptions.LinesPerRequest), LoadProgress.Console.WriteLine)
            {
                Format = stated is null or Lines ? null : Formats[stated],
                IsLineProtocol = stated == Lines,
                Parameters = parameters,
            };
            string reading = $"{stated} {string.Join(' ', parameters)}{ServerOption.Caller}";
            Func<string, ImportProgress?> markOf = file => parsed.GetValue(sendOptions.To) is { } server && file != StandardInput
                ? ImportProgress.Of(ImportProgress.DefaultDirectory(), new FileInfo(file), server, reading)
                : null;
            await RunAsync(import, parsed.GetValue(files)!, markOf, parsed.GetValue(again), tally, cancellationToken);
            return tally.PartialRequests == 0 ? 0 : 1;
        });
        return command;
    }

    private static Task<TimeSeriesDatabase> OpenAsync(string folder, bool allowsUnlocked, CancellationToken cancellationToken)
    {
        ServerOption.RejectTenantForDirectory();
        var lines = new LineProtocolOptions
        {
            StringFieldSkipped = field => LoadProgress.Console.WriteLine(
                $"Skipping string field {field.Field} of {field.Measurement}: only numeric values are stored."),
        };
        var storage = new StorageOptions { LabelsDatabasesWhenNew = true, AllowUnlockedFolder = allowsUnlocked }; // the server labels them, too
        return TimeSeriesDatabase.OpenAsync(folder, new TimeSeriesDatabaseOptions { LineProtocol = lines, Storage = storage }, cancellationToken);
    }

    private static Task RunAsync(
        LineImport import, string[] files, Func<string, ImportProgress?> markOf, bool again, SendTally tally, CancellationToken cancellationToken)
    {
        long lengthBytes = files.Contains(StandardInput) ? 0 : files.Sum(file => new FileInfo(file).Length); // 0: the length is not known
        return LoadProgress.RunAsync("Importing", lengthBytes, () => import.ReadBytes, tally, async () =>
        {
            var marks = new List<ImportProgress>();
            foreach (string file in files)
            {
                ImportProgress? mark = markOf(file);
                if (again && mark is { Lines: > 0 })
                {
                    mark.Delete();
                    mark = markOf(file);
                }

                if (mark is { Lines: > 0 })
                {
                    LoadProgress.Console.WriteLine($"{file}: resuming after line {mark.Lines}; use --again to start from the beginning");
                }

                marks.AddRange(mark is null ? [] : [mark]);
                await using Stream bytes = file == StandardInput ? Console.OpenStandardInput() : new FileInfo(file).OpenRead();
                await import.ReadAsync(bytes, file == StandardInput ? "standard input" : file, mark, cancellationToken);
            }

            await import.CompleteAsync();
            marks.ForEach(mark => mark.Delete());
        });
    }
}
