using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Tiering;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using static Tsdb.Storage.Tests.Tiering.TieredEngine;

namespace Tsdb.Storage.Tests.Tiering;

/// <summary>The bucket is enough to recover tiered samples. Each test starts with one tiered block.</summary>
public sealed class TierRecoveryTests
{
    private MemoryObjectStore _store = null!;
    private TieredEngine _node = null!;

    [SetUp]
    public async Task TierAsync()
    {
        _node = await new TieredEngine(_store = new MemoryObjectStore()).StartAsync();
        _store.Advance(_node.Time.GetUtcNow() - _store.Now);
        await _node.TierAsync(0);
    }

    [TearDown]
    public async Task StopAsync()
    {
        await _node.DisposeAsync();
        _store.Dispose();
    }

    [Test]
    public async Task Recover_AfterALossAndAGracePeriod_RestoresAllSamples([Values("disk", "reverted", "blocks", "stale MANIFEST")] string loss)
    {
        InMemoryFileSystem earlier = _node.Disk.Crash();
        await _node.WriteAllKindsAsync([0, 1], Days(0, 16), count: 2000, seed: 1);
        await _node.PassGraceAsync();
        (string[] written, string[] blocks) = (_node.ReadAll(), _store.Blocks);
        await _node.DisposeAsync();
        if (loss == "blocks")
        {
            _node.Disk.DeleteDirectory("/data/blocks");
        }
        else if (loss == "stale MANIFEST")
        {
            _node.Disk.WriteAllBytes("/data/MANIFEST", earlier.ReadAllBytes("/data/MANIFEST"));
        }

        await RestartAsync(loss == "disk" ? new() : loss == "reverted" ? earlier : _node.Disk);
        await _node.PassGraceAsync();
        Assert.That(loss == "blocks" || _node.Status.Warnings.Any(warning => warning.Contains("tsdb tier recover", StringComparison.Ordinal)));
        _store.Requests.Clear();
        RecoveryReport report = await _node.RecoverAsync();

        Assert.That(_store.Requests, Has.None.Contains("chunks."));
        Assert.That((report.Adopted.Count, report.Errors.Count, (await _node.RecoverAsync()).Adopted.Count), Is.EqualTo((2, 0, 0)));
        await (await _node.StartAsync()).PassGraceAsync();
        Assert.That(_store.Blocks, Is.EqualTo(blocks));
        if (loss == "stale MANIFEST")
        {
            _node.Harness.Notes = new ReadingNotes(); // it lists a block of which nothing is known
            Assert.That(_node.Harness.ReadAll()[Cpu(1)], Has.Length.EqualTo(2000));
        }
        else
        {
            Assert.That(_node.ReadAll(), Is.EqualTo(written));
        }
    }

    [Test]
    public async Task Recover_IntoANewDirectoryWithAMistypedRule_HasAGracePeriod()
    {
        string[] written = _node.ReadAll();
        _node.Options = new StorageOptions { RetentionRules = [new RetentionRule([Host(0)], TimeSpan.FromDays(5))] };
        await RestartAsync(new());
        await _node.RecoverAsync();
        await _node.SyncAsync();
        Assert.That(_node.ReadAll(), Is.Empty);

        _node.Options = new StorageOptions();

        Assert.That((await _node.StartAsync()).ReadAll(), Is.EqualTo(written));
    }

    [Test]
    public async Task Recover_RevertedToAHolderThatWasForgotten_FindsTheLaterOne()
    {
        (InMemoryFileSystem earlier, string first) = (_node.Disk.Crash(), _node.HolderId);
        await RestartAsync(new());
        await _node.RecoverAsync();
        _store.Advance(1.Hours());
        await _node.Tiering.ForgetAsync(first, isConfirmed: true, CancellationToken.None);
        await _node.TierAsync(1);
        string[] written = _node.ReadAll();
        await RestartAsync(earlier);

        await _node.RecoverAsync();

        Assert.That(_node.ReadAll(), Is.EqualTo(written));
    }

    [Test]
    public async Task Recover_AfterNewWrites_RanksBelowThem()
    {
        await _node.TierAsync(1, 2);
        await RestartAsync(new());
        await _node.Harness.WriteAsync((Cpu(2), Days(16, 24).MinTimeNs, 42));
        await _node.SyncAsync();

        await _node.RecoverAsync();

        Assert.That((_node.Harness.ReadAll()[Cpu(2)].Length, _node.Harness.ReadAll()[Cpu(2)][0].Value), Is.EqualTo((100, 42.0)));
    }

