using Tsdb.Cluster.Following;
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
}
