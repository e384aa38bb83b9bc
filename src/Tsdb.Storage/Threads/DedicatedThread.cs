namespace Tsdb.Storage.Threads;

/// <summary>Runs long CPU-bound background work on a dedicated thread. Safe for concurrent use.</summary>
/// <remarks>
/// On the thread pool, a flush and a compaction would occupy both workers of a 2-core machine and block requests. Dedicated threads share the CPUs with the
/// pool instead.
/// </remarks>
internal static class DedicatedThread
{
    /// <summary>Runs work on a new thread, which ends with it.</summary>
    /// <returns>A task with the work's result or exception.</returns>
    public static Task<T> RunAsync<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning | TaskCreationOptions.DenyChildAttach, TaskScheduler.Default);

    /// <inheritdoc cref="RunAsync{T}"/>
    public static Task RunAsync(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning | TaskCreationOptions.DenyChildAttach, TaskScheduler.Default);
}
