using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using Tsdb.AspNetCore.Queries;

namespace Tsdb.Server.Tests.Queries;

public sealed class QueryGateRecordTests
{
    private const string LogFile = "/data/query.log";
    private FakeTimeProvider _time = null!;
    private QueryHarness _harness = null!;

    [SetUp]
    public void SetUp()
    {
        _time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(20_000));
        _harness = new QueryHarness(_time) { LogFile = LogFile };
    }

    [TearDown]
    public void TearDown() => _harness.Dispose();

    [TestCase(4, ExpectedResult = 0)]
    [TestCase(6, ExpectedResult = 1)]
    public async Task<int> Run_SlowerThanTheThreshold_IsLoggedAsAWarning(int seconds)
    {
        using QueryGate gate = _harness.Gate(1, 0);
        await RunAsync(gate, _ => AdvanceSeconds(seconds));

        Assert.That(
            _harness.Warnings.Messages.Select(warning => warning.Message),
            Has.All.Contains("Slow query: 6.000 s (0.000 s queued), ok").And.All.Contains("from c to /p: q"));
        return _harness.Warnings.Messages.Count;
    }

    [Test]
    public async Task Run_WhileRunning_IsListedAsActive()
    {
        using QueryGate gate = _harness.Gate(1, 0);
        QueryState seen = default;
        await RunAsync(gate, _ =>
        {
            seen = _harness.Active.List().Single().State;
            return 0;
        });

        Assert.That(seen, Is.EqualTo(QueryState.Running));
        Assert.That(_harness.Active.List(), Is.Empty);
    }

    [Test]
    public async Task Run_SucceedsOrFails_ReleasesMemory([Values] bool fails)
    {
        using QueryGate gate = _harness.Gate(1, 0);
        Task run = gate.RunAsync(
            new QueryDescription("q"),
            running =>
            {
                running.Memory.Take(1000);
                Assert.That(running.HeldBytes, Is.EqualTo(1000));
                return fails ? throw new InvalidOperationException("injected") : 0;
            },
            (_, _) => Task.CompletedTask,
            null,
            CancellationToken.None);
        await Assert.ThatAsync(() => run, fails ? Throws.InvalidOperationException : Throws.Nothing);

        Assert.That(_harness.Memory.HeldBytes, Is.Zero);
    }

    [Test]
    public async Task Run_SendingResponseExceedsTimeout_AbortsResponse()
    {
        using QueryGate gate = _harness.Gate(1, 0);
        Task run = gate.RunAsync(
            new QueryDescription("q"),
            _ => 0,
            async (_, running) =>
            {
                _time.Advance(TimeSpan.FromMinutes(3));
                await Task.Delay(Timeout.Infinite, running.Stop);
            },
            null,
            CancellationToken.None);

        TimeoutException? error = await Assert.ThrowsAsync<TimeoutException>(() => run);
        Assert.That(error!.Message, Does.Contain("query timed out in response transmission").And.Contain("Query:Timeout"));
    }

    [Test]
    public async Task Run_AnyOutcome_IsWrittenToQueryLog()
    {
        using QueryGate gate = _harness.Gate(1, 0);
        await gate.RunAsync(
            new QueryDescription("up") { Client = "127.0.0.1", Method = "GET", Path = "/api/v1/query_range", Range = (1000, 61_500, 15_000) },
            _ => AdvanceSeconds(2),
            (_, _) => Task.CompletedTask,
            null,
            CancellationToken.None);
        await Assert.ThatAsync(() => RunAsync(gate, _ => throw new InvalidOperationException("injected")), Throws.InvalidOperationException);

        JsonElement[] lines = [.. ReadLog().Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonElement.Parse(line))];
        Assert.That(lines, Has.Length.EqualTo(2));
        Assert.That(lines[0].GetProperty("params").GetRawText(), Is.EqualTo(
            """{"query":"up","start":"1970-01-01T00:00:01.000Z","end":"1970-01-01T00:01:01.500Z","step":15}"""));
        Assert.That(lines[0].GetProperty("stats").GetProperty("timings").GetProperty("execTotalTime").GetDouble(), Is.EqualTo(2));
        Assert.That(lines[0].GetProperty("ts").GetString(), Is.EqualTo("2024-10-04T00:00:02.000Z"));
        Assert.That(lines[0].GetProperty("httpRequest").GetProperty("clientIP").GetString(), Is.EqualTo("127.0.0.1"));
        Assert.That(lines[1].GetProperty("error").GetString(), Is.EqualTo("injected"));
    }

    private int AdvanceSeconds(int seconds)
    {
        _time.Advance(TimeSpan.FromSeconds(seconds));
        return 0;
    }

    private static Task<int> RunAsync(QueryGate gate, Func<CancellationToken, int> query) => QueryHarness.RunAsync(gate, query, null, CancellationToken.None);

    private string ReadLog()
    {
        using Model.Files.IReadableFile file = _harness.Files.OpenForReading(LogFile);
        byte[] bytes = new byte[file.LengthBytes];
        file.Read(0, bytes);
        return System.Text.Encoding.UTF8.GetString(bytes);
    }
}
