using System.Diagnostics;
using System.Runtime;
using System.Runtime.InteropServices;

namespace Tsdb.AspNetCore.Queries;

/// <summary>The clocks that scheduling reads. Only differences are meaningful. Safe for concurrent use.</summary>
/// <remarks>It is independent of the host's <see cref="TimeProvider"/>, because CPU time can only be compared with real time.</remarks>
#pragma warning disable CA1852 // tests subclass it
internal partial class CpuClock
#pragma warning restore CA1852
{
    private const nint CurrentWindowsThread = -2;

    private static readonly int ThreadClockId = OperatingSystem.IsMacOS() ? 16 : OperatingSystem.IsFreeBSD() ? 14 : 3; // CLOCK_THREAD_CPUTIME_ID

    /// <summary>Changes with the OS's timer interrupt, every 1 to 16 ms. It is cheap enough to read for every series.</summary>
    public virtual long Tick => Environment.TickCount64;

    /// <summary>Monotonic time.</summary>
    public virtual TimeSpan Now => Stopwatch.GetElapsedTime(0);

    /// <summary>The CPU time of all threads.</summary>
    public virtual TimeSpan ProcessTime => Environment.CpuUsage.TotalTime;

    /// <summary>The calling thread's CPU time, less JIT compilation. That is measured in real time, so this can decrease.</summary>
    public virtual TimeSpan ThreadTime => ReadThreadTime() - JitInfo.GetCompilationTime(currentThread: true);

    /// <summary>Blocks for the whole milliseconds of a duration, or until canceled.</summary>
    public virtual void Sleep(TimeSpan duration, CancellationToken stop) => stop.WaitHandle.WaitOne(duration);

    private static unsafe TimeSpan ReadThreadTime()
    {
        if (OperatingSystem.IsWindows())
        {
            return GetThreadTimes(CurrentWindowsThread, out _, out _, out long kernel, out long user) != 0 ? new TimeSpan(kernel + user) : default;
        }

        nint* time = stackalloc nint[2]; // seconds and nanoseconds
        return GetTime(ThreadClockId, time) == 0 ? TimeSpan.FromSeconds(time[0]) + TimeSpan.FromMicroseconds(time[1] / 1000) : default;
    }

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static unsafe partial int GetTime(int clock, nint* time);

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int GetThreadTimes(nint thread, out long created, out long exited, out long kernel, out long user);
}
