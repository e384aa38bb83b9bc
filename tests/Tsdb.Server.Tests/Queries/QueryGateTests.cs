using Microsoft.Extensions.Time.Testing;
using Tsdb.AspNetCore.Queries;
using Tsdb.Model.Errors;
using Tsdb.Query;
using Tsdb.Query.Errors;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Queries;

public sealed class QueryGateTests
{
    private readonly FakeTimeProvider _time = new();
    private QueryHarness _harness = null!;

    [SetUp]
    public void SetUp() => _harness = new QueryHarness(_time);

    [TearDown]
    public void TearDown() => _harness.Dispose();

    [Test]
    public async Task Run_FreeSlot_ReturnsResult()
    {
        using QueryGate gate = Gate(1, 0);
        Assert.That(await RunAsync(gate, _ => 42, null, CancellationToken.None), Is.EqualTo(42));
        Assert.That(await RunAsync(gate, _ => 2, null, CancellationToken.None), Is.EqualTo(2), "the only slot was released");
    }

    [Test]
    public async Task Run_QueueFull_RejectsImmediatelyNamingSettings()
    {
        using QueryGate gate = Gate(1, 1);
        using var release = new ManualResetEventSlim();
        Task<int> running = RunAsync(gate, stop => Wait(release, stop), null, CancellationToken.None);
        Task<int> waiting = RunAsync(gate, _ => 2, null, CancellationToken.None);
        UnavailableException? error = await Assert.ThrowsAsync<UnavailableException>(() => RunAsync(gate, _ => 3, null, CancellationToken.None));
        Assert.That(error!.Message, Does.Contain("Query:MaxConcurrency").And.Contain("Query:QueueLength"));
        Assert.That(waiting.IsCompleted, Is.False);
        release.Set();
        Assert.That(await running, Is.EqualTo(1));
        Assert.That(await waiting, Is.EqualTo(2));
    }

    [Test]
    public async Task RunPart_CoordinatorHoldsOnlySlot_RunsOnePartAtATime()
    {
        using QueryGate gate = Gate(1, 0);
        using var release = new ManualResetEventSlim();
        using var started = new SemaphoreSlim(0);
        using var call = new CancellationTokenSource();
        Task<int> coordinator = RunAsync(gate, stop => Wait(release, stop), null, CancellationToken.None);
        Task<int> first = gate.RunPartAsync(new QueryDescription("first"), part => Hang(started, part.Stop), sendPage: null, call.Token);
        Task<int> second = gate.RunPartAsync(new QueryDescription("second"), _ => 2, sendPage: null, CancellationToken.None);
        await started.WaitAsync();
        Assert.That(_harness.Active.List().Skip(1).Select(part => part.State), Is.EqualTo([QueryState.Running, QueryState.Waiting]));

        await call.CancelAsync();
        await Assert.ThatAsync(() => first, Throws.InstanceOf<OperationCanceledException>());
        Assert.That(await second, Is.EqualTo(2));
        release.Set();
        await coordinator;
        Assert.That(_harness.Active.List(), Is.Empty);
    }

    [Test]
    public async Task RunPart_InPages_StaysListedAndHoldsTheOnlySlotJustToCompute()
    {
        using QueryGate gate = Gate(1, 0);
        List<string?> threads = [];

        await gate.RunPartAsync(new QueryDescription("pages"), _ => Thread.CurrentThread.Name, SendAsync, CancellationToken.None);

        Assert.That(threads, Is.EqualTo(["query", "query", "query"]));
        Assert.That(_harness.Active.List(), Is.Empty);

        async Task<bool> SendAsync(string? thread)
        {
            threads.Add(thread);
            await gate.RunPartAsync(new QueryDescription("other"), _ => 1, sendPage: null, CancellationToken.None);
            Assert.That(_harness.Active.List().Single().State, Is.EqualTo(QueryState.Responding));
            return threads.Count < 3;
        }
    }

    [Test]
    public async Task RunPart_CanceledByAdminBetweenPages_Fails()
    {
        using QueryGate gate = Gate(1, 0);

        Task reading = gate.RunPartAsync(new QueryDescription("pages"), part => part, CancelAsync, CancellationToken.None);

        await Assert.ThatAsync(() => reading, Throws.TypeOf<QueryExecutionException>());

        static async Task<bool> CancelAsync(RunningQuery part)
        {
            await part.AdminCancellation.CancelAsync();
            return true;
        }
    }

