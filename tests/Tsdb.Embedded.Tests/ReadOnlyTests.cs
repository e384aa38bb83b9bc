using System.Formats.Tar;
using System.IO.Compression;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ReadOnlyTests
{
    private const string Data = "/data";

    private readonly InMemoryFileSystem _disk = new();
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [Test]
    public async Task OpenAsync_DirectoryInUse_KeepsItsMomentAndChangesNothing()
    {
        await using TimeSeriesDatabase writer = await OpenWriterAsync();
        await WriteAsync(writer, 1);
        await writer.CompactAsync();
        await WriteAsync(writer, 2);
        var files = new FaultyFileSystem(_disk);
        await using (TimeSeriesDatabase reader = await OpenReaderAsync(files))
        {
            await WriteAsync(writer, 3);
            await writer.DeleteAsync("m");
            await writer.CompactAsync();

            Assert.That(_disk.List($"{Data}/blocks"), Is.Empty, "Windows' rules have not kept the writer from deleting the reader's block");
            Assert.That(await ValuesAsync(reader), Is.EqualTo([1, 2]));
        }

        Assert.That(Enum.GetValues<FileCall>().Where(call => files.Count(call) > 0), Is.SubsetOf([FileCall.Open, FileCall.Read]));
    }

    [Test]
    public async Task OpenAsync_Writer_StartsBesideAReaderAndIsReferredToReadOnly()
    {
        await (await OpenWriterAsync()).DisposeAsync();
        await using TimeSeriesDatabase reader = await OpenReaderAsync();
        await using TimeSeriesDatabase writer = await OpenWriterAsync();

        await Assert.ThatAsync(OpenWriterAsync, Throws.TypeOf<DataFolderException>().With.Message.Contains("ReadOnly"));
    }

    // The writer's turn comes before one read of the opening. It deletes, recycles the WAL with newer samples, and replaces the blocks.
    [Test]
    public async Task OpenAsync_OvertakenAtAnyRead_HasAllRows()
    {
        bool wasOvertaken = true;
        for (int turn = 1; wasOvertaken; turn++)
        {
            var disk = new InMemoryFileSystem(OpenFileRules.Unix);
            await using var writer = await TimeSeriesDatabase.OpenAsync(Data, Options(disk) with { Storage = new() { WalSegmentBytes = 1 << 20 } });
            await WriteAsync(writer, 1, 2);
            await writer.CompactAsync();
            await writer.DeleteAsync("m", end: TimeOf(1));
            await WriteAsync(writer, 3);
            WriteBallast(writer);
            await writer.SyncAsync();
            int reads = 0;
            var files = new FaultyFileSystem(disk);
            files.BeforeCall = (_, path) =>
            {
                bool isWatched = path.Contains("wal", StringComparison.Ordinal) || path.Contains("blocks", StringComparison.Ordinal);
                if (isWatched && Interlocked.Increment(ref reads) == turn)
                {
                    Task.Run(() => OvertakeAsync(writer)).GetAwaiter().GetResult();
                }
            };

            await using TimeSeriesDatabase reader = await OpenReaderAsync(files);
            wasOvertaken = reads >= turn;

            Assert.That(string.Join(" ", await ValuesAsync(reader)), Is.AnyOf("2 3", "2 3 4"), $"turn {turn}");
        }
    }

    [Test]
    public async Task OpenAsync_CorruptWal_ReportsTheLoss()
    {
        await using TimeSeriesDatabase writer = await OpenWriterAsync();
        await WriteAsync(writer, 1);
        await WriteAsync(writer, 2);
        InMemoryFileSystem copy = _disk.Crash();
        const string Segment = $"{Data}/wal/0000/0000000001.log";
        byte[] bytes = copy.ReadAllBytes(Segment);
        bytes[101] ^= 1;
        copy.WriteAllBytes(Segment, bytes);

        await using TimeSeriesDatabase reader = await OpenReaderAsync(copy);

        await Assert.ThatAsync(() => reader.QueryAsync("m[1d]"), Throws.TypeOf<CorruptionException>().With.Message.Contains("WAL segment"));
    }

    [Test]
    public async Task Changes_ReadOnly_AreRejected()
    {
        await using TimeSeriesDatabase writer = await OpenWriterAsync();
        writer.WriteLineProtocol("door open=1"u8);
        await WriteAsync(writer, 1);
        await using TimeSeriesDatabase reader = await OpenReaderAsync();
        string[] statements =
        [
            "DELETE FROM door", "DROP MEASUREMENT door", "CREATE DATABASE other", "SELECT * INTO copy FROM door",
            "CREATE RETENTION POLICY short ON tsdb DURATION 1h REPLICATION 1",
        ];
        Func<Task>[] changes =
        [
            () => WriteAsync(reader, 2),
            () => Task.FromResult(reader.WriteLineProtocol("door wide=1"u8)),
            () => reader.WriteRecordsAsync([new Boiler(60)]),
            () => reader.DeleteAsync("m"),
            () => reader.DeleteTenantAsync(new TenantId(7)),
            () => reader.CompactAsync(),
            () => reader.ReclaimAsync(),
            () => reader.SnapshotAsync(),
            .. statements.Select(statement => (Func<Task>)(() => reader.QueryInfluxQLAsync(statement))),
        ];

        foreach ((int index, Func<Task> change) in changes.Index())
        {
            await Assert.ThatAsync(() => change(), Throws.InvalidOperationException.With.Message.Contains("read-only"), $"change {index}");
        }

        Assert.That(await ValuesAsync(reader), Is.EqualTo([1]));
        Assert.That(await reader.LabelValuesAsync("__name__"), Is.EqualTo(["door_open", "m"]));
    }

    [Test]
    public async Task OpenAsync_MissingOrEmptyDirectory_Fails()
    {
        await Assert.ThatAsync(() => OpenReaderAsync(), Throws.TypeOf<DataFolderException>().With.Message.Contains("does not exist"));
        Assert.That(_disk.DirectoryExists(Data), Is.False);

        _disk.CreateDirectory(Data);
        await Assert.ThatAsync(() => OpenReaderAsync(), Throws.TypeOf<DataFolderException>().With.Message.Contains("not a data directory"));
        Assert.That(_disk.List(Data), Is.Empty);
    }

    [Test]
    public async Task OpenAsync_RetentionOfTheWriter_HidesExpiredSamples([Values] bool isServer)
    {
        await using var writer = await TimeSeriesDatabase.OpenAsync(
            Data, Options(_disk) with { Storage = new() { Retention = isServer ? null : TimeSpan.FromHours(2) } });
        await WriteAsync(writer, 1, 50);
        if (isServer)
        {
            _disk.WriteAllBytes($"{Data}/SETTINGS", new SettingsFile([new("Storage:Retention", ["2h"], [])]).Encode());
        }

        var later = new FakeTimeProvider(TimeOf(130));
        await using var reader = await TimeSeriesDatabase.OpenAsync(Data, Options(_disk) with { ReadOnly = true, TimeProvider = later });

        Assert.That(await ValuesAsync(reader), Is.EqualTo([50]));
    }

    [Test]
    public async Task OpenAsync_ShardGroup_IsRefused()
    {
        await (await OpenWriterAsync()).DisposeAsync();
        new ShardsFile("b", ShardSet.TryParse("0-127")!, LabelsDatabases: true, UnifiesDefault: true).Write(_disk, Data);

        await Assert.ThatAsync(() => OpenReaderAsync(), Throws.TypeOf<DataFolderException>().With.Message.Contains("shard group b"));
    }

    [TestCase("0.2.0/single")]
    [TestCase("0.4.0/single")]
    [TestCase("0.6.0/single")]
    [TestCase("0.6.0/member")]
    [TestCase("0.7.0/single")]
    public async Task OpenAsync_DirectoryOfARelease_HasTheWritersResultsAndIsNotMigrated(string name)
    {
        using var directory = new TemporaryDirectory();
        string archive = Path.Combine(RepositoryPaths.Root, "tests/Tsdb.EndToEnd.Tests/Released", $"{name}.tar.gz");
        await using (var tar = new GZipStream(File.OpenRead(archive), CompressionMode.Decompress))
        {
            await TarFile.ExtractToDirectoryAsync(tar, directory.Path, overwriteFiles: false);
        }

        string data = Path.GetDirectoryName(Directory.GetFiles(directory.Path, "MANIFEST", SearchOption.AllDirectories).MinBy(path => path.Length))!;
        string[] before = ContentOf(data);

        List<string> read = await DescribeAsync(data, isReadOnly: true);

        Assert.That(ContentOf(data), Is.EqualTo(before));
        Assert.That(read, Has.Count.GreaterThan(5).And.EqualTo(await DescribeAsync(data, isReadOnly: false)));
    }

    private static string[] ContentOf(string directory) =>
    [
        .. from path in Directory.GetFileSystemEntries(directory, "*", SearchOption.AllDirectories).Order()
           select $"{path} {Castagnoli.Compute(PhysicalFileSystem.Instance.TryReadWhole(path))}",
    ];

    private static async Task<List<string>> DescribeAsync(string directory, bool isReadOnly)
    {
        await using var db = await TimeSeriesDatabase.OpenAsync(directory, new() { ReadOnly = isReadOnly });
        List<string> lines = [];
        await foreach (Series series in db.SelectAsync([], DateTimeOffset.MinValue, DateTimeOffset.MaxValue))
        {
            lines.Add($"{series.Labels} {series.Samples.Count}");
        }

        foreach (object?[] database in (await ((ITsdb)db).QueryInfluxQLAsync("SHOW DATABASES")).Tables.SelectMany(table => table.Rows))
        {
            const string Columns = "SELECT table_name, column_name FROM information_schema.columns";
            TsdbTableResult columns = await db.QuerySqlAsync(Columns, database: (string)database[0]!);
            lines.AddRange(columns.Tables.SelectMany(table => table.Rows).Select(row => string.Join(' ', row)));
        }

        return [.. lines.Order()];
    }

    private static async Task<IEnumerable<double>> ValuesAsync(TimeSeriesDatabase db)
    {
        TsdbResult result = await db.QueryAsync("m[1d]");
        Assert.That(result.Warnings, Is.Empty);
        return result.Series.SelectMany(series => series.Points).Select(point => point.Value);
    }

    private static DateTimeOffset TimeOf(int value) => new DateTimeOffset(2025, 12, 31, 23, 0, 0, TimeSpan.Zero).AddMinutes(value);

    private static async Task WriteAsync(TimeSeriesDatabase db, params int[] values)
    {
        Array.ForEach(values, value => db.Write("m", TimeOf(value), value));
        await db.SyncAsync();
    }

    // Only a segment of some size is recycled.
    private static void WriteBallast(TimeSeriesDatabase db)
    {
        (var batch, var random, LabelSet series) = (new SampleBatch(), new Random(1), LabelSet.OfMetric("ballast"));
        for (int i = 0; i < 12_000; i++)
        {
            batch.Add(series, TimeOf(10).AddTicks(i), random.NextDouble());
        }

        db.Write(batch);
    }

    private static async Task OvertakeAsync(TimeSeriesDatabase writer)
    {
        await writer.Storage.FlushAsync(CancellationToken.None);
        await WriteAsync(writer, 4);
        await writer.Storage.FlushAsync(CancellationToken.None);
        WriteBallast(writer);
        await writer.SyncAsync();
        await writer.CompactAsync();
    }

    private TimeSeriesDatabaseOptions Options(IFileSystem files) => new() { FileSystem = files, TimeProvider = _time };

    private Task<TimeSeriesDatabase> OpenWriterAsync() => TimeSeriesDatabase.OpenAsync(Data, Options(_disk));

    private Task<TimeSeriesDatabase> OpenReaderAsync(IFileSystem? files = null) =>
        TimeSeriesDatabase.OpenAsync(Data, Options(files ?? _disk) with { ReadOnly = true });

    private sealed record Boiler(double Celsius);
}
