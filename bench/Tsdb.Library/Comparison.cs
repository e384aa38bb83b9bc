using System.Diagnostics;
using System.Globalization;

namespace Tsdb.Library;

/// <summary>Runs each job in a new process, the engines in turns, and prints the medians.</summary>
internal static class Comparison
{
    private const int Runs = 3;
    private const int ColdRuns = 20;

    public static async Task RunAsync(int rows)
    {
        List<(string Figure, Engine Engine, double Value)> results = [];
        Engine[] engines = Enum.GetValues<Engine>();
        foreach (Engine engine in Enumerable.Repeat(engines, Runs).SelectMany(turn => turn))
        {
            DirectoryInfo root = Directory.CreateTempSubdirectory("tsdb-library-");
            try
            {
                await MeasureAsync(engine, root, rows, (figure, value) => results.Add((figure, engine, value)));
            }
            finally
            {
                root.Delete(recursive: true);
            }
        }

        Console.WriteLine($"{"",-28}{string.Concat(engines.Select(engine => $"{engine,12}"))}");
        foreach (var figure in results.GroupBy(result => result.Figure))
        {
            IEnumerable<double> medians = figure.GroupBy(result => result.Engine, result => result.Value).Select(Median);
            Console.WriteLine($"{figure.Key,-28}{string.Concat(medians.Select(median => FormattableString.Invariant($"{median,12:F3}")))}");
        }
    }

    private static async Task MeasureAsync(Engine engine, DirectoryInfo root, int rows, Action<string, double> add)
    {
        DirectoryInfo filled = root.CreateSubdirectory("filled");
        add("cold run, empty, ms", await RunAsync(engine, Job.Cold, root.CreateSubdirectory("empty"), 0));
        add("single writes, ms", await RunAsync(engine, Job.SingleWrites, root.CreateSubdirectory("single"), 0));
        add("load, ms", await RunAsync(engine, Job.Load, filled, rows));
        add("latest row, ms", await RunAsync(engine, Job.Latest, filled, rows));
        add("one hour, ms", await RunAsync(engine, Job.Hour, filled, rows));
        for (int run = 0; run < ColdRuns; run++)
        {
            add("cold run, filled, ms", await RunAsync(engine, Job.Cold, filled, rows + run));
        }

        add("directory, MiB", MebibytesOf(filled));
        if (engine == Engine.Tsdb)
        {
            await RunAsync(engine, Job.Compact, filled, rows);
            add("compacted by hand, MiB", MebibytesOf(filled));
        }
    }

    private static async Task<double> RunAsync(Engine engine, Job job, DirectoryInfo directory, int rows)
    {
        string[] arguments = [typeof(Comparison).Assembly.Location, "job", $"{engine}", $"{job}", directory.FullName, $"{rows}"];
        using Process process = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true })!;
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0
            ? double.Parse(output, CultureInfo.InvariantCulture)
            : throw new InvalidOperationException($"The job {job} of {engine} ended with exit code {process.ExitCode}.");
    }

    private static double MebibytesOf(DirectoryInfo directory) => directory.GetFiles("*", SearchOption.AllDirectories).Sum(file => file.Length) / 1048576.0;

    private static double Median(IEnumerable<double> values) => values.Order().ElementAt(values.Count() / 2);
}
