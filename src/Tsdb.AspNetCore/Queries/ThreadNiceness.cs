using System.Runtime.InteropServices;

namespace Tsdb.AspNetCore.Queries;

/// <summary>Permanently lowers a thread's scheduling priority.</summary>
/// <remarks>
/// On Linux the runtime ignores <see cref="Thread.Priority"/>, and lowering a nice value again requires privileges, so the change cannot be undone.
/// </remarks>
internal static partial class ThreadNiceness
{
    // Each nice step changes the share by about 25%: at nice 15 a thread gets 3% of a core contended by a nice 0 thread, and all of an idle core.
    private const int LowNice = 15;
    private const int OneThread = 0; // PRIO_PROCESS, which on Linux names a thread

    // Links to PROCESS/task/THREAD. Only newer C libraries have gettid.
    private const string CurrentThread = "/proc/thread-self";

    /// <summary>The calling thread's ID, for <see cref="Lower"/>; 0 if it is unavailable or the OS is not Linux.</summary>
    public static int CurrentThreadId()
    {
        try
        {
            return OperatingSystem.IsLinux() && int.TryParse(Path.GetFileName(new FileInfo(CurrentThread).LinkTarget), out int number) ? number : 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    /// <summary>Lowers a thread's priority permanently.</summary>
    /// <param name="thread">A live thread.</param>
    /// <param name="threadId">Its <see cref="CurrentThreadId"/>.</param>
    public static void Lower(Thread thread, int threadId)
    {
        if (threadId == 0)
        {
            thread.Priority = ThreadPriority.BelowNormal;
            return;
        }

        // On failure the thread keeps its priority, which is harmless.
        _ = SetPriority(OneThread, (uint)threadId, LowNice);
    }

    [LibraryImport("libc", EntryPoint = "setpriority")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetPriority(int which, uint who, int priority);
}
