using System.Diagnostics;
using Tsdb.Model.Errors;

namespace Tsdb.AspNetCore.Queries;

/// <summary>The pool of query threads, separate from those that serve requests and writes. Safe for concurrent use; dispose it after the last query.</summary>
internal sealed class QueryThreads(CpuClock clock) : IDisposable
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly QueryScheduler _scheduler = new(clock, Environment.ProcessorCount);
    private readonly Lock _gate = new();
    private readonly Stack<QueryThread> _idle = new(); // guarded by _gate
    private bool _isDisposed; // guarded by _gate

    /// <inheritdoc cref="QueryScheduler.Charge"/>
    public TimeSpan Charge(QueryPriority priority, TimeSpan cpuTime) => _scheduler.Charge(priority, cpuTime);

    /// <summary>Runs work on a dedicated thread.</summary>
    /// <param name="work">The work.</param>
    /// <param name="account">The account of its query.</param>
    /// <returns>A task with the work's result or exception.</returns>
    /// <exception cref="UnavailableException">No thread can be started.</exception>
    public Task<T> RunAsync<T>(Func<T> work, CpuAccount account)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        QueryThread thread = TryRent(out Exception? failure) ?? throw new UnavailableException(
            "Cannot start a query thread: the thread limit of the process, user or container is reached, or the system is out of memory.",
            RetryAfter,
            failure);
        Activity? trace = Activity.Current;
        thread.Start(() => Complete(work, done, trace), account);
        return done.Task;
    }

    /// <summary>Starts part of a query's work on another query thread, or on the thread pool if none is available.</summary>
    /// <param name="work">The work; it must not throw.</param>
    /// <param name="account">The account of its query.</param>
    public void RunHelper(IThreadPoolWorkItem work, CpuAccount account)
    {
        if (TryRent(out _) is { } thread)
        {
            thread.Start(work.Execute, account);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        QueryThread[] idle;
        lock (_gate)
        {
            _isDisposed = true;
            idle = [.. _idle];
            _idle.Clear();
        }

        foreach (QueryThread thread in idle)
        {
            thread.Dispose();
        }
    }

    private static void Complete<T>(Func<T> work, TaskCompletionSource<T> done, Activity? trace)
    {
        Activity.Current = trace; // otherwise the thread would stay in the trace of the request that started it
        try
        {
            done.SetResult(work());
        }
        catch (OperationCanceledException canceled)
        {
            done.SetCanceled(canceled.CancellationToken);
        }
        catch (Exception error)
        {
            done.SetException(error);
        }
    }

    // The most recently used thread has the warmest caches.
    private QueryThread? TryRent(out Exception? failure)
    {
        failure = null;
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (_idle.TryPop(out QueryThread? idle))
            {
                return idle;
            }
        }

        try
        {
            return new QueryThread(clock, _scheduler, TryKeep);
        }
        catch (Exception error) when (error is OutOfMemoryException or ThreadStartException) // which one is thrown depends on the OS
        {
            failure = error;
            return null;
        }
    }

    private bool TryKeep(QueryThread thread)
    {
        lock (_gate)
        {
            if (_isDisposed || _idle.Count >= 4 * Environment.ProcessorCount)
            {
                return false;
            }

            _idle.Push(thread);
            return true;
        }
    }
}
