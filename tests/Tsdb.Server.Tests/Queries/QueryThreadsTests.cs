using Tsdb.AspNetCore.Queries;
using Tsdb.Model.Errors;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Queries;

/// <summary>Behavior when the process cannot start a thread.</summary>
public sealed class QueryThreadsTests
{
    [Test]
    public async Task Run_CannotStartThread_ThrowsRetryableError()
    {
        using var threads = new QueryThreads(new ExhaustedSystem());

        UnavailableException? error = await Assert.ThrowsAsync<UnavailableException>(() => threads.RunAsync(() => 1, () => { }));

        Assert.That(error, Has.Property("RetryAfter").GreaterThan(TimeSpan.Zero).And.Message.Contains("Cannot start a query thread"));
    }

    [Test]
    public void Help_CannotStartThread_RunsOnThreadPool([Values] bool isSlow)
    {
        using var threads = new QueryThreads(new ExhaustedSystem());
        using var work = new Work();

        threads.RunHelper(work, isSlow);

        Assert.That(work.IsDone.Wait(Eventually.MaxWait));
    }

#pragma warning disable CA2201 // the test simulates the runtime's own exception
    // Fails the creation of a query thread's timer with the exception that the runtime throws when it cannot start a thread.
    private sealed class ExhaustedSystem : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            throw new OutOfMemoryException();
    }
#pragma warning restore CA2201

    private sealed class Work : IThreadPoolWorkItem, IDisposable
    {
        public ManualResetEventSlim IsDone { get; } = new();

        public void Execute() => IsDone.Set();

        public void Dispose() => IsDone.Dispose();
    }
}
