namespace Tsdb.AspNetCore.Queries;

/// <summary>A thread that works for one query at a time, and charges it the CPU time.</summary>
internal sealed class QueryThread : IDisposable
{
    [ThreadStatic]
    private static QueryThread? _current;

    private readonly CpuClock _clock;
    private readonly QueryScheduler _scheduler;
    private readonly ManualResetEventSlim _wake = new(initialState: false, spinCount: 0); // spinning would compete with sending the result
    private readonly Func<QueryThread, bool> _tryKeep;
    private readonly Thread _thread;
    private Action? _work; // published by _wake; null stops the thread
    private CpuAccount? _account; // published by _wake
    private long _sliceTick;
    private TimeSpan _charged;

    /// <summary>Starts a thread that waits for work.</summary>
    /// <param name="clock">Measures its work.</param>
    /// <param name="scheduler">Paces its work for long queries.</param>
    /// <param name="tryKeep">Called after each work item; returns true to keep the thread.</param>
    public QueryThread(CpuClock clock, QueryScheduler scheduler, Func<QueryThread, bool> tryKeep)
    {
        _clock = clock;
        _scheduler = scheduler;
        _tryKeep = tryKeep;
        _sliceTick = clock.Tick;
        _thread = new Thread(Loop) { IsBackground = true, Name = "query" };
        _thread.Start();
    }

    /// <summary>On a query thread whose slice has ended, waits for its next turn. Long work calls it at least every few milliseconds.</summary>
    /// <param name="stop">Ends the wait.</param>
    public static void GiveWay(CancellationToken stop)
    {
        if (_current is { } thread && thread._sliceTick != thread._clock.Tick)
        {
            thread.WaitForTurn(stop);
        }
    }

    /// <summary>Runs work that must not throw. The thread must be idle.</summary>
    public void Start(Action work, CpuAccount account)
    {
        _account = account;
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
        _current = this;
        do
        {
            _wake.Wait();
            _wake.Reset();
        }
        while (TryWork() && _tryKeep(this));
    }

    private bool TryWork()
    {
        if (_work is not { } work)
        {
            return false;
        }

        _work = null;
        _sliceTick = _account!.IsLong ? -1 : _clock.Tick; // or a long query could evade its turns in many small pieces
        work();
        Charge();
        return true;
    }

    private void WaitForTurn(CancellationToken stop)
    {
        if (Charge() is { TotalMilliseconds: >= 1 } wait)
        {
            _clock.Sleep(wait, stop);
        }

        _sliceTick = _clock.Tick;
    }

    private TimeSpan Charge()
    {
        TimeSpan before = _charged;
        _charged = _clock.ThreadTime;
        return _account!.Charge(_charged > before ? _charged - before : TimeSpan.Zero, _scheduler);
    }
}
