using System.Runtime.Versioning;

#pragma warning disable RS0030 // this directory implements IFileSystem on the operating system; all other code uses the interface

namespace Tsdb.Storage.Files;

/// <summary>Chooses the permissions of files and directories. Safe for concurrent use.</summary>
/// <remarks>
/// The owner has full access, the group has at most what it has to the parent directory, and other accounts have none. So a file is 0600 in a directory
/// of 0700, and 0640 in one of 0755. On Windows, a new entry inherits its parent's ACL, and a user's own directories are already private.
/// </remarks>
internal static class OwnerPermissions
{
    private const UnixFileMode OfOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode OfGroup = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute;
    private const UnixFileMode OfOthers = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute;

    /// <summary>Creates a directory and its parents.</summary>
    public static void CreateDirectory(string path) => Create(path, Within, Within);

    /// <summary>Creates a directory for its owner alone; does nothing when it exists. Its parents are not ours, and get the usual permissions.</summary>
    public static void CreatePrivateDirectory(string path) => Create(path, _ => OfOwner, _ => OfOwner | OfGroup | OfOthers);

    /// <summary>Creates a directory with the permissions that it would get within another one.</summary>
    public static void CreateDirectoryLike(string path, string model) => Create(path, _ => Within(model), Within);

    /// <summary>Opens a file in a mode that may create it. An existing file keeps its permissions.</summary>
    public static FileStream CreateFile(string path, FileMode mode, FileAccess access, FileShare share)
    {
        var options = new FileStreamOptions { Mode = mode, Access = access, Share = share, BufferSize = 0 };
        if (OperatingSystem.IsWindows())
        {
            return new FileStream(path, options);
        }

        string parent = Path.GetDirectoryName(Path.GetFullPath(path))!;
        bool isNew = mode == FileMode.CreateNew || !File.Exists(path);
        options.UnixCreateMode = Within(parent) & ~Executable; // at creation, since a reader that opens it before a chmod would keep its access
        var file = new FileStream(path, options);
        if (isNew)
        {
            OwnerInheritance.Apply(parent, Path.GetFileName(path));
        }

        return file;
    }

    /// <summary>Returns true if a directory exists, and every account may enter it.</summary>
    public static bool IsOpenToOthers(string directory) =>
        !OperatingSystem.IsWindows() && Directory.Exists(directory) && File.GetUnixFileMode(directory).HasFlag(UnixFileMode.OtherExecute);

    /// <summary>Takes the access of other accounts from an existing file or directory, if this process may.</summary>
    public static void CloseToOthers(string path)
    {
        try
        {
            if (!OperatingSystem.IsWindows())
            {
                Close(Directory.Exists(path) ? new DirectoryInfo(path) : new FileInfo(path));
            }
        }
        catch (Exception error) when (error is UnauthorizedAccessException or IOException)
        {
            // It has another owner, or its mount is read-only or determines the permissions, as on many network shares.
        }
    }

    [UnsupportedOSPlatform("windows")]
    private static void Close(FileSystemInfo entry)
    {
        // Root must not follow a link that the server's user has made.
        if (!entry.Exists || entry.LinkTarget is not null || (entry.UnixFileMode & OfOthers) == 0)
        {
            return;
        }

        // A volume may belong to root, with the mode 0777. The server itself is then one of the other accounts.
        if (entry is DirectoryInfo volume && volume.UnixFileMode.HasFlag(UnixFileMode.OtherWrite))
        {
            Array.ForEach(Directory.GetFileSystemEntries(volume.FullName), CloseToOthers);
            return;
        }

        entry.UnixFileMode &= ~OfOthers;
    }

    // If the directory is missing, creating the entry reports that.
    private static UnixFileMode Within(string directory) =>
        !OperatingSystem.IsWindows() && new DirectoryInfo(directory) is { Exists: true } found ? OfOwner | (found.UnixFileMode & OfGroup) : OfOwner;

    // Each function gets the parent of the directory whose mode it returns. The umask applies too.
    private static void Create(string path, Func<string, UnixFileMode> modeOf, Func<string, UnixFileMode> modeOfAncestor)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (OperatingSystem.IsWindows() || Directory.Exists(path) || Path.GetDirectoryName(path) is not { } parent)
        {
            Directory.CreateDirectory(path);
            return;
        }

        Create(parent, modeOfAncestor, modeOfAncestor);
        Directory.CreateDirectory(path, modeOf(parent));
        OwnerInheritance.Apply(parent, Path.GetFileName(path));
    }
}
