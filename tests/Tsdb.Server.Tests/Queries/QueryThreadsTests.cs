using Tsdb.AspNetCore.Queries;
using Tsdb.Model.Errors;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Queries;

public sealed class QueryThreadsTests
{
    [TestCase(90, 90, 90)]
    [TestCase(5000, 18_000, 20_000)]
    public void GiveWay_BesideSaturatingWork_PacesOnlyLongQueries(int cpuMs, int minMs, int maxMs)
    {
        var clock = new ManualCpuClock { OtherCores = 1 };
        using var idle = new SemaphoreSlim(0);
        using var thread = new QueryThread(clock, new QueryScheduler(clock, processors: 1), _ => idle.Release() >= 0);

        thread.Start(() => Enumerable.Repeat(TimeSpan.FromMilliseconds(1), cpuMs).ToList().ForEach(clock.Work), new CpuAccount());
        idle.Wait();

        Assert.That(clock.Now.TotalMilliseconds, Is.InRange(minMs, maxMs));
    }

    [Test]
    [Platform("Linux")]
    public async Task Run_RealClock_ChargesOnlyWorkAndKeepsTheOsPriority()
    {
        using var threads = new QueryThreads(new CpuClock());
        var account = new CpuAccount();
        using var timeout = new CancellationTokenSource(Eventually.MaxWait);

        Assert.That(await threads.RunAsync(WaitThenWork, account), Is.EqualTo((false, Niceness())));

        (bool, string) WaitThenWork()
        {
            timeout.Token.WaitHandle.WaitOne(2 * CpuAccount.LongAfter);
            QueryThread.GiveWay(timeout.Token);
            bool isLongAfterWaiting = account.IsLong;
            while (!account.IsLong)
            {
                timeout.Token.ThrowIfCancellationRequested();
                QueryThread.GiveWay(timeout.Token);
            }

            return (isLongAfterWaiting, Niceness());
        }

        static string Niceness() => File.ReadAllText("/proc/thread-self/stat").Split(')')[^1].Split(' ')[17];
    }

    [Test]
    public async Task Run_CannotStartThread_ThrowsRetryableError()
    {
        using var threads = new QueryThreads(new ExhaustedSystem());

        UnavailableException? error = await Assert.ThrowsAsync<UnavailableException>(() => threads.RunAsync(() => 1, new CpuAccount()));

        Assert.That(error, Has.Property("RetryAfter").GreaterThan(TimeSpan.Zero).And.Message.Contains("Cannot start a query thread"));
    }

    [Test]
    public void Help_CannotStartThread_RunsOnThreadPool()
    {
        using var threads = new QueryThreads(new ExhaustedSystem());
        using var work = new Work();

        threads.RunHelper(work, new CpuAccount());

        Assert.That(work.IsDone.Wait(Eventually.MaxWait));
    }

#pragma warning disable CA2201 // the test simulates the runtime's own exception
    // Fails the creation of a query thread with the exception that the runtime throws when it cannot start a thread.
    private sealed class ExhaustedSystem : CpuClock
    {
        public override long Tick => throw new OutOfMemoryException();
    }
#pragma warning restore CA2201

    private sealed class Work : IThreadPoolWorkItem, IDisposable
    {
        public ManualResetEventSlim IsDone { get; } = new();

        public void Execute() => IsDone.Set();

        public void Dispose() => IsDone.Dispose();
    }
}
