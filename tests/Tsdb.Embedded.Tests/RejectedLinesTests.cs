using System.Globalization;
using Tsdb.Ingest;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Embedded.Tests;

public sealed class RejectedLinesTests
{
    private static readonly byte[] Lines =
        System.Text.Encoding.UTF8.GetBytes($"hall temp=20\ndoor temp={21.5.ToString(new NumberFormatInfo { NumberDecimalSeparator = "," })}");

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
}
