using Tsdb.InfluxQL;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Embedded.Tests.Rows;

/// <summary>A wide integer is a float and an exact copy. After a crash it reads as a value that was written, never rounded.</summary>
public sealed class InterruptedIntegerTests
{
    private const int Devices = 16;
    private const int ShardCount = 3;
    private const long Old = (1L << 60) + 1; // no written value is a float
    private const long New = (1L << 61) + 1;

    [Test]
    public async Task Open_OneShardLostItsPart_ReadsTheValuesExactly([Range(0, ShardCount - 1)] int lost, [Values(ShardCount, 2)] int reopenedShards)
    {
        InMemoryFileSystem image = await CrashWithoutAsync(lost, _ => Task.CompletedTask);

        await using (TimeSeriesDatabase db = await OpenAsync(image, reopenedShards))
        {
            Assert.That(await ReadAsync(db), Has.Count.GreaterThan(Devices).And.Some.EqualTo(New).And.All.AnyOf(Old, New));
            await WriteAsync(db, Old + 2, timeNs: 1);
            await WriteAsync(db, Old + 2, timeNs: 2);
        }

        await using TimeSeriesDatabase again = await OpenAsync(image.Crash(), reopenedShards);
        Assert.That(await ReadAsync(again), Has.Count.EqualTo(2 * Devices).And.All.EqualTo(Old + 2), "later writes stay");
    }

    [Test]
    public async Task Open_ClosedWhileOneShardWasFull_ReadsTheValuesExactly([Range(0, ShardCount - 1)] int lost)
    {
        InMemoryFileSystem image = await CrashWithoutAsync(lost, db => db.DisposeAsync().AsTask());

        await using TimeSeriesDatabase db = await OpenAsync(image);
        Assert.That(await ReadAsync(db), Has.Some.EqualTo(New).And.All.AnyOf(Old, New));
    }

    [Test]
    public async Task Open_InterruptedWriteWasDeleted_DoesNotRestoreIt([Range(0, ShardCount - 1)] int lost)
    {
        InMemoryFileSystem image = await CrashWithoutAsync(lost, db => db.DeleteAsync("m_v"));

        await using TimeSeriesDatabase db = await OpenAsync(image);
        Assert.That(await ReadAsync(db), Is.Empty);
    }

    [Test]
    public async Task Open_OneShardLostItsPartOfStrings_ReadsTheIntegersExactly([Range(0, ShardCount - 1)] int lost)
    {
        string strings = Lines(0, 1).Replace("0i", "\"text\"", StringComparison.Ordinal);
        InMemoryFileSystem image = await CrashWithoutAsync(lost, _ => Task.CompletedTask, strings);

        await using TimeSeriesDatabase db = await OpenAsync(image);
        using InfluxResult result = await db.QueryInfluxQLAsync("SELECT min(v::integer), count(v::integer), count(v::string) FROM m");
        var row = result.Statements[0].Series[0];
        Assert.That((row[0, 1].AsInt64(), row[0, 2].AsInt64()), Is.EqualTo((Old, Devices)));
        Assert.That(row[0, 3].IsNull, Is.EqualTo(lost == 0), "no string is stored before its type, which is in shard 0");
    }

    [Test]
    public async Task Open_AfterPowerLosses_ReadsOnlyWrittenValues()
    {
        var disk = new InMemoryFileSystem();
        var images = new List<(InMemoryFileSystem Image, long Acknowledged)>();
        var random = new Random(TestSize.Seed);
        long acknowledged = 0;
        await using (TimeSeriesDatabase db = await OpenAsync(disk))
        {
            await WriteAsync(db, Old, timeNs: 1);
            acknowledged = Old;
            disk.BeforeCall = (call, _) =>
            {
                lock (images)
                {
                    if (call == FileCall.Sync && images.Count < 150)
                    {
                        long before = Volatile.Read(ref acknowledged);
                        images.Add((disk.Crash(CrashSurvivors.AnyMix, random.Next()), before));
                    }
                }
            };
            for (int round = 1; round <= 20; round++)
            {
                await WriteAsync(db, Old + (round * 4096L), timeNs: 1);
                Volatile.Write(ref acknowledged, Old + (round * 4096L));
                await (round % 10 == 0 ? db.CompactAsync() : Task.CompletedTask);
            }

            disk.BeforeCall = null;
        }

        Assert.That(images, Has.Count.GreaterThan(50));
        foreach ((InMemoryFileSystem image, long oldest) in images)
        {
            await using TimeSeriesDatabase db = await OpenAsync(image);
            List<long> values = await ReadAsync(db);
            Assert.That(values, Has.Count.EqualTo(Devices).And.All.Matches<long>(value => value >= oldest && (value - Old) % 4096 == 0));
            await using TimeSeriesDatabase second = await OpenAsync(image.Crash(CrashSurvivors.AnyMix, random.Next()));
            Assert.That(await ReadAsync(second), Is.EqualTo(values), "after a second crash");
        }
    }

