using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Tsdb.Storage.Files;

/// <summary>Gives what root creates to the owner of the directory that it is created in, on Linux. Safe for concurrent use.</summary>
/// <remarks>This happens at creation, so a command that fails leaves nothing to correct, and no existing file changes its owner.</remarks>
internal static partial class OwnerInheritance
{
    private const string CLibrary = "libc";
    private const int PathOnly = 0x200000 | 0x80000; // O_PATH | O_CLOEXEC
    private const int NoFollow = 0x100; // AT_SYMLINK_NOFOLLOW

    private static volatile bool _isEnabled;

    /// <summary>Turns it on for this process, which works in the directories of a server that may run as another user.</summary>
    public static void Enable() => _isEnabled = OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess;

    /// <summary>Sets the owner and group of a new entry of a directory.</summary>
    public static void Apply(string directory, string name)
    {
        if (!_isEnabled)
        {
            return;
        }

        // One descriptor for both steps, so that swapping the directory for a link gains its owner no file elsewhere.
        int descriptor = Open(directory, PathOnly);
        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        (uint User, uint Group, UnixFileMode Mode)? owner = FileIdentity.OwnerOf(descriptor, "");
        if (owner is (0, _, var mode) && mode.HasFlag(UnixFileMode.OtherWrite))
        {
            owner = FileIdentity.OwnerOf(descriptor, ".."); // a volume that is open to all, mounted in the data directory
        }

        if (owner is (not 0 and var user, var group, _))
        {
            _ = ChangeOwner(descriptor, name, user, group, NoFollow); // fails where the mount determines the owner, as on many network shares
        }
    }

    [LibraryImport(CLibrary, EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Open(string path, int flags);

    [LibraryImport(CLibrary, EntryPoint = "fchownat", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int ChangeOwner(int directory, string name, uint user, uint group, int flags);
}
