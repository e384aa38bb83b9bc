using Tsdb.Cluster.Following;
using Tsdb.Cluster.Membership;
using Tsdb.Embedded;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Following;

public sealed class SnapshotInstallerTests
{
    [Test]
    public async Task Install_AfterALoss_LeavesTheLossWithTheFormerDataAndKeepsLocalFiles()
    {
        var disk = new InMemoryFileSystem();
        var directory = new DataDirectory("/data");
        var options = new TimeSeriesDatabaseOptions { FileSystem = disk };
        await (await TimeSeriesDatabase.OpenAsync(directory.Path, options)).DisposeAsync();
        disk.ReplaceListed("/data/TOKENS", TokenFile.Encode([], "a2V5"));
        InventoryFiles.Change(disk, directory.Path, inventory => inventory.With("SCHEMA").WithLoss("SCHEMA", "lost"));
        disk.CreateDirectory(directory.Snapshots);
        disk.CreateDirectory(directory.Incoming);
        disk.WriteAllBytes(Path.Combine(directory.Incoming, "MANIFEST"), disk.ReadAllBytes("/data/MANIFEST"));

        new SnapshotInstaller(disk, directory).Install();

        Assert.That(new StateFileVerifier(disk, directory.Path).Verify(), Is.Empty);
        Assert.That(new StateFileVerifier(disk, directory.Former).Verify().Single().Path, Does.EndWith("SCHEMA"));
        Assert.That(InventoryFiles.TryRead(disk, directory.Path)!.Files, Does.Contain("TOKENS"));
        Assert.That(disk.DirectoryExists(directory.Snapshots));
    }

    [Test]
    [Platform("Linux", Reason = "/dev/shm is another file system.")]
    public async Task Install_ForeignFilesAndSeparateVolumes_ReplacesOnlyTheDatabase()
    {
        using var root = new TemporaryDirectory();
        var directory = new DataDirectory(root.Path);
        DirectoryInfo volume = Directory.CreateDirectory($"/dev/shm/{Path.GetFileName(root.Path)}");
        try
        {
            Directory.CreateSymbolicLink(directory.Blocks, volume.CreateSubdirectory("blocks").FullName);
            Directory.CreateSymbolicLink(directory.Wal, volume.CreateSubdirectory("wal").FullName);
            string[] foreign = [root["server.key"], root["disk.check"], root["space.reserve"], root["blocks/notes"], root["wal/notes"]];
            await WriteAsync(directory.Path, "old");
            await WriteAsync(directory.Incoming, "new");
            Array.ForEach(foreign, path => File.WriteAllText(path, "kept"));

            new SnapshotInstaller(PhysicalFileSystem.Instance, directory).Install();

            Assert.That(await MetricsAsync(directory.Path), Is.EqualTo("new_block new_wal"));
            Assert.That(await MetricsAsync(directory.Former), Is.EqualTo("old_block old_wal"));
            Assert.That(foreign.Where(File.Exists), Is.EqualTo(foreign));
        }
        finally
        {
            volume.Delete(recursive: true);
        }
    }

    [Test]
    public async Task Install_ThenLeaving_KeepsForeignFiles([Values] bool keepsFormer)
    {
        using var root = new TemporaryDirectory();
        var directory = new DataDirectory(root.Path);
        await WriteAsync(directory.Path, "old");
        await WriteAsync(directory.Former, "older");
        await WriteAsync(directory.Incoming, "new");
        Directory.CreateDirectory(directory.Quarantine);
        string[] foreign = [root["cluster/former/server.key"], root["cluster/former/wal/notes"], root["cluster/notes.tmp"], root["quarantine/ticket-1"]];
        string[] own = [root["quarantine/SCHEMA-1"], root["cluster/peers"], root["cluster/peers.tmp"]];
        Array.ForEach([.. foreign, .. own, root["cluster/left"]], path => File.WriteAllText(path, "text"));

        new SnapshotInstaller(PhysicalFileSystem.Instance, directory).Install(keepsFormer);

        Assert.That(FormerMember.Is(PhysicalFileSystem.Instance, root.Path));
        Assert.That(foreign.Concat(own).Where(File.Exists), Is.EqualTo(foreign));
        Assert.That(await MetricsAsync(directory.Path), Is.EqualTo("new_block new_wal"));
        Assert.That(await MetricsAsync(directory.Former), Is.EqualTo(keepsFormer ? "old_block old_wal" : ""));
    }

    private static async Task WriteAsync(string path, string prefix)
    {
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(path);
        database.Write($"{prefix}_block", 1);
        await database.CompactAsync();
        database.Write($"{prefix}_wal", 1);
    }

    private static async Task<string> MetricsAsync(string path)
    {
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(path);
        return string.Join(' ', await database.LabelValuesAsync("__name__"));
    }
}
