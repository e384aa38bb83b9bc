using Microsoft.Extensions.Logging;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Samples;
using Tsdb.Tool.Backups;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Disks;

/// <summary>
/// Uses real file systems, each with one unreadable page somewhere in the data directory. The database must open and serve the remaining data, repair must
/// recover all block data, and the WAL may lose only that page. The same holds for backups and snapshots of the directory.
/// </summary>
public sealed class BadSectorTests
{
    private const int SeriesCount = 150;
    private const int Requests = 60;
    private const int MaxRequestsPerPage = 5; // upper bound for one WAL page, since each request takes more than 1 KB

    private static readonly int Disks = TestSize.Of(quick: 4, full: 100, "TSDB_BAD_SECTORS");

    private readonly TextConsole _console = new();
    private TemporaryDirectory _directory = null!;

    private string Data => Path.Combine(_directory["disk"], "data");

    [SetUp]
    public void CreateTempDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteTempDirectory() => _directory.Dispose();

    [Test]
    public async Task OpenVerifyRepair_AnyPageUnreadable_LosesNothingOutsideIt()
    {
        using (var written = new ChecksummedDisk(_directory["written.img"], _directory["disk"]))
        {
            if (!written.TryCreate())
            {
                throw new IgnoreException("btrfs is unavailable, or this user cannot mount it.");
            }

            await WriteAsync();
        }

        var random = new Random(TestSize.Seed);
        var lost = new SortedDictionary<string, (int Disks, int Samples)>(StringComparer.Ordinal);
        (string Path, byte[] Page, byte[] File)[] pages = ReadPages();
        for (int i = 0; i < Disks; i++)
        {
            (string path, byte[] page, _) = i == 0 ? pages.Single(page => page.Path == "LOCK") : pages[random.Next(pages.Length)];
            using var disk = new ChecksummedDisk(_directory["bad.img"], _directory["disk"]);
            Assert.That(disk.TryCopy(_directory["written.img"]));
            disk.CorruptPage(page);
            Assert.That(disk.TryMount());

            // The page was found by its content, which a file shares with its redundant copy.
            foreach ((string twin, _, byte[] content) in pages.Where(other => other.Path != path && other.Page.AsSpan().SequenceEqual(page)))
            {
                await File.WriteAllBytesAsync(Path.Combine(Data, twin), content);
            }

            string backup = _directory[$"restored{i}"];
            if (await TryBackUpAsync(path, backup))
            {
                await CheckAsync(backup, path, $"backup of disk {i}, {path}");
            }

            int missing = await CheckAsync(Data, path, $"disk {i}, {path}");
            string kind = path.Contains("blocks", StringComparison.Ordinal) ? Path.GetFileName(path)
                : Path.GetExtension(path) is { Length: > 0 } extension ? extension
                : path;
            (int disks, int samples) = lost.GetValueOrDefault(kind);
            lost[kind] = (disks + 1, samples + missing);
        }

        IEnumerable<string> losses = lost.Select(kind => $"{kind.Value.Samples} on {kind.Value.Disks} with {kind.Key}");
        TestContext.Out.WriteLine($"{Disks} disks; samples lost: {string.Join(", ", losses)}");
    }

    // Backs up and restores the data directory. Corruption must be reported; an unreadable MANIFEST fails the backup.
    private async Task<bool> TryBackUpAsync(string badFile, string restored)
    {
        var errors = new List<CorruptionException>();
        using var store = new LockedDirectoryStore(PhysicalFileSystem.Instance, restored + ".backup");
        try
        {
            var writer = new BackupWriter(PhysicalFileSystem.Instance, Data, store, new TransferStats(), TimeProvider.System, errors.Add);
            BackupCatalog catalog = await writer.UploadAsync(BackupCatalog.NewName([], TimeProvider.System, new Random(1)), CancellationToken.None);
            await new BackupRestorer(PhysicalFileSystem.Instance, restored, store, new TransferStats()).RestoreAsync(catalog, CancellationToken.None);
            bool isInBackup = catalog.Files.Any(file => file.Path == badFile);
            string warnings = string.Join(' ', errors.Select(corruption => corruption.Message));
            Assert.That(errors.Any(corruption => corruption.Path == Path.Combine(Data, badFile)), Is.EqualTo(isInBackup), $"{badFile}: {warnings}");
            return true;
        }
        catch (CorruptionException error) when (error.Path == Path.Combine(Data, badFile))
        {
            Assert.That(badFile, Is.EqualTo("MANIFEST"));
            return false;
        }
    }

