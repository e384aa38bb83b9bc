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
            Description = "Files of line protocol and other formats, also compressed with gzip or zstd, and dumps of influx_inspect export; - is the "
                + "standard input",
            Arity = ArgumentArity.OneOrMore,
        };
        files.Validators.Add(result =>
        {
            foreach (string missing in result.Tokens.Select(token => token.Value).Where(file => file != StandardInput && !new FileInfo(file).Exists))
            {
                result.AddError(new DirectoryInfo(missing).Exists ? $"{missing} is a folder; name the files in it." : $"There is no file {missing}.");
            }
        });
        var dataFolder = new Option<string?>("--data-dir") { Description = "Data folder to write to without a server; created if there is none" };
        var format = new Option<string?>("--format")
        {
            Description = "Format of the files: lines (line protocol), json (JSON lines, as this server and VictoriaMetrics export them), prometheus "
                + "(what Prometheus scrapes), openmetrics or csv [default: what each looks like]",
        };
        format.AcceptOnlyFromAmong([Lines, .. Formats.Keys]);
        var again = new Option<bool>("--again") { Description = "Send everything, also what an earlier import that was interrupted has sent" };
        var command = new Command(
            "import",
            "Imports files. One that was interrupted goes on where it was when it is started again; importing again changes nothing. "
            + "Ends with 1 when lines were refused.")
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
                result.AddError("Say where to: either --to or --data-dir.");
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
                $"The field {field.Field} of {field.Measurement} is text, which is not kept: a sample is a number."),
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
                    LoadProgress.Console.WriteLine($"{file}: going on after line {mark.Lines}, up to which it was sent before; --again sends everything");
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
