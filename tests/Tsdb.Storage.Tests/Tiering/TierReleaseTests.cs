using Tsdb.Model.Errors;
using Tsdb.Model.Time;
using Tsdb.Storage.Files;
using Tsdb.Storage.Tiering;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using static Tsdb.Storage.Tests.Tiering.TieredEngine;

namespace Tsdb.Storage.Tests.Tiering;

/// <summary>Only a release deletes a block from the tier. Each test starts with two tiered blocks.</summary>
public sealed class TierReleaseTests
{
    private MemoryObjectStore _store = null!;
    private TieredEngine _node = null!;
    private string[] _blocks = [];

    [SetUp]
    public async Task TierAsync()
    {
        _node = await new TieredEngine(_store = new MemoryObjectStore()).StartAsync();
        await _node.TierAsync(0, 1);
        _blocks = _store.Blocks;
    }

    [TearDown]
    public async Task StopAsync()
    {
        await _node.DisposeAsync();
        _store.Dispose();
    }

    [Test]
    public async Task Collect_CopyDeletesEverything_KeepsTheBlocksOfTheOriginal([Values] bool isOriginalRunning)
    {
        string[] written = _node.ReadAll();
        await (isOriginalRunning ? ValueTask.CompletedTask : _node.DisposeAsync());
        await using TieredEngine copy = await CopyAsync("staging:/data");

        await DeleteAllAsync(copy);
        _store.Advance(TimeSpan.FromDays(30));
        await copy.SyncAsync();

        Assert.That((copy.Status.TieredBlocks, copy.Status.Warnings.Count), Is.EqualTo((0, 1)));
        Assert.That((await _node.StartAsync()).ReadAll(), Is.EqualTo(written));
    }

    [Test]
    public async Task Collect_CloneOfTheWholeMachineDeletesEverything_GivesTheOriginalTimeToNotice()
    {
        string[] written = _node.ReadAll();
        await using var clone = new TieredEngine(_store) { Disk = _node.Disk.Crash(), Tier = _node.Tier! with { Grace = 10.Seconds() } };
        clone.Disk.Replace("/data/TIER", (_node.Tiering.Holder.State with { Mount = "the original's boot" }).Encode());

        await DeleteAllAsync(await clone.StartAsync());
        Assert.That(clone.HolderId, Is.EqualTo(_node.HolderId));
        _node.Time.Advance(5.Minutes());
        await _node.Tiering.Holder.PublishAsync(CancellationToken.None);
        _store.Advance(TimeSpan.FromDays(30));
        await clone.SyncAsync();

        Assert.That(_node.ReadAll(), Is.EqualTo(written));
    }

    [TestCase("8 boot 1", "8 boot 1", 0, Description = "A new container")]
    [TestCase("8 boot", "8 boot 1", 0, Description = "A new container after release 0.4.0")]
    [TestCase("8 boot 1", "8 other 1", 2, Description = "A cloned machine")]
    [TestCase("8 boot 1", "8 boot 12", 2, Description = "A cloned disk in place of its original")]
    [TestCase("", "", 2, Description = "The mount is unknown")]
    public async Task Collect_UnderAnotherHostName_DeletesOnlyOnTheSameMount(string before, string after, int kept)
    {
        _node.Disk.Mount = before;
        await (await _node.StartAsync()).Tiering.Holder.PublishAsync(CancellationToken.None);
        (_node.Disk.Mount, _node.Tier) = (after, _node.Tier! with { Owner = "renamed:/data" });

        await DeleteAllAsync(await _node.StartAsync());

        Assert.That((_store.Blocks.Length, _node.Status.FormerHolderBlocks), Is.EqualTo((kept, kept)));
    }

    [Test]
    public async Task Collect_CopiedOrRevertedOnTheSameMountUnderAnotherHostName_KeepsTheBlocks([Values] bool isCopied)
    {
        _node.Disk.Mount = "8 boot 1";
        await (await _node.StartAsync()).SyncAsync();
        TierFile earlier = _node.Tiering.Holder.State;
        await _node.SyncAsync();
        TierLedger ledger = _node.Tiering.Holder.Ledger;
        await _node.DisposeAsync();
        _node.Disk.Replace("/data/TIER", (isCopied ? ledger.State with { Location = "first:/data another inode" } : earlier).Encode());
        _node.Tier = _node.Tier! with { Owner = "renamed:/data" };

        await DeleteAllAsync(await _node.StartAsync());

        Assert.That(_store.Blocks, Is.EqualTo(_blocks));
    }

    [Test]
    public async Task Collect_BothHaveReleased_WaitsForTheLongerGracePeriod()
    {
        await using TieredEngine copy = await CopyAsync("staging:/data");
        await _node.DeleteAsync(0, TimeRange.All);
        await _node.SyncAsync();

        await DeleteAllAsync(copy);
        Assert.That(_store.Blocks, Is.EqualTo(_blocks));

        await _node.PassGraceAsync();
        Assert.That(_store.Blocks, Has.Length.EqualTo(1));
    }

