using System.CommandLine;
using Microsoft.Extensions.Logging.Abstractions;
using Spectre.Console;
using Tsdb.Model.Files;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Tool.Display;
using Tsdb.Tool.Repairing;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb repair</c>: repairs a data directory that is not in use.</summary>
internal static class RepairVerb
{
    public static Command Create()
    {
        var folder = new Argument<string>("folder") { Description = "A data folder that no server has open" };
        var command = new Command(
            "repair",
            "Copies every intact chunk of damaged blocks into new ones, writes a damaged MANIFEST anew, and says what is lost. "
            + "What was damaged is kept in the folder quarantine.")
        {
            folder,
        };
        Option<bool> unlocked = UnlockedFolderOption.AddTo(command);
        command.SetAction((parsed, cancellationToken) => Task.Run(
            () => Run(parsed.GetValue(folder)!, PhysicalFileSystem.Instance, ResultConsole.Create(), parsed.GetValue(unlocked), cancellationToken),
            cancellationToken));
        return command;
    }

    /// <summary>Repairs a data directory.</summary>
    public static void Run(string folder, IAnsiConsole console, CancellationToken cancellationToken) =>
        Run(folder, PhysicalFileSystem.Instance, console, cancellationToken);

    /// <summary>Repairs a data directory on the given file system.</summary>
    public static void Run(string folder, IFileSystem disk, IAnsiConsole console, CancellationToken cancellationToken) =>
        Run(folder, disk, console, allowsUnlocked: false, cancellationToken);

    private static void Run(string folder, IFileSystem disk, IAnsiConsole console, bool allowsUnlocked, CancellationToken cancellationToken)
    {
        var services = new StorageServices(disk, TimeProvider.System, Random.Shared, NullLoggerFactory.Instance);
        int repaired = new DataDirectoryRepairer(new DataDirectory(folder), services, console.WriteLine, allowsUnlocked).Repair(cancellationToken);
        console.WriteLine(repaired == 0
            ? "No block is damaged."
            : $"Mended {repaired} block(s). Logs, checkpoints and small files are mended by the next start, which says so.");
    }
}
