using System.CommandLine;
using Spectre.Console;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Recovery;
using Tsdb.Tool.Display;
using Tsdb.Tool.Inspecting;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb inspect block</c>: shows what blocks hold and checks every checksum in them.</summary>
internal static class InspectBlockVerb
{
    public static Command Create()
    {
        var directories = new Argument<string[]>("directories")
        {
            Description = "Data directories, or block directories such as data/blocks/*",
            Arity = ArgumentArity.OneOrMore,
        };
        var series = new Option<bool>("--series") { Description = "Also show the labels and chunks of each series" };
        var command = new Command("block", "Show the contents of blocks and verify their checksums.") { directories, series };
        command.SetAction(parsed => Run(parsed.GetValue(directories)!, parsed.GetValue(series), ResultConsole.Create()));
        return command;
    }

    /// <summary>Shows blocks.</summary>
    /// <returns>The exit code: 1 if corruption was found.</returns>
    public static int Run(IEnumerable<string> directories, bool showsSeries, IAnsiConsole console)
    {
        var report = new InspectionReport(console);
        var files = new PhysicalFileSystem();
        var inspector = new BlockInspector(files, report, showsSeries);
        foreach (string block in directories.SelectMany(directory => BlocksOf(files, directory)))
        {
            inspector.Inspect(block);
        }

        return report.Finish();
    }

    private static IEnumerable<string> BlocksOf(IFileSystem files, string directory)
    {
        new SeparateVolumes(files, new DataDirectory(directory)).RequireMounted();
        string blocks = new DataDirectory(directory).Blocks;
        return files.DirectoryExists(blocks)
            ? files.List(blocks)
                .Where(name => BlockId.TryParse(name, out _))
                .Select(name => Path.Combine(blocks, name))
            : [directory];
    }
}
