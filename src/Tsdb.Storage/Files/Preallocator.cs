using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Tsdb.Storage.Files;

/// <summary>Preallocates disk space for files. Safe for concurrent use.</summary>
/// <remarks>.NET preallocates only at file creation, so this calls fallocate(2) on Linux. Other systems do not preallocate.</remarks>
internal static partial class Preallocator
{
    private const string CLibrary = "libc";
    private const int Interrupted = 4;           // EINTR
    private const int NotImplemented = 38;       // ENOSYS
    private const int NotSupported = 95;         // EOPNOTSUPP

    private static volatile bool _isMissing = !OperatingSystem.IsLinux();

    /// <summary>Extends a file with allocated, zero-filled space. Returns false, leaving the file unchanged, if this is unsupported.</summary>
    /// <exception cref="IOException">The disk is full or an I/O error occurred.</exception>
    public static bool TryExtend(SafeFileHandle file, string path, long offsetBytes, long lengthBytes)
    {
        if (_isMissing)
        {
            return false;
        }

        try
        {
            while (Allocate(file, mode: 0, offsetBytes, lengthBytes) != 0)
            {
                int error = Marshal.GetLastPInvokeError();
                if (error is NotImplemented or NotSupported)
                {
                    return false;
                }

                if (error != Interrupted)
                {
                    throw new IOException($"{path} cannot be extended: {Marshal.GetPInvokeErrorMessage(error)}.", error);
                }
            }

            return true;
        }
        catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
        {
            _isMissing = true;
            return false;
        }
    }

    // fallocate64 takes 64-bit offsets on every architecture; plain fallocate does not.
    [LibraryImport(CLibrary, EntryPoint = "fallocate64", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Allocate(SafeFileHandle file, int mode, long offset, long length);
}
