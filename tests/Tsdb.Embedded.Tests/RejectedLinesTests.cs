using System.Globalization;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Embedded.Tests;

public sealed class RejectedLinesTests
{
    private static readonly byte[] Lines =
        System.Text.Encoding.UTF8.GetBytes($"hall temp=20\ndoor temp={21.5.ToString(new NumberFormatInfo { NumberDecimalSeparator = "," })}");

    [Test]
    public async Task SyncAsync_ReportIgnored_ThrowsOnceAndKeepsTheValidLines([Values] bool isStream)
    {
        var logs = new ListLoggerFactory();
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync("data", new() { FileSystem = new InMemoryFileSystem(), LoggerFactory = logs });
        _ = isStream ? await db.WriteLineProtocolAsync(new MemoryStream(Lines)) : db.WriteLineProtocol(Lines);

        await Assert.ThatAsync(() => db.SyncAsync().AsTask(), Throws.InstanceOf<RejectedLinesException>().With.Message.Contain("line 2"));
        await db.SyncAsync();
        Assert.That(await db.LabelValuesAsync("__name__"), Is.EqualTo(new[] { "hall_temp" }));
        Assert.That(logs.Logger.Messages.Select(entry => entry.Message), Has.One.Contain("line 2"));
    }

    [Test]
    public async Task SyncAsync_ReportsRead_ThrowsOnlyForAnIgnoredOne()
    {
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync("data", new() { FileSystem = new InMemoryFileSystem() });
        Assert.That(db.WriteLineProtocol(Lines).IsComplete, Is.False);
        await db.SyncAsync();

        Assert.That(Enumerable.Range(0, 100).Sum(_ => db.WriteLineProtocol(Lines).Errors.Count), Is.EqualTo(100));
        db.WriteLineProtocol(Lines);
        await Assert.ThatAsync(() => db.SyncAsync().AsTask(), Throws.InstanceOf<RejectedLinesException>());
    }
}
