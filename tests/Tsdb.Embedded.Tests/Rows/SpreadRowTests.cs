using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using Tsdb.Embedded.Forwarding;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Sending;
using Tsdb.Storage.Wal.Format;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Embedded.Tests.Rows;

/// <summary>Release 0.6.0 spread the fields of a row over shards, and logged intents for its wide integers.</summary>
/// <remarks>
/// The archive has three copies of the directory of one running server with three shards. In <c>acknowledged</c>, 16 devices have <see cref="Old"/> and the
/// state <c>old</c> at time 1. In <c>written</c>, one more request has put <see cref="New"/> and <c>new</c> at times 1 and 2. In <c>deleted</c>, time 2 is
/// deleted. A shard that is taken from the first copy has lost its part of that request.
/// </remarks>
public sealed class SpreadRowTests
{
    private const int Devices = 16;
    private const int ShardCount = 3;
    private const long Old = (1L << 60) + 1; // no written value is a float
    private const long New = (1L << 61) + 1;

    [Test]
    public async Task Open_OneShardLostItsPart_ReadsTheIntegersExactly([Range(0, ShardCount - 1)] int lost, [Values(ShardCount, 2)] int reopenedShards)
    {
        await using TimeSeriesDatabase db = await OpenAsync(Unpack("written", lost), reopenedShards);

        Assert.That(await ReadIntegersAsync(db), Has.Count.GreaterThan(Devices).And.Some.EqualTo(New).And.All.AnyOf(Old, New));
    }

    [Test]
    public async Task Open_InterruptedWriteWasDeleted_DoesNotRestoreIt([Range(0, ShardCount - 1)] int lost)
    {
        await using TimeSeriesDatabase db = await OpenAsync(Unpack("deleted", lost));

        Assert.That(await ReadIntegersAsync(db), Has.Count.EqualTo(Devices).And.All.AnyOf(Old, New));
    }

    [Test]
    public async Task Open_CrashBeforeAnyCallOfTheUpgrade_ReadsTheSameIntegers([Values] CrashSurvivors survivors)
    {
        InMemoryFileSystem disk = Unpack("written", lost: 1);
        var images = new List<InMemoryFileSystem>();
        var random = new Random(TestSize.Seed);
        disk.BeforeCall = (_, _) => images.Add(disk.Crash(survivors, random.Next()));
        List<long> expected;
        await using (TimeSeriesDatabase db = await OpenAsync(disk))
        {
            expected = await ReadIntegersAsync(db);
        }

        Assert.That(images, Has.Count.GreaterThan(50));
        int step = TestSize.Of(quick: 1 + (images.Count / 40), full: 1);
        foreach (InMemoryFileSystem image in images.Skip(random.Next(step)).Where((_, index) => index % step == 0))
        {
            await using TimeSeriesDatabase db = await OpenAsync(image);
            Assert.That(await ReadIntegersAsync(db), Is.EqualTo(expected));
        }
    }

    [Test]
    public async Task Write_AfterTheUpgrade_OverwritesEveryFieldAndKeepsOneSeriesForEach()
    {
        InMemoryFileSystem disk = Unpack("written", lost: null);
        await using (TimeSeriesDatabase db = await OpenAsync(disk))
        {
            Assert.That(await ReadRowsAsync(db), Has.Count.EqualTo(2 * Devices).And.All.EqualTo(new Row(New, "new")));
            await OverwriteAsync(db);
            Assert.That(db.Storage.Stored.Appender.SeriesCount, Is.EqualTo(3 * Devices), "a float, its exact copy and a string");
        }

        await using TimeSeriesDatabase again = await OpenAsync(disk.Crash());
        Assert.That(await ReadRowsAsync(again), Has.Count.EqualTo(2 * Devices).And.All.EqualTo(new Row(Old + 2, "newer")));
        await again.CompactAsync();
        Assert.That(await ReadRowsAsync(again), Has.Count.EqualTo(2 * Devices).And.All.EqualTo(new Row(Old + 2, "newer")));
    }

