using System.Diagnostics;
using Tsdb.Model.Errors;

namespace Tsdb.Server.Queries;

/// <summary>
/// The threads queries are evaluated on: never those that take requests and writes. One that works on a query for long is slowed down, so that ingest
/// keeps its share of the processors. Safe for concurrent use; dispose it when no query runs any more.
/// </summary>
/// <param name="time">Says what is long.</param>
/// <param name="clock">Says how long a thread has worked; null when all time counts.</param>
internal sealed class QueryThreads(TimeProvider time, ThreadClock? clock = null) : IDisposable
{
    /// <summary>How long a query may use a processor like anybody else: dashboards are drawn in less.</summary>
    public static readonly TimeSpan FullSpeed = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly BackgroundPace _pace = new(time, static () => Environment.CpuUsage.TotalTime, Environment.ProcessorCount);
    private readonly Lock _gate = new();
    private readonly Stack<QueryThread> _idle = new();     // guarded by _gate
    private readonly Stack<QueryThread> _idleSlow = new(); // guarded by _gate; these only help with what has taken long already
    private bool _isDisposed; // guarded by _gate

    /// <summary>Does some work on a thread of its own.</summary>
    /// <param name="work">The work.</param>
    /// <param name="becomesLong">Called, on any thread, when the work has taken longer than <see cref="FullSpeed"/>.</param>
    /// <param name="isSlow">True for work that is slowed down from its start.</param>
    /// <returns>What the work returned or threw.</returns>
    /// <exception cref="UnavailableException">There is no thread to be had.</exception>
    public Task<T> RunAsync<T>(Func<T> work, Action becomesLong, bool isSlow = false)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        QueryThread thread = TryTake(isSlow, out Exception? refusal) ?? throw new UnavailableException(
            "No thread can be started for the query: this process, its user or its container has as many as it may, or memory is used up.",
            RetryAfter,
            refusal);
        Activity? trace = Activity.Current;
        thread.Start(() => Complete(work, done, trace), becomesLong);
        return done.Task;
    }

    /// <summary>Does a part of a query's work on another thread, without waiting for it; on one of the pool's where no other is to be had.</summary>
    /// <param name="work">The work; it must not throw.</param>
    /// <param name="isSlow">True when the query has taken so long that its threads are slowed down.</param>
    public void Help(IThreadPoolWorkItem work, bool isSlow)
    {
        if (TryTake(isSlow, out _) is { } thread)
        {
            thread.StartBeside(work.Execute);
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
            idle = [.. _idle, .. _idleSlow];
            _idle.Clear();
            _idleSlow.Clear();
        }

        foreach (QueryThread thread in idle)
        {
            thread.Dispose();
        }
    }

    private static void Complete<T>(Func<T> work, TaskCompletionSource<T> done, Activity? trace)
    {
        Activity.Current = trace; // or the thread would stay in that of the request it was started for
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

    // The thread that worked last has the warmest caches.
    private QueryThread? TryTake(bool isSlow, out Exception? refusal)
    {
        refusal = null;
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if ((isSlow ? _idleSlow : _idle).TryPop(out QueryThread? idle))
            {
                return idle;
            }
        }

        try
        {
            return new QueryThread(time, isSlow, _pace, TryKeep, clock);
        }
        catch (Exception error) when (error is OutOfMemoryException or ThreadStartException) // which of them depends on the system
        {
            refusal = error;
            return null;
        }
    }

    private bool TryKeep(QueryThread thread)
    {
        lock (_gate)
        {
            Stack<QueryThread> idle = thread.IsSlow ? _idleSlow : _idle;
            if (_isDisposed || idle.Count >= 2 * Environment.ProcessorCount)
            {
                return false;
            }

            idle.Push(thread);
            return true;
        }
    }
}