    [Test]
    public async Task RunPart_QuickLastTime_RunsInlineUntilItsTimeLimit()
    {
        using QueryGate gate = Gate(1, 0);
        List<bool> wasInline = [];
        foreach (bool isSlow in (bool[])[false, false, true])
        {
            await gate.RunPartAsync(
                new QueryDescription("part") { Shape = 1 }, part => Evaluate(part.CreateGiveWay(), isSlow), sendPage: null, CancellationToken.None);
        }

        Assert.That(wasInline, Is.EqualTo([false, true, true, false]));

        int Evaluate(Action<CancellationToken> giveWay, bool isSlow)
        {
            wasInline.Add(Thread.CurrentThread.Name != "query");
            while (isSlow && wasInline[^1])
            {
                giveWay(CancellationToken.None);
            }

            return 1;
        }
    }

    [Test]
    public async Task Run_ExceedsTimeout_CancelsQuery()
    {
        using QueryGate gate = Gate(1, 0);
        using var started = new SemaphoreSlim(0);
        Task<int> query = RunAsync(gate, stop => Hang(started, stop), TimeSpan.FromSeconds(3), CancellationToken.None);
        await started.WaitAsync();
        _time.Advance(TimeSpan.FromSeconds(3));
        TimeoutException? error = await Assert.ThrowsAsync<TimeoutException>(() => query);
        Assert.That(error!.Message, Does.Contain("query timed out in expression evaluation").And.Contain("3s"));
    }

    [Test]
    public async Task Run_TimeoutInQueue_ErrorNamesQueue()
    {
        using QueryGate gate = Gate(1, 2);
        using var release = new ManualResetEventSlim();
        Task<int> longRunning = await StartLongAsync(gate, release);
        Task<int> running = RunAsync(gate, stop => Wait(release, stop), null, CancellationToken.None);
        Task<int> waiting = RunAsync(gate, _ => 2, TimeSpan.FromSeconds(1), CancellationToken.None);
        _time.Advance(TimeSpan.FromSeconds(2));
        TimeoutException? error = await Assert.ThrowsAsync<TimeoutException>(() => waiting);
        Assert.That(error!.Message, Does.Contain("query timed out in the query queue"));
        release.Set();
        Assert.That(await Task.WhenAll(longRunning, running), Is.EqualTo(new[] { 1, 1 }));
    }

    [Test]
    public async Task Run_WhileLongQueryRuns_DoesNotWaitForIt()
    {
        using QueryGate gate = Gate(1, 1);
        using var release = new ManualResetEventSlim();
        Task<int> longRunning = await StartLongAsync(gate, release);
        Assert.That(await RunAsync(gate, _ => 2, null, CancellationToken.None), Is.EqualTo(2));
        Assert.That(longRunning.IsCompleted, Is.False);
        release.Set();
        Assert.That(await longRunning, Is.EqualTo(1));
    }

    [Test]
    public async Task Run_LongQueriesHoldAllSlots_RulesAndShortQueriesPassTheQueue()
    {
        using QueryGate gate = Gate(1, 4);
        using var release = new ManualResetEventSlim();
        var panel = new QueryDescription("panel") { Range = (0, 60_000, 1000) };
        var rule = new QueryDescription("rule") { Priority = QueryPriority.Rule };
        Task[] heavy = [await StartLongAsync(gate, release), await StartLongAsync(gate, release), RunAsync(gate, _ => 1, null, default)];

        await Task.WhenAll(RunShortAsync(rule), RunShortAsync(panel), RunShortAsync(rule)).WaitAsync(Eventually.MaxWait);

        Assert.That(_harness.Active.List().Select(query => query.State), Is.EqualTo([QueryState.Running, QueryState.Running, QueryState.Waiting]));
        release.Set();
        await Task.WhenAll(heavy);

        Task RunShortAsync(QueryDescription query) => gate.RunAsync(query, _ => 1, (_, _) => Task.CompletedTask, null, default);
    }

