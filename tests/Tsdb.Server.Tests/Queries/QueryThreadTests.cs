using Tsdb.AspNetCore.Queries;

namespace Tsdb.Server.Tests.Queries;

public sealed class QueryThreadTests
{
    [Test]
    public void Start_LateTimerOfPreviousQuery_DoesNotThrottleNextQuery()
    {
        var time = new ManualTimerProvider();
        using var idle = new SemaphoreSlim(0);
        using var thread = new QueryThread(time, isThrottled: false, new LongQueryThrottle(time, static () => TimeSpan.Zero, 2), _ => idle.Release() >= 0);
        thread.Start(() => time.Elapsed = QueryThreads.ThrottleAfter);
        idle.Wait();
        using var release = new ManualResetEventSlim();
        using var started = new ManualResetEventSlim();
        thread.Start(() =>
        {
            started.Set();
            release.Wait();
        });
        started.Wait();

        time.Fire();
        bool isSlowImmediately = thread.IsThrottled;
        time.Elapsed = 2 * QueryThreads.ThrottleAfter;
        time.Fire();
        bool isSlowEventually = thread.IsThrottled;
        release.Set();
        idle.Wait();

        Assert.That((isSlowImmediately, isSlowEventually), Is.EqualTo((false, true)));
    }

    // A clock whose timer fires only when the test calls Fire, regardless of its due time.
    private sealed class ManualTimerProvider : TimeProvider
    {
        private TimerCallback? _callback;
        private object? _state;

        public TimeSpan Elapsed { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Elapsed.Ticks;

        public void Fire() => _callback!(_state);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _callback = callback;
            _state = state;
            return new NoTimer();
        }
    }

    private sealed class NoTimer : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => true;

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
