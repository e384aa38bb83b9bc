using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Snapshots;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Tool.Tests.Verbs;

/// <summary>Data directories that belong to another user, hold foreign files, or span volumes.</summary>
[Platform("Linux")]
public sealed class UsersAndVolumesTests
{
    private static readonly string[] Tool = ["dotnet", Path.Combine(AppContext.BaseDirectory, "tsdb.dll")];

    private TemporaryDirectory _root = null!;

    [SetUp]
    public void Create() => _root = new TemporaryDirectory();

    [TearDown]
    public void Delete() => _root.Dispose();

    [Test]
    public async Task OfflineCommands_AsRoot_KeepTheOwnerAndForeignFiles()
    {
        using SmallDisk blocks = Mount("restored/blocks", 8);
        await (await WriteAsync(100)).DisposeAsync();
        string[] foreign = ["restored/notes", "restored/blocks/notes"];
        string[] others = ["store/parts/notes", "store/parts/notes.tmp", "store/running/notes", "data/snapshots/tmp-notes/notes"];
        foreach (string name in foreign.Concat(others))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(_root[name])!);
            await File.WriteAllTextAsync(_root[name], "up value=1 1\n");
        }

        await RunAsync("chown", "1654:1655", "restored");
        await (await WriteAsync(100)).DisposeAsync();
        await RunAsync([.. Tool, "backup", "data", "store", "--keep", "1"]);
        await RunAsync([.. Tool, "restore", "store", "restored"]);
        await RunAsync([.. Tool, "import", "restored/notes", "--data-dir", "restored"]);

        string owned = await RunAsync("find", "restored", "!", "-uid", "1654", "-o", "!", "-gid", "1655");
        Assert.That(owned.Split('\n', StringSplitOptions.RemoveEmptyEntries), Is.EquivalentTo(foreign.Append("restored/blocks")));
        Assert.That(others.Where(name => File.Exists(_root[name])), Is.EqualTo(others));
    }

    [Test]
    public async Task Backup_LiveReadOnlyDirectoryWithASmallRootVolume_ContinuesItsSource()
    {
        using SmallDisk root = Mount("data", 1), wal = Mount("data/wal", 64), blocks = Mount("data/blocks", 16);
        await (await WriteAsync(300_000)).DisposeAsync();
        await using ServerProcess server = await ServerProcess.StartAsync(_root["data"], "--storage-shard-count", "1");
        string[] backup = [.. Tool, "backup", "data", "store", "--keep", "1", "--server", $"{server.Client.BaseAddress}"];
        await RunAsync(backup); // its receipt becomes stale
        for (int run = 0; run < 2; run++)
        {
            await server.WriteAsync($"up value={run}\n");
            const string ReadOnly = "for d in data data/wal data/blocks; do mount -o remount,bind,ro $d; done; exec \"$@\"";
            await RunAsync(["unshare", "--mount", "sh", "-ec", ReadOnly, "sh", .. backup]);
        }

        Assert.That(Directory.GetFiles(_root["store/backups"]), Has.Length.EqualTo(1));
    }

    [Test]
    public async Task DeleteReleased_HandedOverSnapshots_DeletesEachOnceItIsUnlocked()
    {
        await using TimeSeriesDatabase database = await WriteAsync(100);
        string kept = await database.SnapshotAsync();
        string path = await database.Storage.SnapshotAsync(withMemory: true, isForTransfer: true, CancellationToken.None);
        var time = new FakeTimeProvider();
        var transfers = new TransferSnapshots(PhysicalFileSystem.Instance, new DataDirectory(_root["data"]), time, NullLogger.Instance);
        transfers.DeleteReleased();
        time.Advance(TimeSpan.FromHours(1));
        using (PhysicalFileSystem.Instance.TryLock(Path.Combine(path, "LOCK")))
        {
            transfers.DeleteReleased();
            Assert.That(path, Does.Exist);
        }

        transfers.DeleteReleased();
        Assert.That(Directory.GetDirectories(_root["data/snapshots"]), Is.EqualTo(new[] { kept }));
    }

    [Test]
    public async Task Open_UnlistedBlockOnAnotherVolume_QuarantinesIt()
    {
        using SmallDisk blocks = Mount("data/blocks", 8);
        await (await WriteAsync(100, "other")).DisposeAsync();
        await (await WriteAsync(100)).DisposeAsync();
        string id = Path.GetFileName(Directory.GetDirectories(_root["other/blocks"]).Single());
        await RunAsync("cp", "-r", $"other/blocks/{id}", "data/blocks");

        await (await WriteAsync(100)).DisposeAsync();

        await RunAsync("diff", "-r", $"other/blocks/{id}", $"data/quarantine/{id}");
        Assert.That(_root[$"data/blocks/{id}"], Does.Not.Exist);
    }

    [Test]
    public async Task Reclaim_MostOfABlockDeletedOnAFullDisk_NamesTheSpaceThatSuffices()
    {
        using SmallDisk blocks = Mount("data/blocks", 8);
        await using TimeSeriesDatabase database = await WriteAsync(300_000);
        await File.WriteAllBytesAsync(_root["data/blocks/other"], new byte[1 << 20]);
        blocks.Fill();
        await database.DeleteAsync([[new LabelMatcher(MatchType.Equal, "__name__", "noise")]], new TimeRange(0, 240_000));

        await Assert.ThatAsync(() => database.ReclaimAsync(), Throws.TypeOf<UnavailableException>().With.Message.Contains("needs about 1 MiB"));
        File.Delete(_root["data/blocks/other"]);
        await database.ReclaimAsync();
        Assert.That(database.Statistics.BlockBytes, Is.LessThan(1 << 20));
    }

    [Test]
    public async Task Query_LargeFileWithoutATemporaryDirectory_Succeeds()
    {
        await using ServerProcess server = ServerProcess.LaunchUnder(
            ["env", $"ASPNETCORE_TEMP={_root["missing"]}"], ["--data-dir", _root["data"], "--listen", "http://127.0.0.1:0", "--otlp-listen", "none"]);
        using var client = new HttpClient { BaseAddress = await server.ListeningAsync() };
        await Eventually.HoldsAsync(async () => (await client.GetAsync("/-/ready")).IsSuccessStatusCode, Eventually.MaxWait, () => server.Output);
        using var form = new MultipartFormDataContent { { new StringContent("SHOW DATABASES".PadRight(200_000)), "q", "queries.txt" } };

        using HttpResponseMessage response = await client.PostAsync("/query", form);

        Assert.That(await response.Content.ReadAsStringAsync(), Does.Contain("statement_id"));
    }

    private SmallDisk Mount(string name, int mebibytes) =>
        SmallDisk.TryMount(_root[name], mebibytes) ?? throw new IgnoreException("Mounting a tmpfs is not permitted.");

    // Writes a block of about 7 bytes per sample.
    private async Task<TimeSeriesDatabase> WriteAsync(int count, string name = "data")
    {
        var options = new TimeSeriesDatabaseOptions { Storage = new StorageOptions { ShardCount = 1 } };
        TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(_root[name], options);
        (var batch, var random) = (new SampleBatch(), new Random(1));
        LabelSet noise = LabelSet.OfMetric("noise");
        for (int i = 0; i < count; i++)
        {
            batch.Add(noise, i, random.NextDouble());
        }

        await database.WriteAsync(batch);
        await database.CompactAsync();
        return database;
    }

    private async Task<string> RunAsync(params string[] command)
    {
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            WorkingDirectory = _root.Path,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process process = Process.Start(start)!;
        string[] output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        Assert.That(process.ExitCode, Is.Zero, string.Concat(output));
        return output[0];
    }
}
