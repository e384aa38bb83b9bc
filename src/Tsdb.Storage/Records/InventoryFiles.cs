using System.Runtime.CompilerServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;

namespace Tsdb.Storage.Records;

/// <summary>Stores the <see cref="Inventory"/> of a directory in two files, each of which reveals and repairs the loss of the other. Thread-safe.</summary>
/// <remarks>A file is listed after it is durable, and unlisted before it is deleted, so a crash never looks like a loss.</remarks>
internal static class InventoryFiles
{
    public const string Name = "INVENTORY";

    public const string CopyName = "INVENTORY.copy";

    /// <summary>The file of access tokens. It is presumed to exist if the inventory is lost, so that access fails closed.</summary>
    public const string TokensName = "TOKENS";

    // The engine, the server and the cluster node write to one directory, and share only the file system.
    private static readonly ConditionalWeakTable<IFileSystem, Lock> Gates = [];

    public static bool ExistIn(IFileSystem files, string directory) => PathsIn(directory).Any(files.FileExists);

    /// <summary>Reads the inventory; null in a new directory, or one of an earlier release.</summary>
    /// <exception cref="DataFolderException">It has a newer version.</exception>
    public static Inventory? TryRead(IFileSystem files, string directory)
    {
        bool isLost = false;
        foreach (string path in PathsIn(directory))
        {
            try
            {
                if (files.TryReadWhole(path) is { } bytes)
                {
                    return Inventory.Decode(bytes, path);
                }
            }
            catch (CorruptionException)
            {
                isLost = true;
            }
        }

        return isLost || HadInventory(files, new DataDirectory(directory))
            ? new Inventory().With(TokensName).WithLoss(Name, "both copies were missing or corrupt, so other files may be missing unnoticed")
            : null;
    }

    /// <summary>Durably changes or creates the inventory. Writes nothing if both files are up to date.</summary>
    /// <exception cref="IOException">The disk write failed.</exception>
    public static void Change(IFileSystem files, string directory, Func<Inventory, Inventory> change)
    {
        lock (Gates.GetOrAdd(files is LockedDirectory locked ? locked.Inner : files, _ => new Lock()))
        {
            byte[] content = change(TryRead(files, directory) ?? new Inventory()).Encode();
            if (!PathsIn(directory).All(path => content.AsSpan().SequenceEqual(files.TryReadWhole(path))))
            {
                Write(files, directory, content);
            }
        }
    }

    /// <summary>Like <see cref="Change"/>, but returns false if the disk is full or fails.</summary>
    public static bool TryChange(IFileSystem files, string directory, Func<Inventory, Inventory> change)
    {
        try
        {
            Change(files, directory, change);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Writes the encoded inventory of a directory that nothing else writes to.</summary>
    public static void Write(IFileSystem files, string directory, byte[] content)
    {
        // Both are prepared first: if a crash leaves only one, the other's temporary file shows that it is not lost.
        string[] paths = PathsIn(directory);
        Array.ForEach(paths, path => files.WriteSynced(path + ".tmp", content));
        files.SyncDirectory(directory);

        // A crash in a rename may leave neither name, so a new file must be durable before that sign goes.
        foreach (string path in paths.Where(path => !files.FileExists(path)))
        {
            files.WriteSynced(path + ".new.tmp", content);
            files.Rename(path + ".new.tmp", path);
            files.SyncDirectory(directory);
        }

        Array.ForEach(paths, path => files.Rename(path + ".tmp", path));
        files.SyncDirectory(directory);
    }

    /// <summary>Lists a durable file, if its directory has an inventory. A failure is made up for by the next rewrite, shutdown or start.</summary>
    public static void Add(IFileSystem files, string path)
    {
        string directory = Path.GetDirectoryName(path)!;
        if (ExistIn(files, directory))
        {
            TryChange(files, directory, inventory => inventory.With(Path.GetFileName(path)));
        }
    }

    /// <summary>Atomically replaces a state file, and lists it.</summary>
    public static void ReplaceListed(this IFileSystem files, string path, ReadOnlySpan<byte> content)
    {
        files.Replace(path, content);
        Add(files, path);
    }

    private static string[] PathsIn(string directory) => [Path.Combine(directory, Name), Path.Combine(directory, CopyName)];

    // A WAL gets a check file only once the inventory is durable. A WAL without a MANIFEST has lost the files around it, unless they are still arriving.
    private static bool HadInventory(IFileSystem files, DataDirectory directory) =>
        files.FileExists(directory.WalEndOf(0) + CheckFile.Extension)
        || (files.DirectoryExists(directory.WalOf(0)) && !files.FileExists(Path.Combine(directory.Path, "MANIFEST"))
            && !files.FileExists(directory.RestoreMarker) && !files.DirectoryExists(directory.Incoming) && !files.DirectoryExists(directory.Installing));
}
