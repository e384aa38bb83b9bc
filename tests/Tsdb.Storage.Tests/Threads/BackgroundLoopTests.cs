using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Threads;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Threads;

/// <summary>Background work continues after any exception.</summary>
public sealed class BackgroundLoopTests
{
    [Test]
    public async Task RunAsync_RoundsAndFailureCallbackThrow_ContinuesUntilStopped()
    {
        using var stop = new CancellationTokenSource();
        int rounds = 0;
        long counted = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "background_failures")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, count, tags, _) => Interlocked.Add(ref counted, tags is [{ Key: "loop", Value: "test" }] ? count : 0));
        listener.Start();
        Task loop = new BackgroundLoop("test", TimeSpan.FromTicks(1), TimeProvider.System).RunAsync(
            () => ++rounds switch
            {
                1 => throw new InsufficientMemoryException(), // as when no thread can be started
                2 => throw new OperationCanceledException("unrelated cancellation"),
                3 => Task.FromException(new InvalidOperationException()),
                4 => Task.CompletedTask,
                _ => stop.CancelAsync(),
            },
            _ => throw new InvalidOperationException("Injected failure."),
            stop.Token);

        await loop.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.That((rounds, counted), Is.EqualTo((5, 3L)));
    }

    [TestCase(0, 0)]
    [TestCase(1, 2)]
    [TestCase(3, 8)]
    [TestCase(int.MaxValue, 30)]
    public void Backoff_ConsecutiveFailures_DoublesUpToMaximum(int failures, int seconds) =>
        Assert.That(new Backoff(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(30)).After(failures), Is.EqualTo(TimeSpan.FromSeconds(seconds)));

    [Test]
    public async Task Compact_AfterFlushAndLoggerFailed_Succeeds()
    {
        var files = new FaultyFileSystem(new InMemoryFileSystem());
        using var logging = new ThrowingLoggerFactory();
        await using EngineHarness harness = await EngineHarness.OpenAsync(files, logging: logging);
        await FailOnceThenCompactAsync(files, harness);
    }

    [Test]
    public async Task Compact_AfterFlushAndTimerCreationFailed_Succeeds()
    {
        var files = new FaultyFileSystem(new InMemoryFileSystem());
        var time = new TimeWithoutTimers();
        await using EngineHarness harness = await EngineHarness.OpenAsync(files, time: time);
        time.FailingTimers = 1;
        await FailOnceThenCompactAsync(files, harness);
        Assert.That(time.FailingTimers, Is.Zero);
    }

    private static async Task FailOnceThenCompactAsync(FaultyFileSystem files, EngineHarness harness)
    {
        await harness.WriteAsync((LabelSet.OfMetric("cpu"), 1, 1));
        files.BeforeCall = (call, path) =>
        {
            if (call == FileCall.CreateFile && path.Contains("/blocks/", StringComparison.Ordinal))
            {
                files.BeforeCall = null;
                throw new InsufficientMemoryException();
            }
        };
        await Assert.ThrowsAsync<UnavailableException>(() => harness.Engine.CompactAsync(CancellationToken.None));

        await harness.Engine.CompactAsync(CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(60));
        Assert.That(harness.Engine.Statistics.Blocks, Is.EqualTo(1));
    }

    private sealed class TimeWithoutTimers : TimeProvider
    {
        private int _failingTimers;

        public int FailingTimers
        {
            get => Volatile.Read(ref _failingTimers);
            set => Volatile.Write(ref _failingTimers, value);
        }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            FailingTimers > 0 && Interlocked.Decrement(ref _failingTimers) >= 0
                ? throw new InsufficientMemoryException()
                : base.CreateTimer(callback, state, dueTime, period);
    }

    private sealed class ThrowingLoggerFactory : ILoggerFactory, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            throw new InvalidOperationException("The log's disk is full.");

        public void Dispose()
        {
        }
    }
}
