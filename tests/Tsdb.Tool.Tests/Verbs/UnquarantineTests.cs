using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Tool.Repairing;
using Tsdb.Tool.Tests.Backups;

namespace Tsdb.Tool.Tests.Verbs;

/// <summary><c>tsdb repair --unquarantine</c>. Each test starts with a block that a repair gave up, and that has returned to <c>blocks/</c>.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class UnquarantineTests
{
    private readonly BackupHarness _harness = new();
    private string[] _expected = [];
    private string _id = "";

    private InMemoryFileSystem Disk => _harness.Disk;

    [SetUp]
    public async Task LoseBlockAsync()
    {
        await _harness.RunAsync();
        _expected = await _harness.ReadAsync();
        _id = Disk.List("/data/blocks").Single();
        Disk.Rename($"/data/blocks/{_id}", "/elsewhere");
        Repair(Disk);
        Disk.Rename("/elsewhere", $"/data/blocks/{_id}");
    }

    [Test]
    public async Task Repair_BeforeOrAfterAStart_RestoresEverySample([Values] bool wasStarted)
    {
        if (wasStarted)
        {
            Assert.That(await _harness.ReadAsync(), Has.Length.LessThan(_expected.Length));
        }

        Repair(Disk, _id, $"/data/quarantine/{_id}/");

        Assert.That(await _harness.ReadAsync(), Is.EqualTo(_expected));
    }

    [Test]
    public void Repair_OnAClusterMember_IsRefused()
    {
        Disk.CreateDirectory("/data/cluster");
        Disk.CreateFile("/data/cluster/member").Dispose();

        Assert.That(() => Repair(Disk, _id), Throws.TypeOf<DataFolderException>().With.Message.Contains("other nodes would not get the blocks"));
    }

    [Test]
    public async Task Repair_AfterLaterWritesAndCompactions_KeepsTheLaterValues()
    {
        await using (TimeSeriesDatabase database = await _harness.OpenDatabaseAsync())
        {
            database.WriteLineProtocol("cpu,host=0 value=7 1000000\n"u8.ToArray());
            await database.CompactAsync();
        }

        string[] before = await _harness.ReadAsync();

        Repair(Disk, _id);
        await using (TimeSeriesDatabase database = await _harness.OpenDatabaseAsync())
        {
            await database.CompactAsync();
        }

        Assert.That(await _harness.ReadAsync(), Is.SupersetOf(before).And.Length.EqualTo(_expected.Length));
    }

    [Test]
    public async Task Repair_InterruptedBeforeAnyCall_CanBeRepeated([Values] CrashSurvivors survivors)
    {
        await _harness.ReadAsync();
        InMemoryFileSystem disk = Disk.Crash(CrashSurvivors.Everything);
        var images = new List<InMemoryFileSystem>();
        disk.BeforeCall = (_, _) => images.Add(disk.Crash(survivors, images.Count));
        Repair(disk, _id);
        disk.BeforeCall = null;

        Assert.That(images, Has.Count.GreaterThan(3));
        foreach (InMemoryFileSystem image in images)
        {
            await BackupHarness.ReadAsync(image, "/data");
            Repair(image, _id);
            Assert.That(await BackupHarness.ReadAsync(image, "/data"), Is.EqualTo(_expected));
        }
    }

    [TestCase("LOSSES-1", "neither a block id")]
    [TestCase("/other/01JD8Z7C00ABCDEFGHJKMNPQRS", "neither a block id")]
    [TestCase("01JD8Z7C00ABCDEFGHJKMNPQRS", "it is not in")]
    [TestCase(null, "chunks.dat is corrupt")]
    public async Task Repair_OneUnusableBlock_ChangesNothing(string? other, string message)
    {
        await _harness.ReadAsync();
        string chunks = $"/data/quarantine/{_id}/chunks.dat";
        if (other is null)
        {
            byte[] bytes = Disk.ReadAllBytes(chunks);
            bytes[100] ^= 1;
            Disk.WriteAllBytes(chunks, bytes);
        }

        var changes = new List<string>();
        Disk.BeforeCall = (_, path) => changes.Add(path);

        Assert.That(() => Repair(Disk, _id, other ?? _id), Throws.TypeOf<DataFolderException>().With.Message.Contains(message));
        Assert.That(changes.Except(["/data/LOCK"]), Is.Empty);
    }

    private static void Repair(InMemoryFileSystem disk, params string[] unquarantined)
    {
        var services = new StorageServices(disk, TimeProvider.System, new Random(1), NullLoggerFactory.Instance);
        new DataDirectoryRepairer(new DataDirectory("/data"), services, _ => { }) { Unquarantined = unquarantined }.Repair(CancellationToken.None);
    }
}
