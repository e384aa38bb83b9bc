using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Tsdb.Storage.Files;

/// <summary>Fsyncs files and directories. Safe for concurrent use.</summary>
/// <remarks>
/// .NET can fsync a file, but not a directory, and lacks fdatasync, which saves a journal write when the length is unchanged. Both are called in libc where
/// available. On macOS, .NET silently skips the flush on volumes without F_FULLFSYNC, so <see cref="MacSync"/> is used instead.
/// </remarks>
internal static partial class DiskSync
{
    private const string CLibrary = "libc";
    private const int OpenReadOnly = 0;
    private const int Interrupted = 4;       // EINTR
    private const int InvalidArgument = 22;  // EINVAL: directory fsync is unsupported

    private static volatile bool _hasNoDataSync = OperatingSystem.IsWindows(); // the .NET flush is equivalent on Windows
    private static volatile bool _hasNoDirectorySync = OperatingSystem.IsWindows(); // NTFS journals directory entries

    /// <summary>Makes a file's data and length durable.</summary>
    public static void SyncFile(SafeFileHandle file, string path)
    {
        if (_hasNoDataSync)
        {
            RandomAccess.FlushToDisk(file);
            return;
        }

        try
        {
            Check(OperatingSystem.IsLinux() ? Run(() => DataSync(file)) : SyncWhole(file), path);
        }
        catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
        {
            _hasNoDataSync = true;
            RandomAccess.FlushToDisk(file);
        }
    }

    /// <summary>Makes a directory's entries durable.</summary>
    public static void SyncDirectory(string path)
    {
        if (_hasNoDirectorySync)
        {
            return;
        }

        try
        {
            SyncOpened(path);
        }
        catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
        {
            _hasNoDirectorySync = true; // no portable fallback; rely on the system's write ordering
        }
    }

    private static void SyncOpened(string path)
    {
        int descriptor = -1;
        Check(Run(() => descriptor = Open(path, OpenReadOnly)), path);
        using var directory = new SafeFileHandle(descriptor, ownsHandle: true);
        int error = SyncWhole(directory);
        if (error != InvalidArgument)
        {
            Check(error, path);
        }
    }

    private static int SyncWhole(SafeFileHandle file) =>
        OperatingSystem.IsMacOS() ? MacSync.Run(command => Run(() => Control(file, command)), () => Run(() => Sync(file))) : Run(() => Sync(file));

    // Runs a call that returns a negative value on failure, retrying on EINTR. Returns errno, or 0.
    private static int Run(Func<int> call)
    {
        while (call() < 0)
        {
            int error = Marshal.GetLastPInvokeError();
            if (error != Interrupted)
            {
                return error;
            }
        }

        return 0;
    }

    private static void Check(int error, string path)
    {
        if (error != 0)
        {
            throw new IOException($"{path} cannot be synced to disk: {Marshal.GetPInvokeErrorMessage(error)}.", error);
        }
    }

    [LibraryImport(CLibrary, EntryPoint = "fdatasync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int DataSync(SafeFileHandle file);

    [LibraryImport(CLibrary, EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Sync(SafeFileHandle file);

    // The commands used here take no variadic arguments.
    [LibraryImport(CLibrary, EntryPoint = "fcntl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(SafeFileHandle file, int command);

    [LibraryImport(CLibrary, EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Open(string path, int flags);
}
