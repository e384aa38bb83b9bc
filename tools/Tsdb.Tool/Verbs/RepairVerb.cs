using System.CommandLine;
using Microsoft.Extensions.Logging.Abstractions;
using Spectre.Console;
using Tsdb.Model.Files;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Tool.Display;
using Tsdb.Tool.Repairing;
using Tsdb.Tool.Tiering;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb repair</c>: repairs a data directory that is not in use.</summary>
internal static class RepairVerb
{
    public static Command Create()
    {
        var directory = new Argument<string>("directory") { Description = "Data directory; must not be in use by a server" };
        var skipTier = new Option<bool>("--skip-tier") { Description = "Do not download and verify the blocks in the storage tier" };
        var discard = new Option<bool>("--discard-missing") { Description = "Give up the samples of objects that the storage tier lacks" };
        var unquarantine = new Option<string[]>("--unquarantine")
        {
            Description = "Make these intact blocks of the quarantine directory live again, by id or path",
            HelpName = "block",
            Arity = ArgumentArity.OneOrMore,
            AllowMultipleArgumentsPerToken = true,
        };
        var command = new Command(
            "repair",
            "Repair corrupt blocks and state files, and acknowledge losses.\n"
            + "Copies the intact chunks of corrupt blocks to new blocks and reports what is lost.\n"
            + "The corrupt originals are moved to the quarantine directory.")
        {
            directory,
            skipTier,
            discard,
            unquarantine,
        };
        Option<bool> unlocked = UnlockedDirectoryOption.AddTo(command);
        command.SetAction((parsed, cancellationToken) => Task.Run(
            () => Run(
                parsed.GetValue(directory)!, PhysicalFileSystem.Instance, ResultConsole.Create(), parsed.GetValue(unlocked), parsed.GetValue(skipTier),
                parsed.GetValue(discard), parsed.GetValue(unquarantine) ?? [], cancellationToken),
            cancellationToken));
        return command;
    }

    /// <summary>Repairs a data directory.</summary>
    public static void Run(string directory, IAnsiConsole console, CancellationToken cancellationToken) =>
        Run(directory, PhysicalFileSystem.Instance, console, cancellationToken);

    /// <summary>Repairs a data directory on the given file system.</summary>
    public static void Run(string directory, IFileSystem disk, IAnsiConsole console, CancellationToken cancellationToken) =>
        Run(directory, disk, console, allowsUnlocked: false, skipsTier: false, discardsMissing: false, unquarantined: [], cancellationToken);

    private static void Run(
        string directory, IFileSystem disk, IAnsiConsole console, bool allowsUnlocked, bool skipsTier, bool discardsMissing,
        string[] unquarantined, CancellationToken cancellationToken)
    {
        var services = new StorageServices(disk, TimeProvider.System, Random.Shared, NullLoggerFactory.Instance);
        var data = new DataDirectory(directory);
        bool isTierKnown = new StateFileVerifier(disk, directory).FindDamage(file => file.PathIn(directory) == data.TierFile).Count == 0;
        using StorageTier? tier = isTierKnown ? DirectoryTier.TryOpen(disk, data) : null;
        int repaired = new DataDirectoryRepairer(data, services, console.WriteLine, allowsUnlocked, tier)
        {
            SkipsTier = skipsTier,
            DiscardsMissing = discardsMissing,
            Unquarantined = unquarantined,
        }.Repair(cancellationToken);
        console.WriteLine(repaired == 0
            ? "No corrupt blocks found."
            : $"Repaired {repaired} block(s). The server repairs the WAL and checkpoints at its next startup and logs each repair.");
    }
}
