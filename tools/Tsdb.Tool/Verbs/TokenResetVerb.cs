using System.CommandLine;
using Microsoft.Extensions.Logging.Abstractions;
using Spectre.Console;
using Tsdb.Model.Errors;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Tsdb.Storage.Recovery;
using Tsdb.Storage.StateFiles;
using Tsdb.Tool.Display;
using Tsdb.Tool.Repairing;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb token reset</c>: removes the access tokens of a data directory that is not in use.</summary>
internal static class TokenResetVerb
{
    public static Command Create()
    {
        var directory = new Argument<string>("directory") { Description = "Data directory; must not be in use by a server" };
        var command = new Command(
            "reset", "Remove all access tokens of a stopped server, also if their file is lost.\nThe server then needs no token until you create one.")
        {
            directory,
        };
        Option<bool> unlocked = UnlockedDirectoryOption.AddTo(command);
        command.SetAction(parsed => Run(parsed.GetValue(directory)!, parsed.GetValue(unlocked), ResultConsole.Create()));
        return command;
    }

    /// <summary>Removes the tokens, and keeps their file in the quarantine directory.</summary>
    /// <exception cref="DataFolderException">It is not a data directory, or it is in use.</exception>
    public static void Run(string path, bool allowsUnlocked, IAnsiConsole console)
    {
        PhysicalFileSystem files = PhysicalFileSystem.Instance;
        var directory = new DataDirectory(path);
        if (InventoryFiles.TryRead(files, path) is null && !StateFileTable.Existing(files, path, inCluster: false).Any())
        {
            throw new DataFolderException(path, $"{path} is not a data directory.");
        }

        var inUse = new DataFolderException(path, $"The data directory {path} is in use by another process: stop it first.");
        string nodeLockFile = Path.Combine(directory.Cluster, "lock"); // a witness holds no other
        using LockedDirectory locked = DirectoryLock.TryAcquire(files, directory, allowsUnlocked, NullLogger.Instance) ?? throw inUse;
        using IDisposable? nodeLock = files.FileExists(nodeLockFile) ? files.TryLock(nodeLockFile) ?? throw inUse : null;
        new StateFileRepairer(locked, directory, console.WriteLine).Remove(StateFileTable.Tokens);
        console.WriteLine("The access tokens are removed. Start the server with --anonymous none, or any local user has full access until it has a token.");
        console.WriteLine(nodeLock is null ? "Then run tsdb token create." : "A cluster member or a standby gets the tokens of its cluster again.");
    }
}