    [Test]
    public async Task Query_DuringOverwrites_ReadsOnlyWrittenValues([Values(Devices, 1500)] int devices)
    {
        await using TimeSeriesDatabase db = await OpenAsync(new InMemoryFileSystem());
        await WriteAsync(db, Lines(Old, 1, devices));
        await db.CompactAsync(); // packs the table with many devices
        using var stop = new CancellationTokenSource();
        Task writing = OverwriteAsync(db, devices, stop.Token);

        for (int query = 0; query < 30_000 / (100 + devices); query++)
        {
            Assert.That((await ReadAsync(db)).Count(value => value % 2 == 1), Is.EqualTo(devices));
        }

        await stop.CancelAsync();
        await writing;
    }

    [Test]
    public async Task Snapshot_DuringOverwrites_HasOnlyWrittenValues()
    {
        var disk = new InMemoryFileSystem();
        var snapshots = new List<string>();
        await using (TimeSeriesDatabase db = await OpenAsync(disk, shards: 8))
        {
            await WriteAsync(db, Old, timeNs: 1);
            using var stop = new CancellationTokenSource();
            Task writing = OverwriteAsync(db, Devices, stop.Token);
            while (snapshots.Count < TestSize.Of(quick: 12, full: 300))
            {
                snapshots.Add(await db.SnapshotAsync());
            }

            await stop.CancelAsync();
            await writing;
        }

        foreach (string snapshot in snapshots)
        {
            await using TimeSeriesDatabase db = await OpenAsync(disk.Crash(), shards: 8, snapshot);
            Assert.That((await ReadAsync(db)).Count(value => value % 2 == 1), Is.EqualTo(Devices));
        }
    }

    // Every written value is odd, and one in five is small.
    private static Task OverwriteAsync(TimeSeriesDatabase db, int devices, CancellationToken stop) => Task.Run(
        async () =>
        {
            for (int round = 1; !stop.IsCancellationRequested; round++)
            {
                await WriteAsync(db, Lines(round % 5 == 0 ? 1 : Old + (round * 4096L), 1, devices));
            }
        },
        CancellationToken.None);

    // Acknowledges rows, then overwrites them and adds others in a write that one shard cannot log.
    private static async Task<InMemoryFileSystem> CrashWithoutAsync(int shard, Func<TimeSeriesDatabase, Task> beforeCrash, string? lines = null)
    {
        var disk = new InMemoryFileSystem();
        await using TimeSeriesDatabase db = await OpenAsync(disk);
        await WriteAsync(db, Old, timeNs: 1);
        disk.BeforeCall = (call, path) =>
        {
            if (call == FileCall.Write && path.EndsWith(".log", StringComparison.Ordinal) && Path.GetDirectoryName(path)!.EndsWith((char)('0' + shard)))
            {
                throw new DiskFullException(path);
            }
        };
        await Assert.ThatAsync(() => WriteAsync(db, lines ?? (Lines(New, 1) + Lines(New, 2))), Throws.InstanceOf<UnavailableException>());
        await beforeCrash(db);
        return disk.Crash();
    }

    private static Task<TimeSeriesDatabase> OpenAsync(InMemoryFileSystem files, int shards = ShardCount, string directory = "/data") =>
        TimeSeriesDatabase.OpenAsync(directory, new TimeSeriesDatabaseOptions
        {
            FileSystem = files,
            Storage = new() { ShardCount = shards },
        });

    private static string Lines(long value, long timeNs, int devices = Devices) =>
        string.Concat(Enumerable.Range(0, devices).Select(i => $"m,device={i} v={value}i {timeNs}\n"));

    private static Task WriteAsync(TimeSeriesDatabase db, long value, long timeNs) => WriteAsync(db, Lines(value, timeNs));

    private static async Task WriteAsync(TimeSeriesDatabase db, string lines) =>
        await db.WriteLineProtocolAsync(new MemoryStream(System.Text.Encoding.UTF8.GetBytes(lines)));

    private static async Task<List<long>> ReadAsync(TimeSeriesDatabase db) =>
        await db.QuerySqlAsync<Row>("SELECT v FROM m ORDER BY time, device").Select(row => row.V).ToListAsync();

    private sealed record Row(long V);
}
