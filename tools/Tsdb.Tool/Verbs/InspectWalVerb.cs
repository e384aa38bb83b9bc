using System.CommandLine;
using Spectre.Console;
using Tsdb.Storage.Files;
using Tsdb.Storage.Recovery;
using Tsdb.Tool.Display;
using Tsdb.Tool.Inspecting;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb inspect wal</c>: shows the segments and records of write-ahead logs.</summary>
internal static class InspectWalVerb
{
    public static Command Create()
    {
        var path = new Argument<string>("path") { Description = "Data directory, WAL directory such as data/wal/0000, or segment file" };
        var samples = new Option<bool>("--samples") { Description = "Also show the series and samples of each record" };
        var command = new Command("wal", "Show the segments and records of the write-ahead log (WAL).") { path, samples };
        command.SetAction(parsed => Run(parsed.GetValue(path)!, parsed.GetValue(samples), ResultConsole.Create()));
        return command;
    }

    /// <summary>Shows the logs a path names.</summary>
    /// <returns>The exit code: 1 if corruption was found.</returns>
    public static int Run(string path, bool showsSamples, IAnsiConsole console)
    {
        var files = new PhysicalFileSystem();
        new SeparateVolumes(files, new DataDirectory(path)).RequireMounted();
        var report = new InspectionReport(console);
        var inspector = new WalInspector(files, report, showsSamples);
        foreach (WalLocation wal in WalLocation.Find(files, path))
        {
            inspector.Inspect(wal);
        }

        return report.Finish();
    }
}
