using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.AspNetCore.Queries;
using Tsdb.Query;
using Tsdb.Server.Tests.Configuration;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Server.Tests.Queries;

/// <summary>The dependencies of a <c>QueryGate</c>, on an in-memory file system.</summary>
internal sealed class QueryHarness(TimeProvider time) : IDisposable
{
    private QueryLog? _log;
    private QueryMetrics? _metrics;

    public const string DirectoryPath = "/data";

    public ManualCpuClock Clock { get; } = new();

    public InMemoryFileSystem Files { get; } = new();

    public QueryMemory Memory { get; } = new(1 << 30);

    public ListLogger<QueryRecorder> Warnings { get; } = new();

    public ActiveQueries Active { get; private set; } = null!;

    public string LogFile { get; init; } = "";

    public QueryGate Gate(int concurrency, int queue)
    {
        Tsdb.AspNetCore.Configuration.QueryOptions options = SettingTests.Read().Query with
        {
            MaxConcurrency = concurrency,
            QueueLength = queue,
            LogFile = LogFile,
        };
        Files.CreateDirectory(DirectoryPath);
        Active = new ActiveQueries(options, Memory, Files, time, NullLogger<ActiveQueries>.Instance);
        _metrics = new QueryMetrics(Memory);
        _log = new QueryLog(Files, LogFile, NullLogger<QueryLog>.Instance);
        return new QueryGate(options, Active, new QueryRecorder(options, _metrics, _log, Warnings), time, Clock);
    }

    /// <summary>Runs a query through the gate, and returns its result after the response callback has run.</summary>
    public static async Task<int> RunAsync(QueryGate gate, Func<CancellationToken, int> query, TimeSpan? timeout, CancellationToken requestAborted)
    {
        int output = 0;
        await gate.RunAsync(
            new QueryDescription("q") { Client = "c", Path = "/p" },
            running => query(running.Stop),
            (result, _) =>
            {
                output = result;
                return Task.CompletedTask;
            },
            timeout,
            requestAborted);
        return output;
    }

    public void Dispose()
    {
        _log?.Dispose();
        _metrics?.Dispose();
        Active?.Dispose();
    }
}
