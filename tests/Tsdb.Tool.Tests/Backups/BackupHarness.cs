using Amazon.Runtime;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Objects;
using Tsdb.ObjectStorage;
using Tsdb.Storage;
using Tsdb.Testing.Files;
using Tsdb.Testing.S3;
using Tsdb.Tool.Backups;

namespace Tsdb.Tool.Tests.Backups;

/// <summary>A database on an in-memory file system, with helpers to back it up, restore it and read all samples bit for bit.</summary>
internal sealed class BackupHarness
{
    /// <summary>The data directory.</summary>
    public const string DataPath = "/data";

    /// <summary>The backup directory.</summary>
    public const string BackupPath = "/backups";

    /// <summary>The source of all backups.</summary>
    public const string Source = "test";

    private static readonly LabelSet Latency = LabelSet.OfMetric("latency");
    private int _runs;

    public InMemoryFileSystem Disk { get; init; } = new();

    /// <summary>Corruption reported by backups.</summary>
    public List<CorruptionException> Corruptions { get; } = [];

    /// <summary>Opens a store on the test S3 server.</summary>
    public static IObjectStore Open(
        S3Server server, string directory = "db", string secretKey = S3Server.SecretKey, string bucket = S3Server.Bucket, S3Options? options = null)
    {
        var credentials = new BasicAWSCredentials(S3Server.AccessKey, secretKey);
        return new S3Store(new S3Address(bucket, directory + "/"), (options ?? new S3Options()) with { Endpoint = server.Address }, credentials);
    }

    /// <summary>Opens a store in the backup directory.</summary>
    public IObjectStore OpenDirectoryStore(IFileSystem? disk = null) => new LockedDirectoryStore(disk ?? Disk, BackupPath);

    public Task<TimeSeriesDatabase> OpenDatabaseAsync(string directory = DataPath) => OpenDatabaseAsync(Disk, directory);

    /// <summary>Writes new float and histogram samples, and flushes half of them to blocks.</summary>
    public async Task RunAsync(int samples = 100)
    {
        await using TimeSeriesDatabase database = await OpenDatabaseAsync();
        int run = _runs++;
        for (int half = 0; half < 2; half++)
        {
            var batch = new SampleBatch();
            var random = new Random((run * 2) + half);
            for (int i = 0; i < samples; i++)
            {
                long timestampNs = ((((run * 2L) + half) * samples) + i + 1) * 1_000_000;
                batch.Add(LabelSet.OfMetric("cpu", ("host", $"{i % 10}")), timestampNs, i % 50 == 0 ? double.NaN : random.NextDouble());
            }

            batch.Add(Latency, (run * 2) + half + 1, new FloatHistogram { Schema = 3, Sum = run + 0.1, Count = half + 0.5 });
            await database.WriteAsync(batch);
            if (half == 0)
            {
                await database.CompactAsync();
            }
        }
    }

    /// <summary>The clock of the host that runs the backups.</summary>
    public FakeTimeProvider Clock { get; } = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero)) { AutoAdvanceAmount = TimeSpan.FromSeconds(1) };

    /// <summary>Backs up the data directory, and prunes old backups if a number to keep is given.</summary>
    public async Task<(BackupCatalog Catalog, TransferStats Tally)> BackUpAsync(IObjectStore store, IFileSystem? disk = null, int? keepCount = null)
    {
        var stats = new TransferStats();
        IReadOnlyList<ListedBackup> earlier = await ListedBackup.ReadAllAsync(store, onCatalog: null, CancellationToken.None);
        string[] names = [.. earlier.Select(backup => backup.Name)];
        string name = BackupCatalog.NewName(names, Clock, new Random(earlier.Count));
        var writer = new BackupWriter(disk ?? Disk, DataPath, store, stats, Clock, Corruptions.Add)
        {
            Previous = earlier.LastOrDefault(backup => backup.Error is null)?.Name,
        };
        BackupCatalog catalog = await WriteAsync(writer, name);
        if (keepCount is { } count)
        {
            await new BackupPruner(store, Clock, _ => { }).PruneAsync(name, Source, earlier, count, writer.Parts, CancellationToken.None);
        }

        return (catalog, stats);
    }

    /// <summary>Uploads and commits a backup.</summary>
    public static async Task<BackupCatalog> WriteAsync(BackupWriter writer, string name)
    {
        BackupCatalog catalog = await writer.UploadAsync(name, CancellationToken.None) with { Origin = new(Source, DataPath, DateTimeOffset.UnixEpoch, []) };
        await writer.CommitAsync(catalog, CancellationToken.None);
        return catalog;
    }

    public async Task<TransferStats> RestoreAsync(IObjectStore store, string directory, string? backup = null, IFileSystem? disk = null)
    {
        var stats = new TransferStats();
        string name = await BackupCatalog.FindAsync(store, backup, CancellationToken.None);
        BackupCatalog catalog = await BackupCatalog.ReadAsync(store, name, CancellationToken.None);
        await new BackupRestorer(disk ?? Disk, directory, store, stats).RestoreAsync(catalog, CancellationToken.None);
        return stats;
    }

    /// <summary>Returns every sample of a database as bit-exact text.</summary>
    public Task<string[]> ReadAsync(string directory = DataPath) => ReadAsync(Disk, directory);

    /// <summary>Returns every sample of a database on the given file system as bit-exact text.</summary>
    public static async Task<string[]> ReadAsync(IFileSystem disk, string directory)
    {
        await using TimeSeriesDatabase database = await OpenDatabaseAsync(disk, directory);
        var lines = new List<string>();
        await foreach (Series series in database.SelectAsync([], DateTimeOffset.MinValue, DateTimeOffset.MaxValue))
        {
            lines.AddRange(series.Samples.Select(sample => $"{series.Labels} {sample.TimestampNs} {BitConverter.DoubleToInt64Bits(sample.Value):x16}"));
            lines.AddRange(series.Histograms.Select(sample =>
                $"{series.Labels} {sample.TimestampNs} {Convert.ToHexString(HistogramCodec.Encode(sample.Histogram))}"));
        }

        return [.. lines.Order(StringComparer.Ordinal)];
    }

    private static Task<TimeSeriesDatabase> OpenDatabaseAsync(IFileSystem disk, string directory) =>
        TimeSeriesDatabase.OpenAsync(directory, new TimeSeriesDatabaseOptions { FileSystem = disk, Storage = new StorageOptions { ShardCount = 2 } });
}
