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
    public static void CreateDirectory(string path) => Create(path, mode: null);

    /// <summary>Creates a private directory and its parents; does nothing when it exists.</summary>
    public static void CreatePrivateDirectory(string path) => Create(path, OfDirectories);

    /// <summary>Creates a directory with the permissions of another one.</summary>
    public static void CreateDirectoryLike(string path, string model) =>
        Create(path, OperatingSystem.IsWindows() ? null : OfDirectories | (File.GetUnixFileMode(model) & OfOthers));

    /// <summary>Makes a new file owner-only if its directory is private, and applies <see cref="OwnerInheritance"/>.</summary>
    public static void Inherit(SafeFileHandle file, string path)
    {
        if (OperatingSystem.IsWindows() || Path.GetDirectoryName(Path.GetFullPath(path)) is not { } parent)
        {
            return;
        }

        if (IsPrivate(parent))
        {
            File.SetUnixFileMode(file, OfFiles);
        }

        OwnerInheritance.Apply(parent, Path.GetFileName(path));
    }

    private static void Create(string path, UnixFileMode? mode)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (OperatingSystem.IsWindows() || Directory.Exists(path) || Path.GetDirectoryName(path) is not { } parent)
        {
            Directory.CreateDirectory(path);
            return;
        }

        CreateDirectory(parent);
        Directory.CreateDirectory(path, mode ?? (IsPrivate(parent) ? OfDirectories : OfDirectories | OfOthers)); // the umask applies
        OwnerInheritance.Apply(parent, Path.GetFileName(path));
    }

    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    private static bool IsPrivate(string directory) => (File.GetUnixFileMode(directory) & OfOthers) == 0;
}
