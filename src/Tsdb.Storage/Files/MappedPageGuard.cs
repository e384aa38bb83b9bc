using System.Runtime.InteropServices;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Files;

/// <summary>
/// Keeps the process alive when a page of a mapped file is unreadable. The page then reads as zeros, and <see cref="LostPages"/> counts it. Safe for concurrent
/// use.
/// </summary>
/// <remarks>
/// Linux raises SIGBUS for such a read, which terminates a .NET process. This class installs a handler ahead of the runtime's (docs/decisions/0024), at no cost
/// for normal reads. If installation fails, <see cref="UnavailableReason"/> gives the reason and everything else still works.
/// </remarks>
internal static unsafe partial class MappedPageGuard
{
    private const string CLibrary = "libc";
    private const int MaxMappings = 1 << 18; // 4 times the default vm.max_map_count

    // The handler's table. Header: entry count, page size, previous handler, address of the lost-page counter. Each entry: start address, end address,
    // lost-page count.
    private const int HeaderWords = 8;
    private const int EntryWords = 4;
    private const int EndWord = 1;
    private const int LostWord = 2;
    private const int PageSizeWord = 1;
    private const int PreviousHandlerWord = 2;
    private const int LostPagesWord = 3;

    // struct sigaction of glibc and musl: handler, 128-byte mask, flags, restorer.
    private const int ActionBytes = 152;
    private const int ActionFlagsOffset = 136;
    private const int WithInformation = 4; // SA_SIGINFO
    private const int BusError = 7;        // SIGBUS
    private const int Ignore = 1;          // SIG_IGN; SIG_DFL is 0

    private const int Read = 1;    // PROT_READ
    private const int Write = 2;   // PROT_WRITE
    private const int Execute = 4; // PROT_EXEC
    private const int PrivateAnonymous = 0x22;

    private static readonly Lock Gate = new(); // guards the table entries and the free list
    private static readonly Stack<int> Free = [];
    private static readonly long* Table = (long*)NativeMemory.AllocZeroed(HeaderWords + (EntryWords * MaxMappings), sizeof(long));

    /// <summary>The reason that the guard could not be installed; null if it is active.</summary>
    public static string? UnavailableReason { get; } = Install();

    /// <summary>Registers a mapping.</summary>
    /// <returns>A handle for <see cref="Unregister"/>; -1 if the mapping is not guarded.</returns>
    public static int Register(byte* start, long lengthBytes)
    {
        if (UnavailableReason is not null)
        {
            return -1;
        }

        lock (Gate)
        {
            if (!Free.TryPop(out int mapping))
            {
                mapping = (int)Table[0];
                if (mapping == MaxMappings)
                {
                    return -1;
                }
            }

            // Write the end address last, so that an incomplete entry matches no address.
            *(StartOf(mapping) + LostWord) = 0;
            Volatile.Write(ref *StartOf(mapping), (long)start);
            Volatile.Write(ref *(StartOf(mapping) + EndWord), (long)start + lengthBytes);
            Volatile.Write(ref *Table, Math.Max(*Table, mapping + 1));
            return mapping;
        }
    }

    /// <summary>Returns the number of lost pages of a mapping.</summary>
    public static long LostPagesOf(int mapping) => mapping < 0 ? 0 : Volatile.Read(ref *(StartOf(mapping) + LostWord));

    /// <summary>Unregisters a mapping. Must be called before its address range can be reused.</summary>
    public static void Unregister(int mapping)
    {
        if (mapping < 0)
        {
            return;
        }

        lock (Gate)
        {
            Volatile.Write(ref *(StartOf(mapping) + EndWord), 0);
            Free.Push(mapping);
        }
    }

    private static long* StartOf(int mapping) => Table + HeaderWords + (EntryWords * mapping);

    private static string? Install()
    {
        ReadOnlySpan<byte> code = MappedPageHandler.CodeFor(RuntimeInformation.ProcessArchitecture);
        if (!OperatingSystem.IsLinux() || code.IsEmpty)
        {
            return $"the SIGBUS handler is not supported on {RuntimeInformation.RuntimeIdentifier}";
        }

        try
        {
            byte* action = stackalloc byte[ActionBytes];
            if (ChangeAction(BusError, null, action) != 0)
            {
                return $"the SIGBUS handler cannot be read ({Marshal.GetLastPInvokeErrorMessage()})";
            }

            byte* handler = Allocate(null, (nuint)Environment.SystemPageSize, Read | Write, PrivateAnonymous, -1, 0);
            if ((nint)handler == -1)
            {
                return $"memory for the SIGBUS handler cannot be allocated ({Marshal.GetLastPInvokeErrorMessage()})";
            }

            code.CopyTo(new Span<byte>(handler, code.Length));
            *(long**)(handler + code.Length - sizeof(long)) = Table;
            Table[PageSizeWord] = Environment.SystemPageSize;
            Table[PreviousHandlerWord] = *(ulong*)action > Ignore ? *(long*)action : FindAbort(); // Native AOT installs no handler
            Table[LostPagesWord] = (long)LostPages.Counter;
            if (Protect(handler, (nuint)Environment.SystemPageSize, Read | Execute) != 0)
            {
                return $"the system forbids executable memory ({Marshal.GetLastPInvokeErrorMessage()})";
            }

            *(byte**)action = handler;
            *(int*)(action + ActionFlagsOffset) |= WithInformation;
            return ChangeAction(BusError, action, null) == 0 ? null : $"the SIGBUS handler cannot be installed ({Marshal.GetLastPInvokeErrorMessage()})";
        }
        catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
        {
            return "the C library lacks a required function";
        }
    }

    private static nint FindAbort() => NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "abort");

    [LibraryImport(CLibrary, EntryPoint = "sigaction", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int ChangeAction(int signal, byte* action, byte* previous);

    [LibraryImport(CLibrary, EntryPoint = "mmap", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial byte* Allocate(byte* address, nuint lengthBytes, int protection, int flags, int file, long offset);

    [LibraryImport(CLibrary, EntryPoint = "mprotect", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Protect(byte* address, nuint lengthBytes, int protection);
}
