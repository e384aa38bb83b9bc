namespace Tsdb.AspNetCore.Queries;

/// <summary>A thread that evaluates queries one at a time. Once a long query has caused it to be throttled, it serves only throttled work.</summary>
internal sealed class QueryThread : IDisposable
{
    [ThreadStatic]
    private static QueryThread? _current;

    private readonly TimeProvider _time;
    private readonly ThreadClock? _clock;
    private readonly long _created;
    private readonly Lock _gate = new();
    private readonly ManualResetEventSlim _wake = new(initialState: false, spinCount: 0); // spinning would compete with sending the result
    private readonly Func<QueryThread, bool> _tryKeep;
    private readonly ITimer _throttleTimer;
    private readonly Thread _thread;
    private readonly LongQueryThrottle _throttle;
    private Action? _work; // published by _wake; null stops the thread
    private Action? _onLongRunning; // published by _wake
    private volatile int _threadId; // set once, before any work
    private bool _isWorking; // guarded by _gate
    private TimeSpan _started; // guarded by _gate; its work time when the current work started
    private volatile bool _isThrottled; // written under _gate

    /// <summary>Starts a thread that waits for work.</summary>
    /// <param name="time">The clock for detecting long work.</param>
    /// <param name="isThrottled">True to throttle it from the start.</param>
    /// <param name="throttle">Schedules its pauses once it is throttled.</param>
    /// <param name="tryKeep">Called after each work item; returns true to keep the thread.</param>
    /// <param name="clock">Measures the thread's work time; null to use wall-clock time.</param>
    public QueryThread(TimeProvider time, bool isThrottled, LongQueryThrottle throttle, Func<QueryThread, bool> tryKeep, ThreadClock? clock = null)
    {
        _time = time;
        _clock = clock;
        _created = time.GetTimestamp();
        _throttle = throttle;
        _tryKeep = tryKeep;
        _isThrottled = isThrottled;
        _throttleTimer = time.CreateTimer(static thread => ((QueryThread)thread!).ThrottleIfDue(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _thread = new Thread(Loop) { IsBackground = true, Name = "query" };
        _thread.Start();
    }

    /// <summary>True once the thread is throttled, which is permanent.</summary>
    public bool IsThrottled => _isThrottled;

    /// <summary>Pauses the calling thread if it is a throttled query thread and a pause is due.</summary>
    /// <param name="stop">Cancels the pause.</param>
    public static void Throttle(CancellationToken stop)
    {
        if (_current is { _isThrottled: true } thread)
        {
            thread._throttle.Throttle(stop);
        }
    }

    /// <summary>Runs work that must not throw. The thread must be idle.</summary>
    /// <param name="work">The work.</param>
    /// <param name="onLongRunning">Called, on any thread, when the work has run long enough to be throttled.</param>
    public void Start(Action work, Action? onLongRunning = null)
    {
        _onLongRunning = onLongRunning;
        _work = work;
        _wake.Set();
    }

    /// <summary>Stops and joins the thread, which must be idle. A thread that was not kept needs no disposal.</summary>
    public void Dispose()
    {
        _work = null;
        _wake.Set();
        _thread.Join();
        _wake.Dispose();
    }

    private void Loop()
    {
        _threadId = ThreadNiceness.CurrentThreadId();
        _current = this;
        if (_isThrottled)
        {
            ThreadNiceness.Lower(_thread, _threadId);
        }

        do
        {
            _wake.Wait();
            _wake.Reset();
            if (_work is not { } work)
            {
                break;
            }

            _work = null;
            lock (_gate)
            {
                _isWorking = true;
                _started = WorkTime();
            }

            _throttleTimer.Change(_isThrottled ? Timeout.InfiniteTimeSpan : QueryThreads.ThrottleAfter, Timeout.InfiniteTimeSpan);
            work();
            _throttleTimer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            EndWork();
        }
        while (_tryKeep(this));

        _throttleTimer.Dispose();
    }

    private TimeSpan WorkTime() => _clock?.GetWorkTime(_threadId) ?? _time.GetElapsedTime(_created);

    private void EndWork()
    {
        lock (_gate)
        {
            _isWorking = false;
        }
    }

    private void ThrottleIfDue()
    {
        lock (_gate)
        {
            if (!_isWorking || _isThrottled)
            {
                return;
            }

            // A late timer may find the thread on its next work item, and a punctual one may find work that was mostly waiting.
            TimeSpan left = QueryThreads.ThrottleAfter - (WorkTime() - _started);
            if (left > TimeSpan.Zero)
            {
                _throttleTimer.Change(left + TimeSpan.FromMilliseconds(1), Timeout.InfiniteTimeSpan); // the timer truncates to whole milliseconds
            }
            else
            {
                _isThrottled = true;
                ThreadNiceness.Lower(_thread, _threadId);
                _onLongRunning?.Invoke();
            }
        }
    }
}