    [Test]
    public async Task Feed_FromBeforeTheUpgrade_HasTheCompletedWriteAndThenTheLaterOnes()
    {
        InMemoryFileSystem disk = Unpack("written", lost: 1);
        disk.WriteAllBytes("/data/DIRECTORY_ID", "a node keeps its flushed WAL\n"u8);
        await using TimeSeriesDatabase source = await OpenAsync(disk);
        await using TimeSeriesDatabase replica = await OpenAsync(new InMemoryFileSystem(), shards: 2);
        var applier = new WalApplier(replica.Storage.UnreplicatedAppender, ShardCount) { State = replica.Storage.Stored.State };
        using WalFeed feed = source.Storage.Log.Read([.. Enumerable.Repeat(new WalPosition(1, 0), ShardCount)]);
        List<long> completed = await ReadIntegersAsync(source);
        await OverwriteAsync(source);
        await source.Storage.SyncAsync(CancellationToken.None);

        var seen = new List<List<long>>();
        while (feed.TryRead() is { } part)
        {
            applier.Apply(part.Records);
            seen.Add(await ReadIntegersAsync(replica));
        }

        Assert.That(seen, Has.Some.EqualTo(completed));
        Assert.That(await ReadRowsAsync(replica), Is.EqualTo(await ReadRowsAsync(source)));
    }

    [Test]
    public async Task Forward_WritesFromBeforeAndAfterTheUpgrade_BatchesEachSeriesOnceInWriteOrder()
    {
        InMemoryFileSystem disk = Unpack("written", lost: null);
        disk.WriteAllBytes("/data/DIRECTORY_ID", "a node keeps its flushed WAL\n"u8);
        await using TimeSeriesDatabase db = await OpenAsync(disk);
        await OverwriteAsync(db);
        await db.SyncAsync();
        var data = new ForwardedData(db.Storage, db.Open.Databases, new ForwardOptions { Url = new Uri("http://localhost") });
        var batch = new ForwardBatch(data) { MaxBytes = long.MaxValue };
        using var reader = new WalSampleReader<ForwardedSeries>(db.Storage.Log, [.. Enumerable.Repeat(new WalPosition(1, 0), ShardCount)], batch);

        reader.Read(CancellationToken.None);

        IEnumerable<string> states =
            from series in batch.Series
            where series.Labels["__field__"] == "state"
            select string.Join(' ', series.Samples!.Select(sample => Encoding.UTF8.GetString(sample.Opaque.AsSpan(1))));
        Assert.That(states, Is.EqualTo(Enumerable.Repeat("old new new newer newer", Devices)));
    }

    private static InMemoryFileSystem Unpack(string copy, int? lost)
    {
        var disk = new InMemoryFileSystem();
        string archive = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Embedded.Tests", "Rows", "0.6.0.tar.gz");
        using var tar = new TarReader(new GZipStream(File.OpenRead(archive), CompressionMode.Decompress));
        while (tar.GetNextEntry() is { } entry)
        {
            string[] name = entry.Name.Split('/', 2);
            bool isLost = lost is not null && (name[1].StartsWith($"wal/{lost:D4}/", StringComparison.Ordinal) || name[1] == $"WAL-{lost:D4}.check");
            if (name[0] != (isLost ? "acknowledged" : copy) || entry.EntryType == TarEntryType.Directory)
            {
                continue;
            }

            using var content = new MemoryStream();
            entry.DataStream?.CopyTo(content);
            disk.CreateDirectory(Path.GetDirectoryName($"/data/{name[1]}")!);
            disk.WriteAllBytes($"/data/{name[1]}", content.ToArray());
        }

        return disk.Crash(CrashSurvivors.Everything);
    }

    private static async Task OverwriteAsync(TimeSeriesDatabase db)
    {
        string lines = string.Concat(Enumerable.Range(0, 2 * Devices).Select(i => $"m,device={i / 2} v={Old + 2}i,state=\"newer\" {1 + (i % 2)}\n"));
        await db.WriteLineProtocolAsync(new MemoryStream(Encoding.UTF8.GetBytes(lines)));
    }

    private static Task<TimeSeriesDatabase> OpenAsync(InMemoryFileSystem files, int shards = ShardCount) =>
        TimeSeriesDatabase.OpenAsync("/data", new TimeSeriesDatabaseOptions
        {
            FileSystem = files,
            Storage = new() { ShardCount = shards, WalSegmentBytes = 1 << 20 }, // each crash image copies the preallocated space
        });

    private static async Task<List<long>> ReadIntegersAsync(TimeSeriesDatabase db) =>
        [.. (await ReadRowsAsync(db)).Select(row => row.V).OfType<long>()];

    private static async Task<List<Row>> ReadRowsAsync(TimeSeriesDatabase db) =>
        await db.QuerySqlAsync<Row>("SELECT v, state FROM m ORDER BY time, device").ToListAsync();

    private sealed record Row(long? V, string? State);
}
