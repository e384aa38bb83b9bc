using System.Runtime.InteropServices;

namespace Tsdb.AspNetCore.Transport;

/// <summary>Derives the connection limit from the open-file limit: each connection uses a descriptor, and running out crashes the process.</summary>
internal static partial class OpenFileLimit
{
    // The runtime and assemblies use about 250 descriptors; the rest are for blocks and the WAL.
    private const long ReservedFiles = 512;

    /// <summary>The open-file limit; null if there is none. The runtime has raised the soft limit to the hard one.</summary>
    public static long? Read()
    {
        int resource = OperatingSystem.IsLinux() ? 7 : 8; // RLIMIT_NOFILE
        return !OperatingSystem.IsWindows() && GetLimit(resource, out Limit limit) == 0 ? (long)Math.Min(limit.Soft, long.MaxValue) : null;
    }

    /// <summary>Returns the connection limit that leaves enough descriptors for everything else; half of them if the file limit is low.</summary>
    /// <param name="files">The open-file limit.</param>
    /// <param name="configured">The configured connection limit.</param>
    public static long ConnectionsOf(long? files, long configured) =>
        files is { } limit ? Math.Min(configured, Math.Max(limit - Math.Max(ReservedFiles, limit / 4), limit / 2)) : configured;

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetLimit(int resource, out Limit limit);

    [StructLayout(LayoutKind.Sequential)]
    private readonly struct Limit
    {
        public readonly ulong Soft;
        public readonly ulong Hard;
    }
}
