using System.Runtime.InteropServices;

namespace Tsdb.Storage.Files;

/// <summary>Returns free memory of the C heap, which the runtime and the JIT use, to the operating system. Safe for concurrent use.</summary>
internal static partial class NativeHeap
{
    private const string CLibrary = "libc";

    private static volatile bool _canTrim = OperatingSystem.IsLinux();

    /// <summary>Releases free pages; does nothing if libc lacks malloc_trim.</summary>
    public static void Trim()
    {
        if (!_canTrim)
        {
            return;
        }

        try
        {
            _ = TrimHeap(keptBytes: 0);
        }
        catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
        {
            _canTrim = false; // not glibc
        }
    }

    [LibraryImport(CLibrary, EntryPoint = "malloc_trim")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int TrimHeap(nuint keptBytes);
}
