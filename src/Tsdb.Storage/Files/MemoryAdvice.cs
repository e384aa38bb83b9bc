using System.Runtime.InteropServices;

namespace Tsdb.Storage.Files;

/// <summary>Wraps madvise(2). Failures are ignored, since the calls are only hints. Safe for concurrent use.</summary>
internal static unsafe partial class MemoryAdvice
{
    private const string CLibrary = "libc";
    private const int DoNotNeed = 4; // MADV_DONTNEED of Linux
    private const int HugePages = 14; // MADV_HUGEPAGE

    private static volatile bool _hasNoAdvice = !OperatingSystem.IsLinux(); // no hints on other systems

    /// <summary>
    /// Releases the pages of a read-only file mapping. Later or concurrent reads fault the same bytes back in from the page cache or the disk.
    /// </summary>
    /// <param name="start">The start of the mapping.</param>
    /// <param name="lengthBytes">Its length.</param>
    public static void ReleaseMapped(byte* start, long lengthBytes) => Advise(start, lengthBytes, DoNotNeed);

    /// <summary>Requests 2 MiB pages instead of 4 KiB pages for memory that will be filled, saving 511 page faults each.</summary>
    /// <param name="start">The start address, aligned to 2 MiB.</param>
    /// <param name="lengthBytes">Its length, a multiple of 2 MiB.</param>
    public static void UseHugePages(byte* start, long lengthBytes) => Advise(start, lengthBytes, HugePages);

    private static void Advise(byte* start, long lengthBytes, int advice)
    {
        if (_hasNoAdvice)
        {
            return;
        }

        try
        {
            _ = Advise(start, (nuint)lengthBytes, advice);
        }
        catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
        {
            _hasNoAdvice = true;
        }
    }

    [LibraryImport(CLibrary, EntryPoint = "madvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Advise(byte* start, nuint lengthBytes, int advice);
}
