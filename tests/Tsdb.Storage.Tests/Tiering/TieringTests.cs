using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;
using static Tsdb.Storage.Tests.Tiering.TieredEngine;

namespace Tsdb.Storage.Tests.Tiering;

/// <summary>What goes to the tier, and when it leaves.</summary>
public sealed class TieringTests
{
    [Test]
    public async Task Sync_OldAndRecentWindows_EvictsTheChunksOfTheOldOnes()
    {
        var store = new MemoryObjectStore();
        await using TieredEngine node = await new TieredEngine(store).StartAsync();
        await node.WriteAllKindsAsync([0, 1, 2], Days(48, 72), count: 3000);
        string[] written = node.ReadAll();

        await node.SyncAsync();

        Assert.That((node.Status.TieredBlocks, node.Status.PendingBlocks, node.Status.LastError), Is.EqualTo((2, 0, (string?)null)));
        Assert.That((node.FilesNamed("index.dat").Length, node.FilesNamed("chunks.dat").Length), Is.EqualTo((3, 1)));
        Assert.That(store.Blocks, Has.Length.EqualTo(2));
        Assert.That(node.ReadAll(), Is.EqualTo(written));
        Assert.That((await node.StartAsync()).ReadAll(), Is.EqualTo(written));
    }

    [Test]
    public async Task Sync_NothingRequested_HappensInTheBackground()
    {
        await using TieredEngine node = await new TieredEngine(new MemoryObjectStore()).StartAsync();
        await node.WriteAllKindsAsync([0], Days(0, 8));

        await Eventually.HoldsAsync(
            () =>
            {
                node.Time.Advance(30.Minutes());
                return Task.FromResult(node.Status is { TieredBlocks: 1, PendingBlocks: 0 });
            },
            1.Minutes(),
            () => $"{node.Status}");
    }

    [TestCaseSource(nameof(Seeds))]
    public async Task Read_AfterRandomOperations_EqualsAnUntieredEngine(int seed)
    {
        var (random, store) = (new Random(seed), new MemoryObjectStore());
        await using TieredEngine tiered = await new TieredEngine(store).StartAsync();
        await using TieredEngine local = await new TieredEngine(null).StartAsync();
        await BothAsync(node => node.WriteAllKindsAsync([0, 1, 2], Days(48, 72), count: 1200));
        await tiered.SyncAsync();
        for (int step = 1; step <= 24; step++)
        {
            (int operation, int host, int day, int days) = (random.Next(9), random.Next(4), random.Next(44, 72), 1 << random.Next(5));
            await BothAsync(node => operation switch
            {
                0 => node.WriteAllKindsAsync([host], Days(day, day + 1), count: 10, step),
                1 => node.WriteAllKindsAsync([host], Days(day, day + days), count: days * 50, step),
                2 or 3 => node.DeleteAsync(host, Days(day, day + days)),
                4 => node.Engine.FlushAsync(CancellationToken.None),
                5 => node.Engine.ReclaimAsync(CancellationToken.None),
                6 => node.StartAsync(),
                _ => node == tiered ? node.PassGraceAsync() : node.SyncAsync(),
            });

            Assert.That(tiered.ReadAll(), Is.EqualTo(local.ReadAll()), $"after step {step}, operation {operation}");
            var some = new SeriesSelection([Host(host)], Days(day, day + 1));
            Assert.That(tiered.Harness.Read(some), Is.EquivalentTo(local.Harness.Read(some)), $"after step {step}");
        }

        await tiered.PassGraceAsync();
        Assert.That(store.Blocks, Has.Length.EqualTo(tiered.Status.TieredBlocks));
        Assert.That((await tiered.StartAsync()).ReadAll(), Is.EqualTo(local.ReadAll()));

        Task BothAsync(Func<TieredEngine, Task> operation) => Task.WhenAll(operation(tiered), operation(local));
    }

    [Test]
    public async Task Sync_SparseHistory_StaysLocalExceptInTheWindowsThatAreTiered()
    {
        await using TieredEngine node = await new TieredEngine(new MemoryObjectStore()).StartAsync();
        await node.WriteAsync([Cpu(0)], Days(0, 64), count: 64);
        await node.SyncAsync();
        int before = node.Status.TieredBlocks;
        Assert.That(before, Is.AtMost(1), "a flush gives the newest samples a block of their own");

        await node.WriteAsync([Cpu(1)], Days(24, 32), count: 1000);
        string[] written = node.ReadAll();
        await node.SyncAsync();

        Assert.That((node.Status.TieredBlocks, node.Status.PendingBlocks, node.FilesNamed("chunks.dat").Length), Is.EqualTo((before + 1, 0, 2)));
        Assert.That(node.ReadAll(), Is.EqualTo(written));
    }

