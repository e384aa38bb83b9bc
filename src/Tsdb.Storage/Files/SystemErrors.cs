namespace Tsdb.Storage.Files;

/// <summary>Classifies operating system errors. The runtime stores the Windows error code, or errno elsewhere, in the exception's HResult.</summary>
internal static class SystemErrors
{
    private const int WindowsAccessDenied = unchecked((int)0x80070005);
    private const int WindowsSharingViolation = unchecked((int)0x80070020);
    private const int WindowsLockViolation = unchecked((int)0x80070021);
    private const int WindowsHandleDiskFull = unchecked((int)0x80070027);
    private const int WindowsDiskFull = unchecked((int)0x80070070);

    private const int WindowsBadChecksum = unchecked((int)0x80070017);
    private const int WindowsSectorNotFound = unchecked((int)0x8007001B);
    private const int WindowsReadFault = unchecked((int)0x8007001E);
    private const int WindowsDeviceError = unchecked((int)0x8007045D);
    private const int WindowsFileCorrupt = unchecked((int)0x80070570);
    private const int WindowsDiskCorrupt = unchecked((int)0x80070571);

    private const int InputOutput = 5; // EIO, the same number on Linux, macOS and the BSDs
    private const int LinuxBadMessage = 74;    // EBADMSG: a checksum of XFS or ext4 does not match
    private const int LinuxNeedsCleaning = 117; // EUCLEAN: corrupt file system metadata
    private const int NoSpace = 28; // ENOSPC, the same number on Linux, macOS and the BSDs
    private const int LinuxQuotaExceeded = 122;
    private const int BsdQuotaExceeded = 69;
    private const int LinuxWouldBlock = 11;
    private const int BsdWouldBlock = 35;

    /// <summary>Returns true if the disk is full or the user's quota is exceeded.</summary>
    public static bool IsDiskFull(IOException error)
    {
        if (OperatingSystem.IsWindows())
        {
            return error.HResult is WindowsDiskFull or WindowsHandleDiskFull;
        }

        return error.HResult == NoSpace || error.HResult == (OperatingSystem.IsLinux() ? LinuxQuotaExceeded : BsdQuotaExceeded);
    }

    /// <summary>Returns true if a rename may have failed on Windows because a file is in use.</summary>
    public static bool MayBeInUseOnWindows(IOException error) => error.HResult is WindowsAccessDenied or WindowsSharingViolation or WindowsLockViolation;

    /// <summary>
    /// Converts access denial to the <see cref="IOException"/> that IFileSystem specifies. Windows often denies access only because a file is in use.
    /// </summary>
    public static IOException ToIOException(UnauthorizedAccessException denied) => new(denied.Message, denied) { HResult = denied.HResult };

    /// <summary>Runs a call, converting access denial to an <see cref="IOException"/>.</summary>
    public static T Translated<T>(Func<T> call)
    {
        try
        {
            return call();
        }
        catch (UnauthorizedAccessException denied)
        {
            throw ToIOException(denied);
        }
    }

    /// <inheritdoc cref="Translated{T}"/>
    public static void Translated(Action call)
    {
        try
        {
            call();
        }
        catch (UnauthorizedAccessException denied)
        {
            throw ToIOException(denied);
        }
    }

    /// <summary>Returns true for a media error: a bad sector or a file system checksum mismatch.</summary>
    public static bool IsUnreadable(IOException error)
    {
        if (OperatingSystem.IsWindows())
        {
            return error.HResult is WindowsBadChecksum or WindowsSectorNotFound or WindowsReadFault or WindowsDeviceError or WindowsFileCorrupt
                or WindowsDiskCorrupt;
        }

        return error.HResult == InputOutput || (OperatingSystem.IsLinux() && error.HResult is LinuxBadMessage or LinuxNeedsCleaning);
    }

    /// <summary>Returns true if the file is already open exclusively.</summary>
    public static bool IsSharingViolation(IOException error) => OperatingSystem.IsWindows()
        ? error.HResult is WindowsSharingViolation or WindowsLockViolation
        : error.HResult == (OperatingSystem.IsLinux() ? LinuxWouldBlock : BsdWouldBlock);
}