    [Test]
    public async Task Recover_ReplacementIsLostBeforeItsUpload_AdoptsTheReplacedBlock([Values] bool losesDisk)
    {
        await _node.WriteAsync([Cpu(1)], Days(0, 8), count: 100);
        await _node.Engine.CompactAsync(CancellationToken.None);
        await _node.Tiering.Holder.PublishAsync(CancellationToken.None);
        await _node.DisposeAsync();
        _node.Disk.DeleteFile(_node.FilesNamed("chunks.dat").Single());
        await RestartAsync(losesDisk ? new() : _node.Disk);
        await _node.PassGraceAsync();

        await _node.RecoverAsync();

        _node.Harness.Notes = new ReadingNotes();
        Assert.That(_node.Harness.ReadAll()[Cpu(0)], Has.Length.EqualTo(100));
    }

    [Test]
    public async Task Recover_DeletedBlockThatAFormerHolderHas_IsAdoptedOnlyOnRequest()
    {
        string[] written = _node.ReadAll();
        _node.Tier = _node.Tier! with { Owner = "renamed:/data" };
        await (await _node.StartAsync()).DeleteAsync(0, TimeRange.All);
        await _node.PassGraceAsync();

        Assert.That((await _node.RecoverAsync()).Notes.Single(), Does.Contain("--released"));
        Assert.That(_node.ReadAll(), Is.Empty);

        await _node.Tiering.RecoverAsync(new RecoveryRequest { IncludesReleased = true }, CancellationToken.None);
        await _node.PassGraceAsync();
        Assert.That(_node.ReadAll(), Is.EqualTo(written));
    }

    [Test]
    public async Task Recover_HolderOfAnotherServer_MustBeNamed()
    {
        await using TieredEngine other = await new TieredEngine(_store) { Tier = _node.Tier! with { Owner = "other:/data" } }.StartAsync();

        Assert.That((await other.RecoverAsync()).Notes.Single(), Does.Contain("was running").And.Not.Contain("tsdb tier recover"));
        _store.Advance(TimeSpan.FromMinutes(21));
        Assert.That((await other.RecoverAsync()).Notes.Single(), Does.Contain($"tsdb tier recover {_node.HolderId}"));
        RecoveryReport planned = await other.Tiering.RecoverAsync(new RecoveryRequest(_node.HolderId) { IsDryRun = true }, CancellationToken.None);
        Assert.That((planned.Adopted.Count, other.ReadAll().Length), Is.EqualTo((1, 0)));

        await other.RecoverAsync(_node.HolderId);
        Assert.That(other.ReadAll(), Is.EqualTo(_node.ReadAll()));
    }

    [TestCase("512-1023", "other:/data", null)]
    [TestCase("512-1023", "", null)]
    [TestCase("500-1023", "other:/data", "run tsdb tier recover")]
    [TestCase(null, "other:/data", "does not record its shard group")]
    public async Task Recover_HolderOfALostNode_IsAdvisedOnlyIfItHadShardsOfThisGroup(string? shards, string owner, string? note)
    {
        _node.Tier = _node.Tier! with { Role = new Role("lost") { Shards = shards is null ? null : ShardSet.TryParse(shards) } };
        await (await _node.StartAsync()).SyncAsync();
        await _node.DisposeAsync();
        _store.Advance(TimeSpan.FromMinutes(21));
        var role = new Role("restored") { Shards = ShardSet.TryParse("0-511") };
        await using var restored = new TieredEngine(_store) { Tier = _node.Tier with { Owner = owner, Role = role } };
        restored.Time.SetUtcNow(_store.Now);

        RecoveryReport report = await (await restored.StartAsync()).RecoverAsync();

        Assert.That(report.Adopted, Is.Empty);
        Assert.That(report.Notes, note is null ? Is.Empty : Has.One.Contains(note));
    }

    [Test]
    public async Task Recover_OneIndexIsCorrupt_ReportsItAndAdoptsTheOthers()
    {
        string corrupt = _store.Blocks.Single();
        await _node.TierAsync(1);
        _store[$"blocks/{corrupt}/index.0"][100] ^= 1;
        await RestartAsync(new());

        Assert.That((await _node.RecoverAsync()).Errors.Single(), Does.Contain(corrupt));
        Assert.That(_node.Harness.ReadAll().Keys, Is.EqualTo(new[] { Cpu(1) }));
    }

    [Test]
    public async Task Recover_InAShardGroup_AdoptsOnlyItsShards()
    {
        await _node.WriteAsync(Enumerable.Range(0, 40).Select(Cpu), Days(8, 16), count: 20);
        await _node.SyncAsync();
        var shards = ShardSet.Of(Enumerable.Range(0, 512).Select(shard => new VirtualShard((ushort)shard)));
        var owned = _node.Harness.Read(new SeriesSelection([], TimeRange.All) { Shards = shards });
        await RestartAsync(new());

        await _node.Tiering.RecoverAsync(new RecoveryRequest { Shards = shards }, CancellationToken.None);

        Assert.That(_node.Harness.ReadAll(), Is.EquivalentTo(owned));
    }

    private async Task RestartAsync(InMemoryFileSystem disk)
    {
        await _node.DisposeAsync();
        _node.Time.SetUtcNow(_store.Now + 1.Minutes());
        _node.Disk = disk;
        await _node.StartAsync();
    }
}
