using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

#pragma warning disable RS0030 // this directory implements IFileSystem on the operating system; all other code uses the interface

namespace Tsdb.Storage.Files;

/// <summary>Checks whether a path still refers to an open file, and tells a directory from its copies. Safe for concurrent use.</summary>
/// <remarks>
/// Except on Windows, an open file or its directory can be deleted, moved, or hidden by a mount. Writes then keep succeeding, but the data is lost. Device and
/// inode identify a file while it is open.
/// </remarks>
internal static unsafe partial class FileIdentity
{
    private const string CLibrary = "libc";

    private static volatile bool _isUnknown = OperatingSystem.IsWindows(); // open files cannot be moved on Windows

    /// <summary>Returns true if <paramref name="path"/> refers to the open file.</summary>
    public static bool IsAtPath(SafeFileHandle file, string path)
    {
        if (_isUnknown)
        {
            return true;
        }

        try
        {
            // If the open file cannot be identified, at least check that the path exists.
            return TryIdentify(file, out Identity open) ? TryIdentify(path, out Identity atPath) && atPath == open : File.Exists(path);
        }
        catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
        {
            _isUnknown = true;
            return true;
        }
    }

    /// <summary>Returns a directory's real path, and its inode and creation time as far as the system has them.</summary>
    /// <remarks>The path distinguishes clones of a file system, and the time a reused inode. Device numbers are omitted: they change between mounts.</remarks>
    public static string FingerprintOf(string directory)
    {
        string path = ResolveLinks(new DirectoryInfo(directory));
        if (!OperatingSystem.IsLinux())
        {
            // Copying tools of macOS preserve the creation time.
            ulong inode = OperatingSystem.IsMacOS() && TryIdentify(path, out Identity identity) ? identity.Inode : 0;
            return $"{path} {inode} {Directory.GetCreationTimeUtc(path).Ticks}";
        }

        try
        {
            LinuxStatus status = default;
            bool isKnown = GetStatus(LinuxStatus.CurrentDirectory, path, 0, LinuxStatus.InodeWanted | LinuxStatus.BirthWanted, &status) == 0;
            return isKnown ? $"{path} {status.Inode} {status.BirthSeconds} {status.BirthNanoseconds}" : path;
        }
        catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
        {
            return path;
        }
    }

    /// <summary>Returns a directory's device, the machine's boot id and, if it is known, the disk's sequence number. Only Linux has them.</summary>
    public static string MountOf(string directory)
    {
        try
        {
            return OperatingSystem.IsLinux() && TryIdentify(directory, out Identity identity)
                ? $"{identity.Device} {File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim()} {DiskSequenceOf(identity.Device)}".TrimEnd()
                : "";
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException or DllNotFoundException or EntryPointNotFoundException)
        {
            return "";
        }
    }

    /// <summary>Returns true if a directory is the root of a mount. Only Linux tells, since 5.8.</summary>
    public static bool IsMountPoint(string directory)
    {
        try
        {
            LinuxStatus status = default;
            return OperatingSystem.IsLinux() && GetStatus(LinuxStatus.CurrentDirectory, directory, 0, 0, &status) == 0
                && (status.Attributes & LinuxStatus.MountRoot) != 0;
        }
        catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
        {
            return false;
        }
    }

    /// <summary>Returns the owner of a path relative to an open directory; null if it is unknown. Linux only.</summary>
    public static (uint User, uint Group, UnixFileMode Mode)? OwnerOf(int directory, string path)
    {
        try
        {
            LinuxStatus status = default;
            bool isKnown = GetStatus(directory, path, LinuxStatus.EmptyPath, LinuxStatus.OwnerWanted, &status) == 0;
            return isKnown ? (status.User, status.Group, (UnixFileMode)status.Mode) : null;
        }
        catch (EntryPointNotFoundException)
        {
            return null;
        }
    }

    // A clone that is attached in place of its original may get the same device number, but never the same sequence number.
    private static string DiskSequenceOf(ulong device)
    {
        string path = ResolveLinks(new DirectoryInfo($"/sys/dev/block/{device >> 32}:{(uint)device}"));
        string[] ofDiskOrParent = [$"{path}/diskseq", $"{path}/../diskseq"];
        return ofDiskOrParent.Where(File.Exists).Select(File.ReadAllText).FirstOrDefault("");
    }

