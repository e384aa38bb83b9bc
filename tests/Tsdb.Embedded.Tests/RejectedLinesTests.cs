using System.Globalization;
using System.IO.Pipelines;
using Tsdb.Ingest;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Embedded.Tests;

public sealed class RejectedLinesTests
{
    private static readonly byte[] Lines =
        System.Text.Encoding.UTF8.GetBytes($"hall temp=20\ndoor temp={21.5.ToString(new NumberFormatInfo { NumberDecimalSeparator = "," })}");

    [Test]
    public async Task Write_RejectedLineUnderDefaults_ThrowsOnEveryRoute()
    {
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(
            "data", new() { FileSystem = new InMemoryFileSystem(), LoggerFactory = new ListLoggerFactory() });
        Func<Task>[] writes =
        [
            () => Task.FromResult(db.WriteLineProtocol(Lines)),
            () => db.WriteLineProtocolAsync(new MemoryStream(Lines)).AsTask(),
            () => db.WriteLineProtocolAsync(PipeReader.Create(new MemoryStream(Lines)), new LineProtocolRequest { ReceivedNs = 0 }).AsTask(),
            () => db.ImportAsync(PipeReader.Create(new MemoryStream([.. "hall_temp 2\nx 1,5\n"u8])), new() { Format = ImportFormat.PrometheusText }).AsTask(),
        ];

        foreach (Func<Task> write in writes)
        {
            await Assert.ThatAsync(write, Throws.TypeOf<RejectedLinesException>().With.Message.Contains("line 2").And.Message.Contains("ThrowOnRejectedLines"));
        }

        Assert.That(await db.LabelValuesAsync("__name__"), Is.EqualTo(new[] { "hall_temp" }));
    }

    [Test]
    public async Task Write_RejectedLine_ReachesItsCallerAndTheLogButNoSync([Values] bool isStream, [Values] bool throws)
    {
        var logs = new ListLoggerFactory();
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(
            "data", new() { FileSystem = new InMemoryFileSystem(), LoggerFactory = logs, ThrowOnRejectedLines = throws });

        WriteReport report = throws ? (await Assert.ThrowsAsync<RejectedLinesException>(WriteAsync))!.Report : await WriteAsync();
        await db.SyncAsync();

        Assert.That(report.Message, Does.Contain("line 2"));
        Assert.That(await db.LabelValuesAsync("__name__"), Is.EqualTo(new[] { "hall_temp" }));
        Assert.That(logs.Logger.Messages.Select(entry => entry.Message), Has.One.Contain("line 2"));

        async Task<WriteReport> WriteAsync() => isStream ? await db.WriteLineProtocolAsync(new MemoryStream(Lines)) : db.WriteLineProtocol(Lines);
    }

    [Test]
    [NonParallelizable]
    public async Task Write_WithoutALogger_ReportsTheFirstRejectionAndTheTotalOnStandardError()
    {
        using var errors = new CapturedStandardError();
        var options = new TimeSeriesDatabaseOptions { FileSystem = new InMemoryFileSystem(), ThrowOnRejectedLines = false };
        await using (TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync("data", options))
        {
            db.WriteLineProtocol(Lines);
            Assert.That(errors.Text, Does.Match("^tsdb: Line protocol was rejected: .*line 2.* so far: 1"));
            await db.WriteLineProtocolAsync(new MemoryStream(Lines));
            await db.WriteLineProtocolAsync(PipeReader.Create(new MemoryStream(Lines)), new LineProtocolRequest { ReceivedNs = 0 });
        }

        Assert.That(errors.Text, Does.Contain("so far: 3").And.Not.Contain("so far: 2"));
    }
}
