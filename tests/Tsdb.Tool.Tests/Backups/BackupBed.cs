using Amazon.Runtime;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Storage;
using Tsdb.Testing.Files;
using Tsdb.Testing.S3;
using Tsdb.Tool.Backups;

namespace Tsdb.Tool.Tests.Backups;

/// <summary>A database on an in-memory file system, with helpers to back it up, restore it and read all samples bit for bit.</summary>
internal sealed class BackupBed
{
    /// <summary>The data directory.</summary>
    public const string Folder = "/data";

    /// <summary>The backup directory.</summary>
    public const string BackupFolder = "/backups";

    private static readonly LabelSet Latency = LabelSet.OfMetric("latency");
    private int _runs;

    public InMemoryFileSystem Disk { get; init; } = new();

    /// <summary>Corruption reported by backups.</summary>
    public List<CorruptionException> Damages { get; } = [];

    /// <summary>Opens a store on the test S3 server.</summary>
    public static IBackupStore Open(
        S3Server server, string folder = "db", string secretKey = S3Server.SecretKey, string bucket = S3Server.Bucket, S3Options? options = null)
    {
        var credentials = new BasicAWSCredentials(S3Server.AccessKey, secretKey);
        return new S3Store(
            S3Client.Create((options ?? new S3Options()) with { Endpoint = server.Address }, credentials), new S3Address(bucket, folder + "/"));
    }

    /// <summary>Opens a store in the backup directory.</summary>
    public IBackupStore OpenFolder(IFileSystem? disk = null) => new DirectoryStore(disk ?? Disk, BackupFolder);

    public Task<TimeSeriesDatabase> OpenDatabaseAsync(string folder = Folder) => OpenDatabaseAsync(Disk, folder);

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
    public async Task<(BackupCatalog Catalog, TransferStats Tally)> BackUpAsync(IBackupStore store, IFileSystem? disk = null, int? kept = null)
    {
        var tally = new TransferStats();
        IReadOnlyList<string> earlier = await BackupCatalog.ListAsync(store, CancellationToken.None);
        string name = BackupCatalog.NewName(earlier, Clock, new Random(earlier.Count));
        BackupCatalog catalog = await new BackupWriter(disk ?? Disk, Folder, store, tally, Clock, Damages.Add).WriteAsync(name, CancellationToken.None);
        if (kept is { } count)
        {
            await new BackupPruner(store, Clock).PruneAsync(name, earlier, count, CancellationToken.None);
        }

        return (catalog, tally);
    }

    public async Task<TransferStats> RestoreAsync(IBackupStore store, string folder, string? backup = null, IFileSystem? disk = null)
    {
        var tally = new TransferStats();
        string name = await BackupCatalog.FindAsync(store, backup, CancellationToken.None);
        BackupCatalog catalog = await BackupCatalog.ReadAsync(store, name, CancellationToken.None);
        await new BackupRestorer(disk ?? Disk, folder, store, tally).RestoreAsync(catalog, CancellationToken.None);
        return tally;
    }

    /// <summary>Returns every sample of a database as bit-exact text.</summary>
    public Task<string[]> ReadAsync(string folder = Folder) => ReadAsync(Disk, folder);

    /// <summary>Returns every sample of a database on the given file system as bit-exact text.</summary>
    public static async Task<string[]> ReadAsync(IFileSystem disk, string folder)
    {
        await using TimeSeriesDatabase database = await OpenDatabaseAsync(disk, folder);
        var lines = new List<string>();
        await foreach (Series series in database.SelectAsync([], DateTimeOffset.MinValue, DateTimeOffset.MaxValue))
        {
            lines.AddRange(series.Samples.Select(sample => $"{series.Labels} {sample.TimestampNs} {BitConverter.DoubleToInt64Bits(sample.Value):x16}"));
            lines.AddRange(series.Histograms.Select(sample =>
                $"{series.Labels} {sample.TimestampNs} {Convert.ToHexString(HistogramCodec.Encode(sample.Histogram))}"));
        }

        return [.. lines.Order(StringComparer.Ordinal)];
    }

    private static Task<TimeSeriesDatabase> OpenDatabaseAsync(IFileSystem disk, string folder) =>
        TimeSeriesDatabase.OpenAsync(folder, new TimeSeriesDatabaseOptions { FileSystem = disk, Storage = new StorageOptions { ShardCount = 2 } });
}
