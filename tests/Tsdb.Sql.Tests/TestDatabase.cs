using System.Buffers;
using System.IO.Pipelines;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Embedded;
using Tsdb.InfluxQL;
using Tsdb.Ingest;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Storage.Packing;
using Tsdb.Testing.Files;

namespace Tsdb.Sql.Tests;

/// <summary>An embedded database with the InfluxDB database <c>d</c>, whose clock stands at 2026-06-01. Times are in nanoseconds.</summary>
internal sealed class TestDatabase(TimeSeriesDatabase database) : IAsyncDisposable
{
    public static readonly SqlRequest Request = new() { Database = "d" };
    public static readonly int[] BatchSizes = [4096, 3, 1];

    /// <summary>The ways to execute a query, which must all give the same result.</summary>
    public static readonly SqlRequest[] Modes =
    [
        .. from rows in BatchSizes
           from pushesDown in new[] { false, true }
           let allowsPartial = !pushesDown // such a plan also reads the columns that the query does not use
           let heldBytes = rows == 3 ? 0 : (long?)null // one mode streams whatever can
           select Request with { BatchRows = rows, PushesDown = pushesDown, HeldBytes = heldBytes, AllowsPartial = allowsPartial },
    ];

    public TimeSeriesDatabase Database => database;

    public static async Task<TestDatabase> OpenAsync(string lines = "", Func<TimeSeriesDatabaseOptions, TimeSeriesDatabaseOptions>? configure = null)
    {
        var options = new TimeSeriesDatabaseOptions
        {
            FileSystem = new InMemoryFileSystem(),
            TimeProvider = new FakeTimeProvider(new DateTimeOffset(2026, 6, 1, 0, 0, 0, TimeSpan.Zero)),
        };
        var test = new TestDatabase(await TimeSeriesDatabase.OpenAsync("/data", configure?.Invoke(options) ?? options));
        await test.RunInfluxQLAsync("CREATE DATABASE d");
        await test.WriteAsync(lines);
        return test;
    }

    public static TimeSeriesDatabaseOptions With(PackingOptions packing, TimeSeriesDatabaseOptions options) =>
        options with { Storage = options.Storage with { Packing = packing } };

    public static TimeSeriesDatabaseOptions WithWorkers(int workers, TimeSeriesDatabaseOptions options) =>
        options with { Query = options.Query with { Parallelism = workers } };

    public static string NameOf(SqlRequest mode) => $"{(mode.PushesDown ? "with" : "without")} push-down in batches of {mode.BatchRows}";

    public async Task WriteAsync(string lines, string? policy = null)
    {
        var body = PipeReader.Create(new ReadOnlySequence<byte>(System.Text.Encoding.UTF8.GetBytes(lines)));
        var request = new LineProtocolRequest { ReceivedNs = 0, DatabaseLabel = "d", RetentionPolicy = policy };
        WriteReport report = await database.WriteLineProtocolAsync(body, request);
        Assert.That(report.Errors, Is.Empty);
    }

    public async Task RunInfluxQLAsync(string statement)
    {
        using InfluxResult result = await database.QueryInfluxQLAsync(statement, new InfluxQueryParameters { Database = "d" });
        Assert.That(result.Statements[0].Error, Is.Null);
    }

    public Answer Query(string query, SqlRequest? request = null, CancellationToken cancellationToken = default)
    {
        using SqlCursor cursor = database.Open.Sql.Open(query, request ?? Request, cancellationToken);
        return Answer.Read(cursor);
    }

    public ValueTask DisposeAsync() => database.DisposeAsync();
}
