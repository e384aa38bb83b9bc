using System.Diagnostics;
using Tsdb.Model.Errors;

namespace Tsdb.AspNetCore.Queries;

/// <summary>
/// The pool of query threads, separate from the threads that serve requests and writes. A thread on a long query is throttled, so that ingestion keeps its CPU
/// share. Safe for concurrent use; dispose it after the last query.
/// </summary>
/// <param name="time">The clock for detecting long queries.</param>
/// <param name="clock">Measures a thread's work time; null to use wall-clock time.</param>
internal sealed class QueryThreads(TimeProvider time, ThreadClock? clock = null) : IDisposable
{
    /// <summary>How long a query runs before it is throttled. Dashboard queries take less.</summary>
    public static readonly TimeSpan ThrottleAfter = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly LongQueryThrottle _throttle = new(time, static () => Environment.CpuUsage.TotalTime, Environment.ProcessorCount);
    private readonly Lock _gate = new();
    private readonly Stack<QueryThread> _idle = new();     // guarded by _gate
    private readonly Stack<QueryThread> _idleThrottled = new(); // guarded by _gate; these run only throttled work
    private bool _isDisposed; // guarded by _gate

    /// <summary>Runs work on a dedicated thread.</summary>
    /// <param name="work">The work.</param>
    /// <param name="onLongRunning">Called, on any thread, when the work has taken longer than <see cref="ThrottleAfter"/>.</param>
    /// <param name="isThrottled">True to throttle the work from the start.</param>
    /// <returns>A task with the work's result or exception.</returns>
    /// <exception cref="UnavailableException">No thread can be started.</exception>
    public Task<T> RunAsync<T>(Func<T> work, Action onLongRunning, bool isThrottled = false)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        QueryThread thread = TryRent(isThrottled, out Exception? failure) ?? throw new UnavailableException(
            "Cannot start a query thread: the thread limit of the process, user or container is reached, or the system is out of memory.",
            RetryAfter,
            failure);
        Activity? trace = Activity.Current;
        thread.Start(() => Complete(work, done, trace), onLongRunning);
        return done.Task;
    }

    /// <summary>Starts part of a query's work on another query thread, or on the thread pool if none is available.</summary>
    /// <param name="work">The work; it must not throw.</param>
    /// <param name="isThrottled">True if the query is throttled.</param>
    public void RunHelper(IThreadPoolWorkItem work, bool isThrottled)
    {
        if (TryRent(isThrottled, out _) is { } thread)
        {
            thread.Start(work.Execute);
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
            idle = [.. _idle, .. _idleThrottled];
            _idle.Clear();
            _idleThrottled.Clear();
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
    private QueryThread? TryRent(bool isThrottled, out Exception? failure)
    {
        failure = null;
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if ((isThrottled ? _idleThrottled : _idle).TryPop(out QueryThread? idle))
            {
                return idle;
            }
        }

        try
        {
            return new QueryThread(time, isThrottled, _throttle, TryKeep, clock);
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
            Stack<QueryThread> idle = thread.IsThrottled ? _idleThrottled : _idle;
            if (_isDisposed || idle.Count >= 2 * Environment.ProcessorCount)
            {
                return false;
            }

            idle.Push(thread);
            return true;
        }
    }
}
