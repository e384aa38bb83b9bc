using Tsdb.Model.Errors;
using Tsdb.Model.Objects;
using Tsdb.Storage.Tiering;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using static Tsdb.Storage.Tests.Tiering.TieredEngine;

namespace Tsdb.Storage.Tests.Tiering;

/// <summary>No crash, lost response or concurrent collector deletes a referenced object or leaves garbage.</summary>
public sealed class TierCrashTests
{
    [TestCase(CrashSurvivors.SyncedOnly)]
    [TestCase(CrashSurvivors.AnyMix)]
    public async Task Crash_BeforeEveryDiskAndStoreCall_LosesNothingAndLeavesNoGarbage(CrashSurvivors survivors)
    {
        var store = new MemoryObjectStore();
        var images = new System.Collections.Concurrent.ConcurrentQueue<(string Call, (MemoryObjectStore Store, InMemoryFileSystem Disk) State)>();
        await using TieredEngine node = await new TieredEngine(store).StartAsync();
        await using TieredEngine primary = await new TieredEngine(store).StartAsync();
        await primary.WriteAsync([Cpu(0)], Days(16, 24), count: 100);
        await primary.SyncAsync();
        await node.WriteAllKindsAsync([0, 1], Days(0, 8), count: 100);
        await node.SyncAsync();

        // One window is to be rewritten, one uploaded and one adopted. Then all are downloaded.
        await node.WriteAllKindsAsync([1], Days(0, 8), count: 100, seed: 2);
        await node.DeleteAsync(0, Days(1, 3));
        await node.Engine.FlushAsync(CancellationToken.None);
        await node.WriteAsync([Cpu(0)], Days(8, 16), count: 100);
        await node.Engine.FlushAsync(CancellationToken.None);
        await node.WriteAsync([Cpu(0)], Days(16, 24), count: 100);
        await node.Engine.FlushAsync(CancellationToken.None);
        string[] written = node.ReadAll();
        node.Disk.BeforeCall = (call, path) => Record($"{call} {path}");
        store.BeforeRequest = (request, _) => Record(request);
        await node.PassGraceAsync();
        Assert.That((node.Status.TieredBlocks, store.Blocks.Length), Is.EqualTo((3, 3)));
        node.Tier = node.Tier! with { After = null };
        await (await node.StartAsync()).PassGraceAsync();
        (node.Disk.BeforeCall, store.BeforeRequest) = (null, null);

        TestContext.Out.WriteLine($"{images.Count} crash points");
        foreach ((string call, (MemoryObjectStore objects, InMemoryFileSystem disk)) in TestSize.Sample(TestSize.Sample(images)))
        {
            await using (TieredEngine collector = await new TieredEngine(objects).StartAsync())
            {
                await collector.PassGraceAsync();
            }

            await using TieredEngine recovered = await new TieredEngine(objects) { Disk = disk }.StartAsync();
            Assert.That(recovered.ReadAll(), Is.EqualTo(written), call);
            await recovered.PassGraceAsync();
            Assert.That((recovered.Status.TieredBlocks, objects.Blocks.Length), Is.EqualTo((3, 3)), call);
            Assert.That((recovered.Status.ReleasedBlocks, recovered.Status.UnaccountedBlocks), Is.EqualTo((0, 0)), call);
            Assert.That((await recovered.StartAsync()).ReadAll(), Is.EqualTo(written), call);
        }

        Task Record(string call)
        {
            images.Enqueue((call, store.CopyWith(() => node.Disk.Crash(survivors, images.Count))));
            return Task.CompletedTask;
        }
    }

    // The grace period passes between any two requests, so only the order of the requests protects a block.
    [TestCaseSource(nameof(Seeds))]
    public async Task Collectors_ConcurrentWithUploadsAndAdoptions_DeleteOnlyGarbage(int seed)
    {
        var (store, random) = (new MemoryObjectStore(), new Random(seed));
        await using TieredEngine first = await new TieredEngine(store).StartAsync();
        await using TieredEngine second = await new TieredEngine(store).StartAsync();
        await using TieredEngine idle = await new TieredEngine(store).StartAsync();
        await using TieredEngine local = await new TieredEngine(null).StartAsync();
        store.BeforeRequest = async (request, stop) =>
        {
            store.Advance(TimeSpan.FromDays(2));
            await Task.Delay(Next(8) == 0 ? 1 : 0, stop);
            FailSometimes(request);
        };
        store.BeforeResponse = FailSometimes;
        using var done = new CancellationTokenSource();
        Task collecting = Task.Run(async () =>
        {
            while (!done.IsCancellationRequested)
            {
                await TrySyncAsync(idle);
            }
        });

        await Task.WhenAll(((TieredEngine[])[first, second, local]).Select(node => Task.Run(async () =>
        {
            for (int round = 0; round < 6; round++)
            {
                await node.WriteAsync([Cpu(0)], Days(round % 2 * 8, (round % 2 * 8) + 8), count: 100, round);
                await TrySyncAsync(node);
            }
        })));
        await done.CancelAsync();
        await collecting;

        (store.BeforeRequest, store.BeforeResponse) = (null, null);
        foreach (TieredEngine node in (TieredEngine[])[first, second])
        {
            await (await node.StartAsync()).SyncAsync();
            Assert.That(node.ReadAll(), Is.EqualTo(local.ReadAll()));
        }

        await first.PassGraceAsync();
        await second.PassGraceAsync();
        IReadOnlyList<StoredHolder> holders = await StoredHolder.ReadAllAsync(idle.Tiering.Tier.Store, CancellationToken.None);
        Assert.That(holders.Select(holder => holder.Content.Blocks.Count), Is.EquivalentTo(new[] { 2, 2, 0 }));
        Assert.That(store.Blocks, Is.EquivalentTo(holders.SelectMany(holder => holder.Content.Blocks.Keys).Select(id => $"{id}").Distinct()));

        int Next(int limit)
        {
            lock (random)
            {
                return random.Next(limit);
            }
        }

        void FailSometimes(string request) => _ = Next(150) == 0 ? throw new ObjectStoreException($"{request}: connection reset.") : 0;
    }

    private static async Task TrySyncAsync(TieredEngine node)
    {
        try
        {
            await node.SyncAsync();
        }
        catch (UnavailableException failure) when (failure.Message.Contains("connection reset", StringComparison.Ordinal))
        {
            // Injected.
        }
    }

    private static IEnumerable<int> Seeds() => Enumerable.Range(1, TestSize.Of(quick: 2, full: 100));
}
