using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Tsdb.Storage.Files;

/// <summary>Disables copy-on-write for a file on btrfs, so that it is overwritten in place. Safe for concurrent use.</summary>
/// <remarks>
/// With copy-on-write, even overwrites fail on a full disk. FS_NOCOW_FL, which can be set only on an empty file, disables it along with btrfs checksums;
/// records have their own checksums. ZFS and bcachefs have no such flag.
/// </remarks>
internal static partial class CopyOnWrite
{
    private const string CLibrary = "libc";
    private const long NoCopy = 0x00800000; // FS_NOCOW_FL

    private static readonly nuint GetFlags = Request(direction: 2, number: 1); // FS_IOC_GETFLAGS
    private static readonly nuint SetFlags = Request(direction: 1, number: 2); // FS_IOC_SETFLAGS

    private static volatile bool _isMissing = !OperatingSystem.IsLinux();

    /// <summary>Disables copy-on-write. Returns false only if the flag is supported but the file is not empty.</summary>
    public static bool TryDisable(SafeFileHandle file)
    {
        if (_isMissing)
        {
            return true;
        }

        try
        {
            nint flags = 0;
            if (Control(file, GetFlags, ref flags) != 0 || (flags & (nint)NoCopy) != 0)
            {
                return true;
            }

            flags |= (nint)NoCopy;
            if (Control(file, SetFlags, ref flags) != 0)
            {
                return true; // the file system does not support the flag
            }

            // On a non-empty file, btrfs reports success but ignores the flag.
            return Control(file, GetFlags, ref flags) != 0 || (flags & (nint)NoCopy) != 0;
        }
        catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
        {
            _isMissing = true;
            return true;
        }
    }

    // _IOR('f', 1, long) and _IOW('f', 2, long) of x86 and ARM.
    private static nuint Request(uint direction, uint number) => (direction << 30) | ((uint)nint.Size << 16) | ((uint)'f' << 8) | number;

    [LibraryImport(CLibrary, EntryPoint = "ioctl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(SafeFileHandle file, nuint request, ref nint flags);
}
