using System.Text;
using Tsdb.InfluxQL;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Embedded.Tests.Rows;

/// <summary>The fields of a row are one write to one WAL.</summary>
public sealed class RowCrashTests
{
    private const int Devices = 12;
    private const int Rounds = 8;
    private const int FirstWithNote = 5;
    private const long Wide = (1L << 60) + 1; // odd, so no written value is a float

    [Test]
    public async Task Write_RowWithStringsAndAWideInteger_NeedsOneFsync([Range(0, 7)] int device)
    {
        var disk = new InMemoryFileSystem();
        await using TimeSeriesDatabase db = await OpenAsync(disk, shards: 8);
        await WriteAsync(db, Row(device, round: 1, timeNs: 1));
        int syncs = 0;
        disk.BeforeCall = (call, _) => syncs += call is FileCall.Sync or FileCall.SyncDirectory ? 1 : 0;

        await WriteAsync(db, Row(device, round: 2, timeNs: 2));

        Assert.That(syncs, Is.EqualTo(1));
    }

    [Test]
    public async Task Open_AfterACrashBeforeAnyCall_HasWholeRows([Values(1, 2, 8)] int shards, [Values] CrashSurvivors survivors)
    {
        var disk = new InMemoryFileSystem();
        var images = new List<(InMemoryFileSystem Image, int Acknowledged)>();
        var random = new Random(TestSize.Seed);
        int acknowledged = 0;
        await using (TimeSeriesDatabase db = await OpenAsync(disk, shards))
        {
            disk.BeforeCall = (_, _) => images.Add((disk.Crash(survivors, random.Next()), Volatile.Read(ref acknowledged)));
            for (int round = 1; round <= Rounds; round++)
            {
                // Each round overwrites the rows at time 0, and adds others.
                await WriteAsync(db, string.Concat(Enumerable.Range(0, Devices).Select(device => Row(device, round, 0) + Row(device, round, round))));
                Volatile.Write(ref acknowledged, round);
                await (round == 3 ? db.CompactAsync() : Task.CompletedTask);
            }
        }

        Assert.That(images, Has.Count.GreaterThan(50));
        int step = TestSize.Of(quick: 1 + (images.Count / 20), full: 1);
        foreach ((InMemoryFileSystem image, int oldest) in images.Skip(random.Next(step)).Where((_, index) => index % step == 0))
        {
            await using TimeSeriesDatabase db = await OpenAsync(image, shards);
            List<(long TimeNs, int Round)> rows = await ReadWholeRowsAsync(db);
            Assert.That(rows.Count(row => row.TimeNs > 0 && row.TimeNs <= oldest), Is.EqualTo(oldest * Devices));
            Assert.That(rows.Count(row => row.TimeNs == 0 && row.Round >= oldest), Is.EqualTo(Devices).Or.Matches<int>(_ => oldest == 0));
        }
    }

    // Fails unless every field of a row is from one round.
    private static async Task<List<(long TimeNs, int Round)>> ReadWholeRowsAsync(TimeSeriesDatabase db)
    {
        using InfluxResult result = await db.QueryInfluxQLAsync("SELECT round, wide, a, b, c, note FROM m");
        var rows = new List<(long, int)>();
        foreach (var series in result.Statements[0].Series)
        {
            for (int row = 0; row < series.RowCount; row++)
            {
                string[] fields = [.. Enumerable.Range(1, 6).Select(column => series[row, column].IsNull ? "" : $"{series[row, column]}")];
                Assert.That(fields[0], Is.Not.Empty, string.Join(' ', fields));
                int round = (int)series[row, 1].AsInt64();
                string[] written = [$"{round}", $"{Wide + (round * 4096L)}", $"a{round}", $"b{round}", $"c{round}", round >= FirstWithNote ? $"n{round}" : ""];
                Assert.That(fields, Is.EqualTo(written));
                rows.Add((series[row, 0].AsInt64(), round));
            }
        }

        return rows;
    }

    private static string Row(int device, int round, long timeNs) =>
        $"m,device={device} round={round}i,wide={Wide + (round * 4096L)}i,a=\"a{round}\",b=\"b{round}\",c=\"c{round}\""
        + $"{(round >= FirstWithNote ? $",note=\"n{round}\"" : "")} {timeNs}\n";

    private static async Task WriteAsync(TimeSeriesDatabase db, string lines) =>
        await db.WriteLineProtocolAsync(new MemoryStream(Encoding.UTF8.GetBytes(lines)));

    private static Task<TimeSeriesDatabase> OpenAsync(InMemoryFileSystem files, int shards) =>
        TimeSeriesDatabase.OpenAsync("/data", new TimeSeriesDatabaseOptions
        {
            FileSystem = files,
            Storage = new() { ShardCount = shards, WalSegmentBytes = 1 << 20 }, // each crash image copies the preallocated space
        });
}
