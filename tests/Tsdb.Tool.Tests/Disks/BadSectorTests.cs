using System.Globalization;
using Microsoft.Extensions.Logging;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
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
    private const int RequestsInAPage = 5; // upper bound for one WAL page, since each request takes more than 1 KB

    private static readonly int Disks = int.Parse(Environment.GetEnvironmentVariable("TSDB_BAD_SECTORS") ?? "4", CultureInfo.InvariantCulture);

    private readonly TextConsole _console = new();
    private TemporaryDirectory _folder = null!;

    private string Data => Path.Combine(_folder["disk"], "data");

    [SetUp]
    public void CreateFolder() => _folder = new TemporaryDirectory();

    [TearDown]
    public void DeleteFolder() => _folder.Dispose();

    [Test]
    public async Task OpenVerifyRepair_AnyPageUnreadable_LosesNothingOutsideIt()
    {
        using (var written = new ChecksummedDisk(_folder["written.img"], _folder["disk"]))
        {
            if (!written.TryCreate())
            {
                throw new IgnoreException("btrfs is unavailable, or this user cannot mount it.");
            }

            await WriteAsync();
        }

        var random = new Random(11);
        var lost = new SortedDictionary<string, (int Disks, int Samples)>(StringComparer.Ordinal);
        (string Path, byte[] Page)[] pages = ReadPages();
        for (int i = 0; i < Disks; i++)
        {
            (string path, byte[] page) = i == 0 ? pages.Single(page => page.Path == "LOCK") : pages[random.Next(pages.Length)];
            using var disk = new ChecksummedDisk(_folder["bad.img"], _folder["disk"]);
            Assert.That(disk.TryCopy(_folder["written.img"]));
            disk.Lose(page);
            Assert.That(disk.TryMount());

            string backup = _folder[$"restored{i}"];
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
    private async Task<bool> TryBackUpAsync(string damaged, string restored)
    {
        var damages = new List<CorruptionException>();
        using var store = new DirectoryStore(PhysicalFileSystem.Instance, restored + ".backup");
        try
        {
            var writer = new BackupWriter(PhysicalFileSystem.Instance, Data, store, new TransferStats(), TimeProvider.System, damages.Add);
            BackupCatalog catalog = await writer.WriteAsync(BackupCatalog.NewName([], TimeProvider.System, new Random(1)), CancellationToken.None);
            await new BackupRestorer(PhysicalFileSystem.Instance, restored, store, new TransferStats()).RestoreAsync(catalog, CancellationToken.None);
            bool isInBackup = catalog.Files.Any(file => file.Path == damaged);
            string told = string.Join(' ', damages.Select(damage => damage.Message));
            Assert.That(damages.Any(damage => damage.Path == Path.Combine(Data, damaged)), Is.EqualTo(isInBackup), $"{damaged}: {told}");
            return true;
        }
        catch (CorruptionException refusal) when (refusal.Path == Path.Combine(Data, damaged))
        {
            Assert.That(damaged, Is.EqualTo("MANIFEST"));
            return false;
        }
    }

    // Reads the data directory and a snapshot of it, then verifies, repairs and compacts it. Returns the number of samples lost permanently.
    private async Task<int> CheckAsync(string data, string damaged, string place)
    {
        (int found, string told) = await CountAsync(data, database => database.SnapshotAsync());
        bool isTold = told.Contains(Path.Combine(data, damaged), StringComparison.Ordinal);
        Assert.That(found == 2 * SeriesCount * Requests || isTold, Is.True, $"{place}: the loss was not reported. {told}");
        string snapshot = Directory.GetDirectories(Path.Combine(data, "snapshots")).Single();
        (int inSnapshot, string toldThere) = await CountAsync(snapshot, _ => Task.CompletedTask);
        Assert.That(inSnapshot, Is.EqualTo(found), $"snapshot of {place}: {toldThere}");
        Assert.That(found == 2 * SeriesCount * Requests || toldThere.Length > 0, Is.True, $"snapshot of {place}: loss not reported");
        Directory.Delete(snapshot, recursive: true);

        await VerifyVerb.RunAsync(data, readsSamples: false, _console.Console, CancellationToken.None);
        RepairVerb.Run(data, _console.Console, CancellationToken.None);
        (found, told) = await CountAsync(data, database => database.CompactAsync());
        int missing = (2 * SeriesCount * Requests) - found;
        int most = damaged.EndsWith(".log", StringComparison.Ordinal) ? RequestsInAPage * SeriesCount : 0;
        Assert.That(missing, Is.LessThanOrEqualTo(most), $"{place}: {told} {_console.Text}");
        Assert.That(await VerifyVerb.RunAsync(data, readsSamples: true, _console.Console, CancellationToken.None), Is.Zero, $"{place}: {_console.Text}");
        return missing;
    }

    private static async Task<(int Samples, string Warnings)> CountAsync(string data, Func<TimeSeriesDatabase, Task> thenAsync)
    {
        using var logging = new ListLoggerFactory();
        var options = new TimeSeriesDatabaseOptions { Storage = new StorageOptions { ShardCount = 1 }, LoggerFactory = logging };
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
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(_folder["data"], options);
        await WriteAsync(database, "block");
        await database.CompactAsync();
        await WriteAsync(database, "log");
        await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(Data).FullName, "LOCK"), "The content of this file is unused.");
        foreach (string path in Directory.GetFiles(_folder["data"], "*", SearchOption.AllDirectories).Where(path => Path.GetFileName(path) != "LOCK"))
        {
            string copy = Path.Combine(Data, Path.GetRelativePath(_folder["data"], path));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            await using FileStream from = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            await using FileStream to = File.Create(copy);
            await from.CopyToAsync(to);
        }
    }

    private static async Task WriteAsync(TimeSeriesDatabase database, string place)
    {
        var random = new Random(place.Length);
        for (int request = 0; request < Requests; request++)
        {
            var batch = new SampleBatch();
            for (int i = 0; i < SeriesCount; i++)
            {
                batch.Add(LabelSet.OfMetric("m", ("place", place), ("i", $"{i}")), request * Timestamps.NsPerSecond, random.NextDouble());
            }

            await database.WriteAsync(batch);
        }
    }

    // Skips all-zero pages, which cannot be identified by their content.
    private (string Path, byte[] Page)[] ReadPages()
    {
        var pages = new List<(string, byte[])>();
        using var disk = new ChecksummedDisk(_folder["written.img"], _folder["disk"]);
        Assert.That(disk.TryMount());
        foreach (string path in Directory.GetFiles(Data, "*", SearchOption.AllDirectories))
        {
            foreach (byte[] bytes in File.ReadAllBytes(path).Chunk(ChecksummedDisk.PageBytes).Where(page => page.AsSpan().ContainsAnyExcept((byte)0)))
            {
                byte[] page = new byte[ChecksummedDisk.PageBytes];
                bytes.CopyTo(page, 0);
                pages.Add((Path.GetRelativePath(Data, path), page));
            }
        }

        return [.. pages];
    }
}