    [TestCase(50, false)]
    [TestCase(200, true)]
    public async Task Sync_LateWrites_RewritesTheWindowFromATenth(int late, bool isRewritten)
    {
        var store = new MemoryObjectStore();
        await using TieredEngine node = await new TieredEngine(store).StartAsync();
        await node.WriteAsync([Cpu(0)], Days(0, 8), count: 1000);
        await node.SyncAsync();
        string[] first = store.Blocks;

        await node.WriteAsync([Cpu(1)], Days(0, 8), late);
        await node.PassGraceAsync();

        Assert.That(store.Blocks, isRewritten ? Has.Length.EqualTo(1).And.Not.EqualTo(first) : Is.EqualTo(first));
        Assert.That(node.FilesNamed("chunks.dat"), Has.Length.EqualTo(isRewritten ? 0 : 1));
        Assert.That(node.Harness.ReadAll().Sum(series => series.Value.Length), Is.EqualTo(1000 + late));
    }

    [Test]
    public async Task Reclaim_DeletedSeries_LeavesTheStoreAfterTheGracePeriod()
    {
        var store = new MemoryObjectStore();
        await using TieredEngine node = await new TieredEngine(store).StartAsync();
        await node.WriteAsync(Enumerable.Range(0, 10).Select(Cpu), Days(0, 8), count: 500);
        await node.SyncAsync();
        string first = store.Blocks.Single();

        await node.DeleteAsync(3, TimeRange.All);
        await node.Engine.ReclaimAsync(CancellationToken.None);
        await node.SyncAsync();
        store.Advance(node.Tier!.Grace - 1.Seconds());
        await node.SyncAsync();
        Assert.That(store.Blocks, Has.Length.EqualTo(2));

        await node.PassGraceAsync();
        Assert.That(store.Names, Has.None.Contains(first));
        Assert.That(node.Harness.ReadAll(), Has.Count.EqualTo(9));
    }

    [Test]
    public async Task Retention_ExpiredBlock_StaysInTheStoreOnlyWhileASnapshotHasIt()
    {
        var store = new MemoryObjectStore();
        await using TieredEngine node = await new TieredEngine(store).StartAsync();
        await node.WriteAsync([Cpu(0)], Days(8, 24), count: 4000);
        await node.SyncAsync();
        string snapshot = await node.Engine.SnapshotAsync(withMemory: false, CancellationToken.None);

        node.Options = new StorageOptions { Retention = TimeSpan.FromDays(84) };
        await (await node.StartAsync()).Engine.Compaction.EndGraceAsync(CancellationToken.None);
        await node.PassGraceAsync();
        Assert.That((node.Status.TieredBlocks, store.Blocks.Length), Is.EqualTo((1, 2)));

        node.Disk.DeleteDirectory(snapshot);
        await node.PassGraceAsync();
        Assert.That(store.Blocks, Has.Length.EqualTo(1));
        Assert.That(node.Harness.ReadAll()[Cpu(0)], Has.Length.EqualTo(2000));
    }

    [Test]
    public async Task Start_WithoutTheTier_IsRefusedUntilItHasBeenEmptied()
    {
        var store = new MemoryObjectStore();
        await using TieredEngine node = await new TieredEngine(store).StartAsync();
        await node.WriteAllKindsAsync([0, 1], Days(0, 16), count: 2000);
        await node.SyncAsync();
        (string[] written, TierOptions tier) = (node.ReadAll(), node.Tier!);

        node.Tier = null;
        Assert.That(node.StartAsync, Throws.TypeOf<DataFolderException>().With.Message.Contains("2 blocks in a storage tier"));
        node.Tier = tier with { After = null, HasRoomFor = _ => false };
        await (await node.StartAsync()).SyncAsync();
        Assert.That(node.Status.TieredBlocks, Is.EqualTo(2));

        node.Tier = tier with { After = null };
        await (await node.StartAsync()).PassGraceAsync();
        Assert.That(store.Blocks, Is.Empty);
        node.Tier = null;
        Assert.That((await node.StartAsync()).ReadAll(), Is.EqualTo(written));
    }

    private static IEnumerable<int> Seeds() => Enumerable.Range(1, TestSize.Of(quick: 3, full: 200));
}