    // Reads the data directory and a snapshot of it, then verifies, repairs and compacts it. Returns the number of samples lost permanently.
    private async Task<int> CheckAsync(string data, string badFile, string label)
    {
        (int found, string warnings) = await CountAsync(data, database => database.SnapshotAsync());
        bool isReported = warnings.Contains(Path.Combine(data, badFile), StringComparison.Ordinal);
        Assert.That(found == 2 * SeriesCount * Requests || isReported, Is.True, $"{label}: the loss was not reported. {warnings}");
        string snapshot = Directory.GetDirectories(Path.Combine(data, "snapshots")).Single();
        (int inSnapshot, string snapshotLog) = await CountAsync(snapshot, _ => Task.CompletedTask);
        Assert.That(inSnapshot, Is.EqualTo(found), $"snapshot of {label}: {snapshotLog}");
        Assert.That(found == 2 * SeriesCount * Requests || snapshotLog.Length > 0, Is.True, $"snapshot of {label}: loss not reported");
        Directory.Delete(snapshot, recursive: true);

        await VerifyVerb.RunAsync(data, readsSamples: false, _console.Console, CancellationToken.None);
        RepairVerb.Run(data, _console.Console, CancellationToken.None);
        (found, warnings) = await CountAsync(data, database => database.CompactAsync());
        int missing = (2 * SeriesCount * Requests) - found;
        int maxLost = badFile.EndsWith(".log", StringComparison.Ordinal) ? MaxRequestsPerPage * SeriesCount : 0;
        Assert.That(missing, Is.LessThanOrEqualTo(maxLost), $"{label}: {warnings} {_console.Text}");
        Assert.That(await VerifyVerb.RunAsync(data, readsSamples: true, _console.Console, CancellationToken.None), Is.Zero, $"{label}: {_console.Text}");
        return missing;
    }

    private static async Task<(int Samples, string Warnings)> CountAsync(string data, Func<TimeSeriesDatabase, Task> thenAsync)
    {
        using var logging = new ListLoggerFactory();
        var options = new TimeSeriesDatabaseOptions
        {
            Storage = new StorageOptions { ShardCount = 1 },
            Query = new() { AllowPartialResults = true },
            LoggerFactory = logging,
        };
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(data, options);
        int count = 0;
        await foreach (Series series in database.SelectAsync([], DateTimeOffset.MinValue, DateTimeOffset.MaxValue))
        {
            count += series.Samples.Count;
        }

        await thenAsync(database);
        return (count, string.Join('\n', logging.Logger.Messages.Where(message => message.Level >= LogLevel.Warning).Select(message => message.Message)));
    }

    // Creates a compacted block and an unclosed WAL: copying the files while the database is open simulates a kill.
    private async Task WriteAsync()
    {
        var options = new TimeSeriesDatabaseOptions { Storage = new StorageOptions { ShardCount = 1 } };
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(_directory["data"], options);
        await WriteAsync(database, "block");
        await database.CompactAsync();
        await WriteAsync(database, "log");
        await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(Data).FullName, "LOCK"), "The content of this file is unused.");
        foreach (string path in Directory.GetFiles(_directory["data"], "*", SearchOption.AllDirectories).Where(path => Path.GetFileName(path) != "LOCK"))
        {
            string copy = Path.Combine(Data, Path.GetRelativePath(_directory["data"], path));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            await using FileStream from = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            await using FileStream to = File.Create(copy);
            await from.CopyToAsync(to);
        }
    }

    private static async Task WriteAsync(TimeSeriesDatabase database, string label)
    {
        var random = new Random(label.Length);
        for (int request = 0; request < Requests; request++)
        {
            var batch = new SampleBatch();
            for (int i = 0; i < SeriesCount; i++)
            {
                batch.Add(LabelSet.OfMetric("m", ("place", label), ("i", $"{i}")), request * Timestamps.NsPerSecond, random.NextDouble());
            }

            await database.WriteAsync(batch);
        }
    }

    // Skips all-zero pages, which cannot be identified by their content.
    private (string Path, byte[] Page, byte[] File)[] ReadPages()
    {
        var pages = new List<(string, byte[], byte[])>();
        using var disk = new ChecksummedDisk(_directory["written.img"], _directory["disk"]);
        Assert.That(disk.TryMount());
        foreach (string path in Directory.GetFiles(Data, "*", SearchOption.AllDirectories))
        {
            byte[] content = File.ReadAllBytes(path);
            foreach (byte[] bytes in content.Chunk(ChecksummedDisk.PageBytes).Where(page => page.AsSpan().ContainsAnyExcept((byte)0)))
            {
                byte[] page = new byte[ChecksummedDisk.PageBytes];
                bytes.CopyTo(page, 0);
                pages.Add((Path.GetRelativePath(Data, path), page, content));
            }
        }

        return [.. pages];
    }
}
