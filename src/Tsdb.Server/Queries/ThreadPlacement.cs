using System.Numerics;
using System.Runtime.InteropServices;

namespace Tsdb.Server.Queries;

/// <summary>Makes a thread that is about to be woken run on a different core than its caller.</summary>
/// <remarks>
/// Linux wakes a thread on its previous core or the waker's, and searches for an idle core only among those sharing a cache. In a VM without cache topology
/// none do, so two threads of a query share one core for milliseconds while another is idle, until the scheduler rebalances.
/// </remarks>
internal static unsafe partial class ThreadPlacement
{
    private const int OwnThread = 0;
    private const int MaskWords = 16; // 1,024 CPUs, the size of cpu_set_t

    private static readonly ulong[]? Allowed = ReadAllowed(); // null if affinity is unavailable or there is only one CPU

    /// <summary>
    /// Excludes the caller's core from a sleeping thread's affinity. On waking, the thread must first call <see cref="ResetAffinity"/>, because threads that
    /// it starts would inherit the restriction.
    /// </summary>
    /// <param name="threadId">The thread's <see cref="ThreadNiceness.CurrentThreadId"/>.</param>
    public static void ExcludeCallerCore(int threadId)
    {
        if (Allowed is null)
        {
            return;
        }

        int processor = GetProcessor();
        if (processor is < 0 or >= MaskWords * 64)
        {
            return;
        }

        ulong* others = stackalloc ulong[MaskWords];
        Allowed.CopyTo(new Span<ulong>(others, MaskWords));
        others[processor / 64] &= ~(1ul << (processor % 64));

        // On failure the scheduler places the thread, which is harmless.
        _ = SetAffinity(threadId, MaskWords * sizeof(ulong), others);
    }

    /// <summary>Restores the calling thread's affinity to that of the process.</summary>
    public static void ResetAffinity()
    {
        if (Allowed is not null)
        {
            fixed (ulong* mask = Allowed)
            {
                _ = SetAffinity(OwnThread, MaskWords * sizeof(ulong), mask);
            }
        }
    }

    private static ulong[]? ReadAllowed()
    {
        if (!OperatingSystem.IsLinux())
        {
            return null;
        }

        try
        {
            ulong[] allowed = new ulong[MaskWords];
            fixed (ulong* mask = allowed)
            {
                bool isKnown = GetAffinity(OwnThread, MaskWords * sizeof(ulong), mask) == 0 && GetProcessor() >= 0;
                return isKnown && allowed.Sum(BitOperations.PopCount) > 1 ? allowed : null;
            }
        }
        catch (Exception missing) when (missing is DllNotFoundException or EntryPointNotFoundException)
        {
            return null;
        }
    }

    [LibraryImport("libc", EntryPoint = "sched_getcpu")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetProcessor();

    [LibraryImport("libc", EntryPoint = "sched_getaffinity")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetAffinity(int threadId, nuint maskBytes, ulong* mask);

    [LibraryImport("libc", EntryPoint = "sched_setaffinity")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetAffinity(int threadId, nuint maskBytes, ulong* mask);
}
