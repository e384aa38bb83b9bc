using System.Runtime;
using System.Runtime.InteropServices;

namespace Tsdb.AspNetCore.Queries;

/// <summary>Measures a thread's work time: its CPU time minus the process's JIT time. Only differences are meaningful. Safe for concurrent use.</summary>
/// <remarks>
/// Neither waiting for a CPU on a busy machine nor JIT compilation after startup should make a query long. JIT time covers all threads, so a query may briefly
/// appear shorter than it is.
/// </remarks>
#pragma warning disable CA1852 // tests subclass it
internal partial class ThreadClock
#pragma warning restore CA1852
{
    // The Linux ID of a thread's CPU clock: the inverted thread ID, above 3 bits for "scheduled time" and "per thread".
    private const int KindBits = 3;
    private const int ScheduledThread = 6;

    /// <summary>Returns a thread's work time; null if the OS does not report it.</summary>
    /// <param name="threadId">The <see cref="ThreadNiceness.CurrentThreadId"/> of a live thread.</param>
    public virtual unsafe TimeSpan? GetWorkTime(int threadId)
    {
        nint* time = stackalloc nint[2]; // seconds and nanoseconds
        return threadId != 0 && GetTime((~threadId << KindBits) | ScheduledThread, time) == 0
            ? TimeSpan.FromSeconds(time[0]) + TimeSpan.FromMicroseconds(time[1] / 1000) - JitInfo.GetCompilationTime()
            : null;
    }

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static unsafe partial int GetTime(int clock, nint* time);
}
