using Microsoft.Win32.SafeHandles;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Detects whether any other thread of this process is running. Not thread-safe.</summary>
/// <remarks>On Linux this reads each thread's state from /proc. Elsewhere it checks only the thread pool.</remarks>
internal sealed class RunningThreads : IDisposable
{
    private const string TaskDirectory = "/proc/self/task";

    private readonly Dictionary<string, SafeFileHandle?> _threads = []; // null for ignored threads
    private readonly byte[] _status = new byte[128];
    private string? _lastRunning;

    /// <summary>Returns true if another thread is running or work items are queued.</summary>
    public bool Any()
    {
        if (ThreadPool.PendingWorkItemCount > 0)
        {
            return true;
        }

        if (!OperatingSystem.IsLinux())
        {
            ThreadPool.GetMaxThreads(out int all, out _);
            ThreadPool.GetAvailableThreads(out int idle, out _);
            return idle < all;
        }

        // The thread that was running last time usually still is, which saves reading the state of all others.
        if (_lastRunning is null || !IsRunning(_lastRunning))
        {
            string caller = Path.GetFileName(new DirectoryInfo("/proc/thread-self").LinkTarget!);
            _lastRunning = Directory.EnumerateDirectories(TaskDirectory).FirstOrDefault(thread => Path.GetFileName(thread) != caller && IsRunning(thread));
        }

        return _lastRunning is not null;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (SafeFileHandle? thread in _threads.Values)
        {
            thread?.Dispose();
        }
    }

    private bool IsRunning(string thread)
    {
        try
        {
            if (!_threads.TryGetValue(thread, out SafeFileHandle? file))
            {
                // Ignore background JIT compilation, which is independent of the servers.
                file = File.ReadAllText($"{thread}/comm").StartsWith(".NET Tiered", StringComparison.Ordinal) ? null : File.OpenHandle($"{thread}/stat");
                _threads.Add(thread, file);
            }

            if (file is null)
            {
                return false;
            }

            ReadOnlySpan<byte> status = _status.AsSpan(0, RandomAccess.Read(file, _status, fileOffset: 0));
            return status[(status.LastIndexOf((byte)')') + 2)..].StartsWith("R"u8);
        }
        catch (IOException)
        {
            _threads.Remove(thread, out SafeFileHandle? ended);
            ended?.Dispose();
            return false;
        }
    }
}
