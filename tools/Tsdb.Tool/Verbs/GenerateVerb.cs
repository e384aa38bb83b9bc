using System.CommandLine;
using Tsdb.Tool.Display;
using Tsdb.Tool.Generating;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb generate</c>: makes a data set and writes it to a file or a server.</summary>
internal static class GenerateVerb
{
    private const string CpuOnly = "cpu-only";
    private const string Mixed = "mixed";

    public static Command Create()
    {
        var set = new Option<string>("--set")
        {
            Description = $"{CpuOnly} (TSBS, 10 fields per line) or {Mixed} (counters and gauges)",
            DefaultValueFactory = _ => CpuOnly,
            HelpName = "name",
        };
        set.AcceptOnlyFromAmong(CpuOnly, Mixed);
        Option<int> hosts = SendOptions.Positive("--hosts", 100, "Number of simulated hosts");
        Option<int> points = SendOptions.Positive("--points", 360, "Number of samples per series");
        var interval = new Option<string>("--interval") { Description = "Time between samples", DefaultValueFactory = _ => "10s" };
        var start = new Option<string>("--start")
        {
            Description = "Start time: RFC 3339, Unix seconds, now, or an offset such as -1h",
            DefaultValueFactory = _ => "2016-01-01T00:00:00Z",
        };
        var seed = new Option<int>("--seed") { Description = "Random seed", DefaultValueFactory = _ => 123 };
        var output = new Option<string?>("--out") { Description = "Output file; add .gz to compress, or use - for standard output" };
        var command = new Command("generate", "Generate test data and write it to a file or a server.") { set, hosts, points, interval, start, seed, output };
        var sendOptions = new SendOptions(command);
        command.Validators.Add(result =>
        {
            if ((result.GetValue(output) is null) == (result.GetValue(sendOptions.To) is null))
            {
                result.AddError("Specify exactly one of --out FILE and --to URL.");
            }
        });
        command.SetAction(async (parsed, cancellationToken) =>
        {
            UnusedOptions.Report(parsed, "--to, since a file has no tenant", parsed.GetValue(output) is null ? [] : [ServerOption.Tenant]);
            DateTimeOffset first = TimeText.ParseTime(parsed.GetValue(start)!, TimeProvider.System.GetUtcNow());
            var options = new DataSetOptions(
                parsed.GetValue(hosts),
                parsed.GetValue(points),
                (first - DateTimeOffset.UnixEpoch).Ticks * 100,
                TimeText.ParseDuration(parsed.GetValue(interval)!).Ticks * 100,
                parsed.GetValue(seed));
            IDataSet dataSet = parsed.GetValue(set) == Mixed ? new MixedDataSet(options) : new CpuOnlyDataSet(options);
            var stats = new SendStats();
            await using ILineTarget target = parsed.GetValue(output) is string path
                ? new FileTarget(path, stats)
                : sendOptions.Connect(parsed, parsed.GetValue(sendOptions.To)!, stats);
            await LoadProgress.RunAsync(
                "Generating",
                dataSet.SampleCount,
                () => stats.Samples,
                stats,
                () => Task.Run(() => WriteAsync(dataSet, target, parsed.GetValue(sendOptions.LinesPerRequest), cancellationToken), cancellationToken));
            return stats.PartialRequests == 0 ? 0 : 1;
        });
        return command;
    }

    private static async Task WriteAsync(IDataSet dataSet, ILineTarget target, int linesPerRequest, CancellationToken cancellationToken)
    {
        var buffer = new LineBuffer();
        for (long remaining = dataSet.LineCount; remaining > 0;)
        {
            int lines = (int)Math.Min(remaining, linesPerRequest);
            long samples = 0;
            buffer.Clear();
            for (int i = 0; i < lines; i++)
            {
                samples += dataSet.AppendLine(buffer);
            }

            await target.SendAsync(TextChunk.Copy(buffer.Text, lines, samples), cancellationToken);
            remaining -= lines;
        }

        await target.CompleteAsync();
    }
}
