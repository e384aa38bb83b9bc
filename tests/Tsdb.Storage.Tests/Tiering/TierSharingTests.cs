using System.Collections.Concurrent;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Tiering;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using static Tsdb.Storage.Tests.Tiering.TieredEngine;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Storage.Tests.Tiering;

/// <summary>Several data directories use one tier.</summary>
public sealed class TierSharingTests
{
    [Test]
    public async Task Sync_ReplicasThatFlushedDifferently_StoreOneCopy()
    {
        var store = new MemoryObjectStore();
        await using TieredEngine primary = await StartAsync(store, new Role("a") { IsPrimary = true });
        await using TieredEngine replica = await StartAsync(store, new Role("b"));
        foreach (int host in (int[])[0, 1, 2])
        {
            await primary.WriteAllKindsAsync([host], Days(0, 16), count: 2000);
            await replica.WriteAllKindsAsync([2 - host], Days(0, 16), count: 2000);
            await replica.Engine.FlushAsync(CancellationToken.None);
        }

        await replica.SyncAsync();
        Assert.That((replica.Status.PendingBlocks, store.Blocks.Length), Is.EqualTo((2, 0)));
        await primary.SyncAsync();
        await replica.SyncAsync();

        Assert.That(replica.ReadAll(), Is.EqualTo(primary.ReadAll()));
        Assert.That((replica.Status.TieredBlocks, store.Blocks.Length), Is.EqualTo((2, 2)));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Sync_SharedCopyDiffersOrIsCorrupt_ReplicaUploadsItsOwnAfterADay(bool differs)
    {
        var store = new MemoryObjectStore();
        await using TieredEngine primary = await StartAsync(store, new Role("a") { IsPrimary = true });
        await using TieredEngine replica = await StartAsync(store, new Role("b"));
        await primary.WriteAsync([Cpu(0)], Days(0, 8), count: 100);
        await replica.WriteAsync([Cpu(0)], Days(0, 8), count: 100, seed: differs ? 1 : 0);
        string[] written = replica.ReadAll();
        await primary.SyncAsync();
        store[$"blocks/{store.Blocks[0]}/chunks.0"][100] ^= (byte)(differs ? 0 : 1);

        await replica.SyncAsync();
        Assert.That(replica.Status.TieredBlocks, Is.Zero);
        replica.Time.Advance(25.Hours());
        await replica.SyncAsync();

        Assert.That((replica.Status.TieredBlocks, store.Blocks.Length), Is.EqualTo((1, 2)));
        Assert.That(replica.ReadAll(), Is.EqualTo(written));
    }

    [Test]
    public async Task Collect_DirectoryWasCloned_EachKeepsItsBlocks()
    {
        var store = new MemoryObjectStore();
        await using TieredEngine original = await new TieredEngine(store).StartAsync();
        await original.WriteAllKindsAsync([0], Days(0, 8));
        await original.SyncAsync();
        string[] written = original.ReadAll();
        await using TieredEngine clone = await new TieredEngine(store) { Disk = original.Disk.Crash(CrashSurvivors.Everything) }.StartAsync();
        await clone.SyncAsync();

        await original.DeleteAsync(0, TimeRange.All);
        await original.Engine.ReclaimAsync(CancellationToken.None);
        await original.PassGraceAsync();

        Assert.That(original.Status.TieredBlocks, Is.Zero);
        Assert.That(clone.ReadAll(), Is.EqualTo(written));
    }

    [Test]
    public async Task Collect_NodeIsRemoved_DeletesWhatTheOthersReleasedAndKeepsWhatOnlyItHad()
    {
        var (store, role) = (new MemoryObjectStore(), new Role("a"));
        await using TieredEngine node = await StartAsync(store, role);
        await using (TieredEngine stopped = await StartAsync(store, new Role("b") { IsPrimary = true }))
        {
            await stopped.TierAsync(0, 1);
        }

        string[] blocks = store.Blocks;
        await node.TierAsync(0);
        await node.DeleteAsync(0, TimeRange.All);
        await node.PassGraceAsync();
        Assert.That(store.Blocks, Is.EqualTo(blocks));

        role.Removed = "b";
        await node.PassGraceAsync();

        Assert.That(await StoredHolder.ReadAllAsync(node.Tiering.Tier.Store, CancellationToken.None), Has.Count.EqualTo(1));
        Assert.That((store.Blocks.Length, node.Status.UnaccountedBlocks), Is.EqualTo((1, 1)));
        await node.RecoverAsync("unaccounted");
        Assert.That(node.Harness.ReadAll().Keys, Is.EqualTo(new[] { Cpu(1) }));
    }

    [Test]
    public async Task Collect_StoreCompletesEarlierWritesOfAHolderLate_KeepsItsBlocks()
    {
        var store = new MemoryObjectStore();
        await using TieredEngine collector = await StartAsync(store, new Role("a"));
        var writes = new ConcurrentStack<(string Name, byte[] Bytes)>();
        await using (TieredEngine stopped = await StartAsync(store, new Role("b") { IsPrimary = true }))
        {
            store.BeforeResponse = request =>
            {
                if (request.StartsWith("PUT holders/", StringComparison.Ordinal))
                {
                    writes.Push((request[4..], store[request[4..]]));
                }
            };
            await stopped.SyncAsync();
            await stopped.WriteAllKindsAsync([0], Days(0, 8));
            await stopped.SyncAsync();
        }

        foreach ((string name, byte[] bytes) in writes.ToArray())
        {
            store[name] = bytes; // the oldest comes last
        }

        await collector.PassGraceAsync();

        Assert.That(store.Blocks, Has.Length.EqualTo(1));
    }

    [Test]
    public async Task Renew_LastWriteWasInterrupted_DeletesWhatItLeft()
    {
        var store = new MemoryObjectStore();
        await using TieredEngine node = await new TieredEngine(store).StartAsync();
        await node.SyncAsync();
        store.BeforeRequest = (request, stop) =>
        {
            bool isWrite = request.StartsWith("PUT ", StringComparison.Ordinal);
            if (isWrite)
            {
                store[$"{request[4..]}.tmp"] = [];
            }

            return isWrite ? MemoryObjectStore.Refuse(request, stop) : Task.CompletedTask;
        };
        await Assert.ThatAsync(node.SyncAsync, Throws.TypeOf<UnavailableException>());
        store.BeforeRequest = null;

        await node.SyncAsync();

        Assert.That(store.Names, Has.Length.EqualTo(2).And.None.EndsWith(".tmp"));
    }

    [Test]
    public async Task ReadAll_HolderIsRewrittenAfterTheListing_ReturnsItsNewRevision()
    {
        var store = new MemoryObjectStore();
        await using TieredEngine node = await new TieredEngine(store).StartAsync();
        await node.WriteAllKindsAsync([0], Days(0, 8));
        await node.SyncAsync();
        store.BeforeRequest = async (request, stop) =>
        {
            if (request.StartsWith("GET holders/", StringComparison.Ordinal))
            {
                store.BeforeRequest = null;
                await node.Tiering.Holder.RenewAsync(stop);
                await node.Tiering.Holder.RenewAsync(stop);
            }
        };

        IReadOnlyList<StoredHolder> holders = await StoredHolder.ReadAllAsync(node.Tiering.Tier.Store, CancellationToken.None);

        Assert.That((holders.Single().Revisions[^1].Number, holders[0].Content.Blocks.Count), Is.EqualTo((node.Tiering.Holder.State.Revision, 1)));
    }

    [Test]
    public async Task Attach_ShardsOfAnotherEngine_CopiesNoChunkAndKeepsDeletions()
    {
        var store = new MemoryObjectStore();
        await using TieredEngine source = await new TieredEngine(store).StartAsync();
        await using TieredEngine destination = await new TieredEngine(store).StartAsync();
        await source.WriteAsync(Enumerable.Range(0, 40).Select(Cpu), Days(0, 8), count: 100);
        await source.SyncAsync();
        await source.Engine.DeleteAsync([[new LabelMatcher(MatchType.Equal, "__name__", "cpu")]], Days(2, 3), CancellationToken.None);
        Dictionary<LabelSet, Sample[]> all = source.Harness.ReadAll();
        string[] blocks = store.Blocks;

        foreach (int half in (int[])[0, 1])
        {
            var shards = ShardSet.Of(Enumerable.Range(half * 512, 512).Select(shard => new VirtualShard((ushort)shard)));
            Dictionary<LabelSet, Sample[]> before = destination.Harness.ReadAll();
            Dictionary<LabelSet, Sample[]> moved = source.Harness.Read(new SeriesSelection([], TimeRange.All) { Shards = shards });
            store.Requests.Clear();
            using (TierReferences references = source.Tiering.Transfer.Hold(shards))
            {
                await destination.Tiering.Transfer.AttachAsync(references.Metas, destination.Engine.LastPurge, CancellationToken.None);
            }

            await source.Engine.DeleteStoredAsync([[]], TimeRange.All, shards, CancellationToken.None);
            await source.Engine.ReclaimLocalAsync(CancellationToken.None);
            await source.PassGraceAsync();
            await destination.PassGraceAsync();
            Assert.That(store.Requests, Has.None.Contains("chunks."));
            Assert.That(destination.Harness.ReadAll(), Is.EquivalentTo(before.Concat(moved)));
        }

        Assert.That(source.Harness.ReadAll(), Is.Empty);
        Assert.That((await destination.StartAsync()).Harness.ReadAll(), Is.EquivalentTo(all));
        Assert.That(store.Blocks, Is.EqualTo(blocks));
    }

    [Test]
    public async Task Hold_ByRow_PassesStringsWithTheirRows_UnlessADeletionIsBySeries([Values] bool hasMovedBySeries)
    {
        var store = new MemoryObjectStore();
        await using TieredEngine source = await new TieredEngine(store).StartAsync();
        await using TieredEngine destination = await new TieredEngine(store).StartAsync();
        await source.WriteAllKindsAsync(Enumerable.Range(0, 20), Days(0, 8), count: 100);
        await source.SyncAsync();
        string[] all = source.ReadAll();
        ShardSet half = ShardSet.TryParse("0-511")!.In(RowPlacement.ByRow);
        await source.Engine.DeleteStoredAsync([[]], TimeRange.All, hasMovedBySeries ? ShardSet.TryParse("0-255") : ShardSet.Empty, CancellationToken.None);

        using TierReferences references = source.Tiering.Transfer.Hold(half);

        Assert.That(references.Metas, Has.Count.EqualTo(hasMovedBySeries ? 0 : 1));
        if (!hasMovedBySeries)
        {
            await destination.Tiering.Transfer.AttachAsync(references.Metas, destination.Engine.LastPurge, CancellationToken.None);
            await source.Engine.DeleteStoredAsync([[]], TimeRange.All, half, CancellationToken.None);
            Assert.That(source.ReadAll().Concat(destination.ReadAll()), Is.EquivalentTo(all));
            Assert.That(HostsIn(destination, isTyped: true), Is.Not.Empty.And.EqualTo(HostsIn(destination, isTyped: false)));
        }

        static IReadOnlyList<string> HostsIn(TieredEngine node, bool isTyped) =>
            (isTyped ? node.Engine.Tenant(TenantId.Default).TypedSeries : node.Engine.Series)
                .LabelValues("host", new SeriesSelection([], TimeRange.All), CancellationToken.None);
    }

    private static Task<TieredEngine> StartAsync(MemoryObjectStore store, Role role)
    {
        var node = new TieredEngine(store);
        node.Tier = node.Tier! with { Role = role };
        return node.StartAsync();
    }
}
