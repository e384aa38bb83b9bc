using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Tsdb.Model.Files;

#pragma warning disable RS0030 // this directory implements IFileSystem on the operating system; all other code uses the interface

namespace Tsdb.Storage.Files;

/// <summary>An exclusive file lock: by sharing mode on Windows, by flock(2) elsewhere. It is released when the process exits for any reason.</summary>
/// <remarks>
/// The runtime takes the same flock for an unshared file, but continues silently if that fails or is disabled (<c>DOTNET_SYSTEM_IO_DISABLEFILELOCKING</c>). The
/// lock is therefore taken again, which is a no-op for its holder and fails for any other process.
/// </remarks>
internal sealed partial class PhysicalFileLock : IFileLock
{
    private const string CLibrary = "libc";
    private const int ExclusiveWithoutWaiting = 2 | 4; // LOCK_EX | LOCK_NB
    private const int Interrupted = 4;                 // EINTR

    private readonly FileStream _file;
    private readonly string _path;

    private PhysicalFileLock(FileStream file, string path)
    {
        _file = file;
        _path = path;
    }

    /// <inheritdoc/>
    public bool IsInPlace => FileIdentity.IsAtPath(_file.SafeFileHandle, _path);

    /// <summary>Locks a file, creating it if needed. Returns null if the lock is already held.</summary>
    /// <exception cref="IOException">The file cannot be locked.</exception>
    public static PhysicalFileLock? TryTake(string path, FileAccess access = FileAccess.ReadWrite)
    {
        FileStream file;
        try
        {
            file = SystemErrors.Translated(() => OwnerPermissions.CreateFile(path, FileMode.OpenOrCreate, access, FileShare.None));
        }
        catch (IOException error) when (SystemErrors.IsSharingViolation(error))
        {
            return null;
        }
        catch (IOException error) when (SystemErrors.IsUnreadable(error))
        {
            throw new UnreadableException(path, 0, error);
        }

        try
        {
            if (OperatingSystem.IsWindows() || TryLock(file.SafeFileHandle, path))
            {
                return new PhysicalFileLock(file, path);
            }

            file.Dispose();
            return null;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    private static bool TryLock(SafeFileHandle file, string path)
    {
        try
        {
            while (Lock(file, ExclusiveWithoutWaiting) != 0)
            {
                int error = Marshal.GetLastPInvokeError();
                var failure = new IOException($"{path} cannot be locked: {Marshal.GetPInvokeErrorMessage(error)}.", error);
                if (SystemErrors.IsSharingViolation(failure))
                {
                    return false;
                }

                if (error != Interrupted)
                {
                    throw failure;
                }
            }

            return true;
        }
        catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
        {
            throw new IOException($"{path} cannot be locked: flock is not available on this system.", missing);
        }
    }

    [LibraryImport(CLibrary, EntryPoint = "flock", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Lock(SafeFileHandle file, int operation);
}
