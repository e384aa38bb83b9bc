using System.CommandLine;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Tests.Backups;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

/// <summary>The offline commands and the server reject a data directory that lacks a volume, and change nothing.</summary>
/// <remarks>An unmounted volume is its marker and an empty directory. <c>ChangedMachineTests</c> checks that a real mount leaves these.</remarks>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class UnmountedVolumeTests : IDisposable
{
    private readonly SmallDatabase _database = new();
    private readonly TemporaryDirectory _elsewhere = new();

    private string Data => _database.DataPath;

    [SetUp]
    public async Task WriteAsync()
    {
        await _database.RunAsync(flushes: true);
        await _database.RunAsync();
    }

    public void Dispose()
    {
        _database.Dispose();
        _elsewhere.Dispose();
    }

    [Test]
    public async Task Commands_VolumeIsNotMounted_NameItAndChangeNothing([Values("blocks", "wal", "wal/0000", "cluster")] string volume)
    {
        string[] expected = await ReadAsync();
        await File.WriteAllTextAsync(_elsewhere["lines.lp"], "up value=1 1\n");
        string path = Unmount(volume);
        string[][] commands =
        [
            ["verify", Data], ["repair", Data], ["backup", Data, _elsewhere["store"]], ["import", _elsewhere["lines.lp"], "--data-dir", Data],
            ["token", "reset", Data], ["inspect", "block", Data], ["inspect", "wal", Data], ["inspect", "schema", Data],
        ];

        foreach (string[] command in commands)
        {
            await AssertRejectedAsync(path, () => RunAsync(command));
        }

        Assert.That(_elsewhere["store/backups"], Does.Not.Exist);
        Directory.Delete(path);
        Directory.Move(_elsewhere["volume"], path);
        File.Delete(MarkerOf(volume));
        Assert.That(await ReadAsync(), Is.EqualTo(expected));
    }

    [Test]
    public async Task Server_ClusterVolumeIsNotMounted_FoundsNoCluster()
    {
        string path = Unmount("cluster");

        (int exitCode, string output) = await ServerProcess.RunAsync(
            "--data-dir", Data, "--listen", "http://127.0.0.1:0", "--otlp-listen", "none", "--cluster-init", "--cluster-initial-nodes=1",
            "--cluster-listen", $"127.0.0.1:{PeerProcess.FreePortPair()}");

        Assert.That(exitCode, Is.EqualTo(1));
        Assert.That(output, Does.Contain($"{path} was a separate volume"));
        Assert.That(Directory.GetFileSystemEntries(path), Is.Empty);
    }

    // A MANIFEST that is rebuilt without the volume would list none of its blocks.
    [Test]
    public async Task OpenAndRepair_ManifestIsLostToo_DoNotRebuildIt([Values("blocks", "wal")] string volume, [Values] bool isTruncated)
    {
        string path = Unmount(volume);
        string manifest = Path.Combine(Data, "MANIFEST");
        byte[] header = (await File.ReadAllBytesAsync(manifest))[..16];
        File.Delete(manifest);
        if (isTruncated)
        {
            await File.WriteAllBytesAsync(manifest, header);
        }

        await AssertRejectedAsync(path, () => TimeSeriesDatabase.OpenAsync(Data));
        await AssertRejectedAsync(path, () => RunAsync("repair", Data));
    }

    [Test]
    public async Task OpenAndRepair_MountPointHasAnOutdatedCopy_RejectIt([Values("blocks", "wal")] string volume)
    {
        TemporaryDirectory.Copy(Path.Combine(Data, volume), _elsewhere["outdated"]);
        await _database.RunAsync(flushes: true);
        await _database.RunAsync();
        string path = Unmount(volume);
        TemporaryDirectory.Copy(_elsewhere["outdated"], path);

        await AssertRejectedAsync(path, () => TimeSeriesDatabase.OpenAsync(Data));
        await AssertRejectedAsync(path, () => RunAsync("repair", Data));
    }

    [Test]
    public async Task Repair_MarkerOfALostVolumeIsDeleted_KeepsTheOtherSamples([Values("blocks", "wal")] string volume)
    {
        Unmount(volume);
        File.Delete(MarkerOf(volume));

        Assert.That(await RunAsync("verify", Data), Is.EqualTo(1));
        Assert.That(await RunAsync("repair", Data), Is.Zero);
        Assert.That(await RunAsync("verify", Data), Is.Zero);
        Assert.That(await ReadAsync(), Has.Length.EqualTo(8));
    }

    [Test]
    public async Task Repair_VolumeIsUnmountedRightAfterARestore_RejectsIt()
    {
        string blocks = Directory.CreateDirectory(_elsewhere["restored/blocks"]).FullName;
        using (SmallDisk.TryMount(blocks, mebibytes: 16) ?? throw new IgnoreException("Mounting a tmpfs is not permitted."))
        {
            Assert.That(await RunAsync("backup", Data, _elsewhere["store"]), Is.Zero);
            Assert.That(await RunAsync("restore", _elsewhere["store"], _elsewhere["restored"]), Is.Zero);
        }

        await AssertRejectedAsync(blocks, () => RunAsync("repair", _elsewhere["restored"]));
    }

    [Test]
    public async Task Verify_CopyWithTheDataOfItsVolumes_Succeeds()
    {
        foreach (string volume in (string[])["blocks", "wal", "wal/0000"])
        {
            await File.WriteAllBytesAsync(MarkerOf(volume), []);
        }

        Assert.That(await RunAsync("verify", Data), Is.Zero);
    }

    private static Task<int> RunAsync(params string[] arguments) =>
        CommandTree.Create().Parse(arguments).InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false });

    private async Task AssertRejectedAsync(string volume, Func<Task> run)
    {
        Dictionary<string, string> before = _database.ReadFiles();
        await Assert.ThatAsync(run, Throws.TypeOf<DataFolderException>().With.Message.StartsWith($"{volume} was a separate volume"));
        Assert.That(_database.ReadFiles(), Is.EqualTo(before));
    }

    private string MarkerOf(string volume) => Path.Combine(Data, $"MOUNTED-{volume.Replace('/', '-')}");

    private string Unmount(string volume)
    {
        string path = Directory.CreateDirectory(Path.Combine(Data, volume)).FullName;
        Directory.Move(path, _elsewhere["volume"]);
        Directory.CreateDirectory(path);
        File.WriteAllBytes(MarkerOf(volume), []);
        return path;
    }

    private Task<string[]> ReadAsync() => BackupHarness.ReadAsync(PhysicalFileSystem.Instance, Data);
}
