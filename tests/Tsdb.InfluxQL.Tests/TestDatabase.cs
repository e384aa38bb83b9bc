using System.Buffers;
using System.Diagnostics.Metrics;
using System.IO.Pipelines;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Embedded;
using Tsdb.Ingest;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Time;
using Tsdb.Testing.Files;
using Text = System.Text.Encoding;

namespace Tsdb.InfluxQL.Tests;

/// <summary>An embedded database with the InfluxDB database <c>d</c>, whose clock starts one day after the Unix epoch. Times are in seconds.</summary>
internal sealed class TestDatabase : IAsyncDisposable
{
    private TestDatabase(TimeSeriesDatabase database, FakeTimeProvider clock) => (Database, Clock) = (database, clock);

    public TimeSeriesDatabase Database { get; }

    public FakeTimeProvider Clock { get; }

    public static async Task<TestDatabase> OpenAsync(string lines = "", Func<TimeSeriesDatabaseOptions, TimeSeriesDatabaseOptions>? configure = null)
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(1));
        var options = new TimeSeriesDatabaseOptions
        {
            FileSystem = new InMemoryFileSystem(),
            TimeProvider = clock,
            ThrowOnRejectedLines = false,
        };
        var test = new TestDatabase(await TimeSeriesDatabase.OpenAsync("/data", configure?.Invoke(options) ?? options), clock);
        await test.RunAsync("CREATE DATABASE d");
        await test.WriteAsync(lines);
        return test;
    }

    /// <summary>Makes all databases share their series, as in an older directory of the library.</summary>
    public static TimeSeriesDatabaseOptions Shared(TimeSeriesDatabaseOptions options) =>
        options with { Storage = options.Storage with { LabelsDatabasesWhenNew = false } };

    /// <summary>Returns a result in one line: each table as <c>name,tag=value: rows</c>, with integers as <c>1i</c>, or else the error.</summary>
    public static string Print(InfluxStatementResult result) =>
        result.Error is { } error ? $"error: {error}" : string.Join(" | ", result.Series.Select(table => $"{Title(table)}: {Rows(table)}"));

    public async Task WriteAsync(string lines, string? policy = null, string database = "d") =>
        Assert.That(await RejectedAsync(lines, policy, database), Is.Empty);

    /// <summary>Writes lines, and returns the errors.</summary>
    public async Task<string[]> RejectedAsync(string lines, string? policy = null, string database = "d")
    {
        var request = new LineProtocolRequest
        {
            ReceivedNs = 0,
            DatabaseLabel = database,
            RetentionPolicy = policy,
            TakesPoliciesFromComments = true,
            Precision = LineProtocolPrecision.Seconds,
        };
        WriteReport report = await Database.WriteLineProtocolAsync(PipeReader.Create(new ReadOnlySequence<byte>(Text.UTF8.GetBytes(lines))), request);
        return [.. report.Errors.Select(error => $"{error}")];
    }

    /// <summary>Stores lines as releases before 0.3.0 did, with nothing in the catalog.</summary>
    public void WriteUnrecorded(string lines)
    {
        using var meter = new Meter("unobserved");
        var request = new LineProtocolRequest { ReceivedNs = 0, DatabaseLabel = "d", Precision = LineProtocolPrecision.Seconds };
        Assert.That(new LineProtocolWriter(Database.Appender, new(), new IngestMetrics(meter)).Write(Text.UTF8.GetBytes(lines), request).Errors, Is.Empty);
    }

    /// <summary>Executes statements as the server does: the error of one that fails is in its result.</summary>
    public Task<InfluxResult> ExecuteAsync(string query, InfluxQueryParameters? parameters = null)
    {
        InfluxEngine engine = Database.Open.InfluxQL;
        parameters = parameters is null ? new() { Database = "d" } : parameters with { Database = parameters.Database ?? "tsdb" };
        return Task.Run(() => engine.Execute(engine.Parse(query, parameters.ValueOf), parameters, CancellationToken.None));
    }

    public async Task<IReadOnlyList<string>> WarningsAsync(string statement)
    {
        using InfluxResult result = await ExecuteAsync(statement);
        return result.Statements[0].Warnings;
    }

    /// <summary>Returns the hints of one statement.</summary>
    public async Task<IReadOnlyList<string>> HintsAsync(string statement)
    {
        using InfluxResult result = await ExecuteAsync(statement);
        return result.Statements[0].Hints;
    }

    /// <summary>Returns the database <c>d</c> as line protocol.</summary>
    public string Export() =>
        string.Concat(Database.Open.InfluxQL.ExportLines("d", TimeRange.All, new(), (_, _) => [], default).Select(lines => Text.UTF8.GetString(lines.Span)));

    /// <summary>Returns the printed results of the statements, separated by semicolons.</summary>
    public async Task<string> RunAsync(string query, InfluxQueryParameters? parameters = null)
    {
        using InfluxResult result = await ExecuteAsync(query, parameters);
        return string.Join("; ", result.Statements.Select(Print));
    }

    /// <summary>Like <see cref="RunAsync"/> for one statement, but streams the result and joins its pieces.</summary>
    public async Task<string> StreamAsync(string statement, InfluxQueryParameters? parameters = null)
    {
        var text = new System.Text.StringBuilder();
        await foreach (InfluxStatementResult part in Database.StreamInfluxQLAsync(statement, parameters ?? new InfluxQueryParameters { Database = "d" }))
        {
            foreach (InfluxSeries piece in part.Series)
            {
                text.Append(piece.Continues ? ", " : $"{(text.Length > 0 ? " | " : "")}{Title(piece)}: ").Append(Rows(piece));
            }
        }

        return text.ToString();
    }

    public ValueTask DisposeAsync() => Database.DisposeAsync();

    private static string Title(InfluxSeries table) => table.Name + string.Concat(table.Tags.Select(tag => $",{tag.Name}={tag.Value}"));

    private static string Rows(InfluxSeries table) =>
        string.Join(", ", Enumerable.Range(0, table.RowCount).Select(row => string.Join(' ', table.Columns.Select((_, column) => Cell(table, row, column)))));

    private static string Cell(InfluxSeries table, int row, int column) => table[row, column].ToObject() switch
    {
        long timeNs when table.HasTime && column == 0 => $"{timeNs / Timestamps.NsPerSecond}",
        null => "null",
        long => $"{table[row, column]}i",
        ulong => $"{table[row, column]}u",
        _ => $"{table[row, column]}",
    };
}