    [Test]
    public async Task Collect_HolderOfTheOriginalIsLost_ReportsAndKeepsItsBlocks()
    {
        await using TieredEngine copy = await CopyAsync("staging:/data");
        await DeleteAllAsync(copy);
        Array.ForEach(HolderObjects(), _store.Remove);
        Array.ForEach(_blocks, block => _store[$"trash/{block}"] = []); // as a collector of release 0.3.0 marks them

        await copy.PassGraceAsync();

        Assert.That(_store.Blocks, Is.EqualTo(_blocks));
        Assert.That(copy.Status.UnaccountedBlocks, Is.EqualTo(2));
    }

    [Test]
    public async Task Collect_ForeignHolderIsCorrupt_UploadsAndDeletesNothingUntilItIsRewritten()
    {
        await using TieredEngine copy = await CopyAsync("staging:/data");
        Array.ForEach(HolderObjects(), name => _store[name][20] ^= 1);

        await copy.TierAsync(2);
        await DeleteAllAsync(copy);
        Assert.That(_store.Blocks, Has.Length.EqualTo(3));
        Assert.That(copy.Status.Warnings.Single(), Does.Contain(_node.HolderId).And.Contain("checksum"));

        await _node.SyncAsync();
        await copy.SyncAsync();
        Assert.That(_store.Blocks, Is.EqualTo(_blocks));
    }

    [Test]
    public async Task Collect_UploadThatNeverFinished_IsDeletedAfterTheLongestGracePeriod()
    {
        await using TieredEngine copy = await CopyAsync("staging:/data");
        _store["blocks/01JD8Z7C00ABCDEFGHJKMNPQRS/chunks.0"] = [1];

        await copy.PassGraceAsync();
        Assert.That(_store.Blocks, Has.Length.EqualTo(3));
        await _node.PassGraceAsync();
        Assert.That(_store.Blocks, Is.EqualTo(_blocks));
    }

    [Test]
    public async Task Collect_BucketRejectsWrites_DeletesAfterTheGracePeriod()
    {
        _store.BeforeRequest = (request, stop) =>
            request.StartsWith("PUT", StringComparison.Ordinal) && _store.Blocks.Length > 1 ? MemoryObjectStore.Refuse(request, stop) : Task.CompletedTask;
        await _node.DeleteAsync(0, TimeRange.All);
        await Assert.ThatAsync(_node.SyncAsync, Throws.TypeOf<UnavailableException>());
        _node.Time.Advance(23.Hours());
        await Assert.ThatAsync(_node.SyncAsync, Throws.TypeOf<UnavailableException>());

        _node.Time.Advance(2.Hours());
        await _node.SyncAsync();

        Assert.That((_store.Blocks.Length, _node.Status.ReleasedBlocks, _node.Harness.ReadAll().Count), Is.EqualTo((1, 0, 1)));
    }

    [Test]
    public async Task Collect_CopyStartsDuringTheDeletion_KeepsTheWholeBlock()
    {
        (string[] written, string[] objects) = (_node.ReadAll(), [.. _store.Names.Except(HolderObjects())]);
        await using var copy = new TieredEngine(_store) { Disk = _node.Disk.Crash() };
        _store.BeforeRequest = async (request, stop) =>
        {
            if (request.StartsWith("DELETE blocks", StringComparison.Ordinal))
            {
                _store.BeforeRequest = null;
                await (await copy.StartAsync()).Tiering.Holder.RenewAsync(stop);
            }
        };

        await DeleteAllAsync(_node);

        Assert.That(_store.Names, Is.SupersetOf(objects));
        Assert.That(copy.ReadAll(), Is.EqualTo(written));
    }

    [Test]
    public async Task Forget_AnotherHolder_NeedsItsServerGoneAConfirmationAndItsGracePeriod()
    {
        string holder = _node.HolderId;
        await _node.DisposeAsync();
        await using TieredEngine other = await new TieredEngine(_store) { Tier = _node.Tier! with { Grace = 10.Seconds() } }.StartAsync();

        await Assert.ThatAsync(() => ForgetAsync(isConfirmed: true), Throws.TypeOf<TierCommandException>().With.Message.Contains("is live"));
        _store.Advance(21.Minutes());
        await Assert.ThatAsync(
            () => ForgetAsync(isConfirmed: false), Throws.TypeOf<TierCommandException>().With.Message.Contains($"{_blocks[1]}: 100 samples"));
        await ForgetAsync(isConfirmed: true);
        await other.PassGraceAsync();
        Assert.That(_store.Blocks, Is.EqualTo(_blocks));

        _store.Advance(TierOptions.DefaultGrace);
        await other.SyncAsync();
        Assert.That(_store.Names, Has.All.Contain(other.HolderId));

        Task ForgetAsync(bool isConfirmed) => other.Tiering.ForgetAsync(holder, isConfirmed, CancellationToken.None);
    }

    private static async Task DeleteAllAsync(TieredEngine node)
    {
        await node.Engine.DeleteAsync([[Host(0)], [Host(1)], [Host(2)]], TimeRange.All, CancellationToken.None);
        await node.PassGraceAsync();
    }

    private string[] HolderObjects() => [.. _store.Names.Where(name => name.Contains(_node.HolderId, StringComparison.Ordinal))];

    private async Task<TieredEngine> CopyAsync(string owner)
    {
        var copy = new TieredEngine(_store) { Disk = _node.Disk.Crash(CrashSurvivors.Everything) };
        copy.Tier = copy.Tier! with { Owner = owner, Grace = 10.Seconds() };
        await (await copy.StartAsync()).SyncAsync();
        return copy;
    }
}