    private static string ResolveLinks(DirectoryInfo directory)
    {
        var resolved = new DirectoryInfo(directory.Parent is { } parent ? Path.Combine(ResolveLinks(parent), directory.Name) : directory.FullName);
        return resolved.LinkTarget is null ? resolved.FullName : ResolveLinks((DirectoryInfo)resolved.ResolveLinkTarget(returnFinalTarget: true)!);
    }

    private static bool TryIdentify(SafeFileHandle file, out Identity identity)
    {
        bool isHeld = false;
        try
        {
            file.DangerousAddRef(ref isHeld);
            int descriptor = (int)file.DangerousGetHandle();
            return OperatingSystem.IsMacOS()
                ? TryIdentifyOnMac(descriptor, null, out identity)
                : TryIdentify(descriptor, "", LinuxStatus.EmptyPath, out identity);
        }
        finally
        {
            if (isHeld)
            {
                file.DangerousRelease();
            }
        }
    }

    private static bool TryIdentify(string path, out Identity identity) => OperatingSystem.IsMacOS()
        ? TryIdentifyOnMac(-1, path, out identity)
        : TryIdentify(LinuxStatus.CurrentDirectory, path, 0, out identity);

    private static bool TryIdentify(int descriptor, string path, int flags, out Identity identity)
    {
        LinuxStatus status = default;
        bool isKnown = GetStatus(descriptor, path, flags, LinuxStatus.InodeWanted, &status) == 0;
        identity = new Identity(((ulong)status.DeviceMajor << 32) | status.DeviceMinor, status.Inode);
        return isKnown;
    }

    private static bool TryIdentifyOnMac(int descriptor, string? path, out Identity identity)
    {
        MacStatus status = default;
        int result = (path, RuntimeInformation.ProcessArchitecture) switch
        {
            (null, Architecture.X64) => GetStatusOnIntelMac(descriptor, &status),
            (null, _) => GetStatusOnMac(descriptor, &status),
            (_, Architecture.X64) => GetStatusOnIntelMac(path, &status),
            _ => GetStatusOnMac(path, &status),
        };
        identity = new Identity(status.Device, status.Inode);
        return result == 0;
    }

    [LibraryImport(CLibrary, EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetStatus(int directory, string path, int flags, uint wanted, LinuxStatus* status);

    [LibraryImport(CLibrary, EntryPoint = "stat", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetStatusOnMac(string path, MacStatus* status);

    [LibraryImport(CLibrary, EntryPoint = "fstat")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetStatusOnMac(int descriptor, MacStatus* status);

    // On Intel Macs, the unsuffixed functions use 32-bit inodes.
    [LibraryImport(CLibrary, EntryPoint = "stat$INODE64", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetStatusOnIntelMac(string path, MacStatus* status);

    [LibraryImport(CLibrary, EntryPoint = "fstat$INODE64")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetStatusOnIntelMac(int descriptor, MacStatus* status);

    private readonly record struct Identity(ulong Device, ulong Inode);

    /// <summary>struct statx, which has the same layout on every architecture.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct LinuxStatus
    {
        public const int CurrentDirectory = -100; // AT_FDCWD
        public const int EmptyPath = 0x1000; // AT_EMPTY_PATH: of the descriptor itself
        public const uint InodeWanted = 0x100; // STATX_INO
        public const uint BirthWanted = 0x800; // STATX_BTIME
        public const uint OwnerWanted = 0x1a; // STATX_MODE | STATX_UID | STATX_GID
        public const ulong MountRoot = 0x2000; // STATX_ATTR_MOUNT_ROOT

        [FieldOffset(8)]
        public ulong Attributes;

        [FieldOffset(20)]
        public uint User;

        [FieldOffset(24)]
        public uint Group;

        [FieldOffset(28)]
        public ushort Mode;

        [FieldOffset(32)]
        public ulong Inode;

        [FieldOffset(80)]
        public long BirthSeconds;

        [FieldOffset(88)]
        public uint BirthNanoseconds;

        [FieldOffset(136)]
        public uint DeviceMajor;

        [FieldOffset(140)]
        public uint DeviceMinor;
    }

    /// <summary>struct stat of macOS with 64-bit inodes.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 144)]
    private struct MacStatus
    {
        [FieldOffset(0)]
        public uint Device;

        [FieldOffset(8)]
        public ulong Inode;
    }
}
