using System.Runtime.InteropServices;

namespace Tsdb.Storage.Files;

/// <summary>Creates hard links. Safe for concurrent use.</summary>
/// <remarks>.NET has no API for this, so it calls link(2), or CreateHardLink on Windows.</remarks>
internal static partial class HardLink
{
    private const string CLibrary = "libc";

    private const int NotPermitted = 1;      // EPERM: links are unsupported, or another user owns the file
    private const int NoSuchFile = 2;        // ENOENT, and the same number on Windows
    private const int OtherDevice = 18;      // EXDEV
    private const int TooManyLinks = 31;     // EMLINK
    private const int LinuxNotSupported = 95; // EOPNOTSUPP
    private const int BsdNotSupported = 45;

    private const int WindowsInvalidFunction = 1; // links are unsupported
    private const int WindowsOtherDevice = 17;
    private const int WindowsNotSupported = 50;
    private const int WindowsTooManyLinks = 1142;

    /// <summary>See <see cref="Model.Files.IFileSystem.TryLink"/>.</summary>
    public static bool TryCreate(string path, string newPath)
    {
        bool isWindows = OperatingSystem.IsWindows();
        if (isWindows ? CreateHardLink(newPath, path, 0) : Link(path, newPath) == 0)
        {
            return true;
        }

        int error = Marshal.GetLastPInvokeError();
        if (isWindows ? CannotShareOnWindows(error) : CannotShare(error))
        {
            return false;
        }

        string reason = Marshal.GetPInvokeErrorMessage(error);
        throw error == NoSuchFile
            ? new FileNotFoundException($"{path} cannot be linked to {newPath}: {reason}.", path)
            : new IOException($"{path} cannot be linked to {newPath}: {reason}.", isWindows ? unchecked((int)0x80070000) | error : error);
    }

    private static bool CannotShare(int error) =>
        error is NotPermitted or OtherDevice or TooManyLinks || error == (OperatingSystem.IsLinux() ? LinuxNotSupported : BsdNotSupported);

    private static bool CannotShareOnWindows(int error) =>
        error is WindowsInvalidFunction or WindowsOtherDevice or WindowsNotSupported or WindowsTooManyLinks;

    [LibraryImport(CLibrary, EntryPoint = "link", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Link(string path, string newPath);

    [LibraryImport("kernel32", EntryPoint = "CreateHardLinkW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool CreateHardLink(string newPath, string path, nint security);
}
