using Microsoft.Win32.SafeHandles;

#pragma warning disable RS0030 // this directory implements IFileSystem on the operating system; all other code uses the interface

namespace Tsdb.Storage.Files;

/// <summary>Creates owner-only directories, and applies the same permissions to files and directories created in them. Safe for concurrent use.</summary>
/// <remarks>On Windows, a new directory inherits its parent's ACL, and a user's own directories are already private.</remarks>
internal static class OwnerPermissions
{
    private const UnixFileMode OfFiles = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode OfDirectories = OfFiles | UnixFileMode.UserExecute;
    private const UnixFileMode OfOthers = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Creates a directory and its parents; each is private if its parent is.</summary>
    public static void CreateDirectory(string path)
    {
        if (OperatingSystem.IsWindows() || Directory.Exists(path))
        {
            Directory.CreateDirectory(path); // throws if the path is a file
            return;
        }

        if (ParentOf(path) is { } parent)
        {
            CreateDirectory(parent);
            if (IsPrivate(parent))
            {
                Directory.CreateDirectory(path, OfDirectories);
                return;
            }
        }

        Directory.CreateDirectory(path);
    }

    /// <summary>Creates a private directory and its parents; does nothing when it exists.</summary>
    public static void CreatePrivateDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
        }
        else
        {
            Directory.CreateDirectory(path, OfDirectories);
        }
    }

    /// <summary>Makes a new file owner-only if its directory is private.</summary>
    public static void Inherit(SafeFileHandle file, string path)
    {
        if (!OperatingSystem.IsWindows() && ParentOf(path) is { } parent && IsPrivate(parent))
        {
            File.SetUnixFileMode(file, OfFiles);
        }
    }

    private static string? ParentOf(string path) => Path.GetDirectoryName(Path.GetFullPath(path));

    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    private static bool IsPrivate(string directory) => (File.GetUnixFileMode(directory) & OfOthers) == 0;
}
