using System.CommandLine;
using System.Globalization;
using Tsdb.LoadGenerator.Irregular;

namespace Tsdb.LoadGenerator.Verbs;

/// <summary><c>loadgen irregular</c>: generates the line protocol bodies of trades, sensors, request events, pods, or a table of some shape.</summary>
internal static class IrregularVerb
{
    private const double MaxScale = 50; // 250 years of home sensors

    private static readonly Dictionary<string, Action<LineBatches, double, int>> Workloads = new()
    {
        ["ticks"] = (lines, scale, seed) => new IrregularWorkloads(lines, scale, seed).WriteTicks(),
        ["home"] = (lines, scale, seed) => new IrregularWorkloads(lines, scale, seed).WriteHome(),
        ["events"] = (lines, scale, seed) => new IrregularWorkloads(lines, scale, seed).WriteEvents(),
        ["month"] = (lines, scale, seed) => new IrregularWorkloads(lines, scale, seed).WriteMonth(),
        ["trickle"] = (lines, scale, seed) => new IrregularWorkloads(lines, scale, seed).WriteTrickle(),
        ["vehicles"] = (lines, scale, seed) => new TableShapes(lines, scale, seed).WriteVehicles(),
        ["orders"] = (lines, scale, seed) => new TableShapes(lines, scale, seed).WriteOrders(),
        ["plant"] = (lines, scale, seed) => new TableShapes(lines, scale, seed).WritePlant(),
        ["vibration"] = (lines, scale, seed) => new TableShapes(lines, scale, seed).WriteVibration(),
        ["access"] = (lines, scale, seed) => new TableShapes(lines, scale, seed).WriteAccess(),
        ["meters"] = (lines, scale, seed) => new TableShapes(lines, scale, seed).WriteMeters(),
    };

    public static Command Create()
    {
        var workload = new Option<string>("--workload") { Description = "The kind of data", Required = true };
        workload.AcceptOnlyFromAmong([.. Workloads.Keys]);
        var output = new Option<string>("--out") { Description = "File to write", Required = true };
        var scale = new Option<string>("--scale") { Description = "Length of the history; 1 gives up to 11 M lines", DefaultValueFactory = _ => "1" };
        var seed = new Option<int>("--seed") { Description = "Seed of the data", DefaultValueFactory = _ => 1 };
        var perRequest = new Option<int>("--lines-per-request") { Description = "Lines per body", DefaultValueFactory = _ => 5000 };
        var command = new Command("irregular", "Generate data with irregular timestamps, as line protocol bodies.")
        {
            workload, output, scale, seed, perRequest,
        };
        command.SetAction(parsed =>
        {
            if (!double.TryParse(parsed.GetValue(scale), CultureInfo.InvariantCulture, out double factor) || factor is not (> 0 and <= MaxScale))
            {
                throw new FormatException($"--scale must be a number above 0 and at most {MaxScale}.");
            }

            using Stream target = new FileStream(parsed.GetValue(output)!, FileMode.Create, FileAccess.Write, FileShare.None, 1 << 20);
            var lines = new LineBatches(target, Math.Max(1, parsed.GetValue(perRequest)));
            Workloads[parsed.GetValue(workload)!](lines, factor, parsed.GetValue(seed));
            lines.Flush();
            Console.Out.WriteLine($"lines={lines.Count}");
            return 0;
        });
        return command;
    }
}
