using Tsdb.Model.Errors;
using Tsdb.Model.Objects;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Tests.Tiering;

/// <summary>A node finds out that it cannot read its tier, without a query. Each sync runs one step of the probe.</summary>
public sealed class TierProbeTests
{
    [Test]
    public async Task Fault_OneOfThreeBlocksIsUnreadable_LastsUntilItIsReadable([Values("missing", "truncated", "denied")] string fault)
    {
        using var store = new MemoryObjectStore();
        await using var node = new TieredEngine(store);
        node.Tier = node.Tier! with { Role = new Role("a") { IsPrimary = true } };
        await (await node.StartAsync()).TierAsync(0, 1, 2);
        Assert.That(node.ReadAll(), Has.Length.EqualTo(3), "the cache must not hide the fault");
        string name = $"blocks/{store.Blocks[1]}/chunks.0";
        byte[] intact = store[name];

        switch (fault)
        {
            case "missing":
                store.Remove(name);
                break;
            case "truncated":
                store[name] = intact[..^1];
                break;
            default:
                store.BeforeRequest = (request, _) =>
                    request == $"GET {name}" ? throw new ObjectStoreException($"{name}: access denied.") { IsRefused = true } : Task.CompletedTask;
                break;
        }

        for (int step = 1; step <= 6; step++)
        {
            await node.SyncAsync();
            Assert.That(step < 3 || node.Tiering.Fault?.Contains(name, StringComparison.Ordinal) == true, $"step {step}: {node.Tiering.Fault}");
        }

        await Assert.ThatAsync(() => node.Tiering.RequireReadableAsync(CancellationToken.None), Throws.TypeOf<UnavailableException>());
        (store[name], store.BeforeRequest) = (intact, null);
        await node.SyncAsync();
        Assert.That(node.Tiering.Fault, Is.Null);
    }

    [Test]
    public async Task Fault_SingleServerLacksAnObject_IsFoundByACollectionAndEndsWithTheBlock()
    {
        using var store = new MemoryObjectStore();
        await using TieredEngine node = await new TieredEngine(store).StartAsync();
        await node.TierAsync(0);

        store.Remove($"blocks/{store.Blocks.Single()}/chunks.0");
        await node.SyncAsync();
        Assert.That(node.Status.LastError, Does.Contain("chunks.0 is missing"));

        await node.DeleteAsync(0, TimeRange.All);
        await node.SyncAsync();
        Assert.That(node.Status.LastError, Is.Null);
    }
}