    [Test]
    public async Task Run_PassesTheQueueButIsLong_RestartsInItsTurn()
    {
        using QueryGate gate = Gate(1, 1);
        using var release = new ManualResetEventSlim();
        Task[] heavy = [await StartLongAsync(gate, release), await StartLongAsync(gate, release)];
        (int starts, int result) = (0, 0);

        Task third = gate.RunAsync(new QueryDescription("q") { Shape = 1 }, Evaluate, (value, _) => Task.FromResult(result = value), null, default);

        await Eventually.HoldsAsync(
            () => Task.FromResult(starts == 1 && _harness.Active.List().Any(query => query.State == QueryState.Waiting)),
            Eventually.MaxWait,
            () => $"{starts} starts");
        await Assert.ThatAsync(
            () => gate.RunAsync(new QueryDescription("q") { Shape = 2 }, Evaluate, (_, _) => Task.CompletedTask, null, default),
            Throws.TypeOf<UnavailableException>(),
            "the queue is full");
        release.Set();
        await Task.WhenAll([.. heavy, third]);
        Assert.That(result, Is.EqualTo(3));

        int Evaluate(RunningQuery query)
        {
            Interlocked.Increment(ref starts);
            _harness.Clock.Work(CpuAccount.LongAfter);
            query.CreateGiveWay()(query.Stop);
            return starts;
        }
    }

    [Test]
    public async Task Run_ClientDisconnects_CancelsQuery()
    {
        using QueryGate gate = Gate(1, 0);
        using var started = new SemaphoreSlim(0);
        using var client = new CancellationTokenSource();
        Task<int> query = RunAsync(gate, stop => Hang(started, stop), null, client.Token);
        await started.WaitAsync();
        await client.CancelAsync();
        await Assert.ThatAsync(() => query, Throws.InstanceOf<OperationCanceledException>());
        Assert.That(await RunAsync(gate, _ => 2, null, CancellationToken.None), Is.EqualTo(2), "the only slot was released");
    }

    [Test]
    public async Task Run_InlineQueryExceedsTimeLimit_RestartsOnDedicatedThread()
    {
        using QueryGate gate = Gate(1, 0);
        var attempts = new List<(TimeSpan? InlineTimeout, string? Thread)>();
        for (int time = 0; time < 2; time++)
        {
            await gate.RunAsync(
                new QueryDescription("q") { Range = (0, 60_000, 1000) },
                running =>
                {
                    attempts.Add((running.InlineTimeout, Thread.CurrentThread.Name));
                    return running.InlineTimeout is { } timeout ? throw new QueryTimeoutException(timeout) : true;
                },
                (_, _) => Task.CompletedTask,
                null,
                CancellationToken.None);
        }

        Assert.That(attempts.Select(attempt => attempt.InlineTimeout), Is.EqualTo(new TimeSpan?[] { null, QuickQueries.InlineTimeout, null }));
        Assert.That((attempts[0].Thread, attempts[2].Thread), Is.EqualTo(("query", "query")));
    }

    [Test]
    public void Adapt_InlineTimeoutElapsed_Throws()
    {
        using var query = new RunningQuery(1, new QueryDescription("q"), default, () => new QueryMemory(1).Open(1));
        query.InlineTimeout = TimeSpan.MaxValue;
        Assert.That(() => query.Adapt(new QueryParameters()).GiveWay!(default), Throws.Nothing);

        query.InlineTimeout = TimeSpan.Zero;
        Assert.That(
            () => query.Adapt(new QueryParameters()).GiveWay!(default),
            Throws.TypeOf<QueryTimeoutException>().With.Property(nameof(QueryTimeoutException.Timeout)).EqualTo(TimeSpan.Zero));
    }

    // Starts a query, which works until it is long.
    private async Task<Task<int>> StartLongAsync(QueryGate gate, ManualResetEventSlim release)
    {
        using var started = new SemaphoreSlim(0);
        Task<int> query = RunAsync(
            gate,
            stop =>
            {
                _harness.Clock.Work(CpuAccount.LongAfter);
                started.Release();
                return Wait(release, stop);
            },
            null,
            CancellationToken.None);
        await started.WaitAsync();
        return query;
    }

    private static int Wait(ManualResetEventSlim release, CancellationToken stop)
    {
        release.Wait(stop);
        return 1;
    }

    private static int Hang(SemaphoreSlim started, CancellationToken stop)
    {
        started.Release();
        stop.WaitHandle.WaitOne();
        stop.ThrowIfCancellationRequested();
        return 0;
    }

    private QueryGate Gate(int concurrency, int queue) => _harness.Gate(concurrency, queue);

    private static Task<int> RunAsync(QueryGate gate, Func<CancellationToken, int> query, TimeSpan? timeout, CancellationToken requestAborted) =>
        QueryHarness.RunAsync(gate, query, timeout, requestAborted);
}
