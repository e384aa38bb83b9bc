using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Errors;
using Tsdb.Model.Time;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Repair;

/// <summary>A node repairs its corrupt blocks from its peers without a command.</summary>
public sealed class ReplicaRepairTests
{
    private readonly List<RepairNode> _nodes = [];
    private FakeTimeProvider _time = null!;

    private RepairNode Local => _nodes[0];

    [SetUp]
    public async Task StartLocal()
    {
        _time = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        _nodes.Add(await RepairNode.StartAsync(_time));
    }

    [TearDown]
    public async Task Stop()
    {
        foreach (RepairNode node in _nodes)
        {
            await node.DisposeAsync();
        }

        _nodes.Clear();
    }

    [Test]
    public async Task CorruptChunk_IsPendingOnceRead_AndRepairedFromTheIntactPeer()
    {
        RepairNode corrupt = await AddPeerAsync(corruptFile: "chunks.dat");
        await AddPeerAsync();
        await Local.CorruptAsync();
        Local.StartRepair();
        Assert.That(Local.Repair.PendingCorruption, Is.Null);

        Assert.That(Local.Read(), Is.Zero);

        Assert.That(Local.Repair.PendingCorruption, Does.EndWith("has corrupt chunks."));
        await UntilAsync(() => Local.Repair.PendingCorruption is null);
        Assert.That((Local.Read(), Local.Repair.UnrepairableCorruption), Is.EqualTo((100, (string?)null)));
        Assert.That(corrupt.Repair.PendingCorruption ?? corrupt.Repair.UnrepairableCorruption, Is.Not.Null, "the extraction must detect the corruption");
    }

    [Test]
    public async Task NoIntactPeer_IsUnrepairable_UntilOneIsInSync()
    {
        await Local.CorruptAsync();
        Local.StartRepair();
        await Local.Repair.ScrubAsync(CancellationToken.None);
        await UntilAsync(() => Local.Repair.UnrepairableCorruption is not null);
        Assert.That(Local.Repair.UnrepairableCorruption, Does.EndWith("There is no other in-sync node."));

        await AddPeerAsync(corruptFile: "index.dat");
        await AddPeerAsync(isOldVersion: true);
        await UntilAsync(() => Local.Repair.UnrepairableCorruption!.Contains("older release", StringComparison.Ordinal));
        Assert.That(Local.Repair.PendingCorruption, Is.Null);

        await AddPeerAsync();
        await UntilAsync(() => Local.Repair.UnrepairableCorruption is null);
        Assert.That(Local.Read(), Is.EqualTo(100));
    }

    [Test]
    public async Task WritesAreNotReplicated_StaysPendingAndRetries([Values] bool atPeer)
    {
        RepairNode peer = await AddPeerAsync();
        int waits = 0;
        (atPeer ? peer : Local).Replicated = () =>
        {
            Assert.That(Local.Repair.PendingCorruption, Is.Not.Null);
            return Interlocked.Increment(ref waits) > 1 ? Task.CompletedTask : throw new UnavailableException("Not replicated.", TimeSpan.Zero);
        };
        await Local.CorruptAsync("index.dat");
        Local.StartRepair();

        await UntilAsync(() => Local.Read() == 100);

        Assert.That(waits, Is.EqualTo(2));
    }

    [Test]
    public async Task PeerLacksWrites_ButIsStillListedAsInSync_TheNextOneIsUsed([Values] bool changesTerm)
    {
        RepairNode stale = await AddPeerAsync();
        await stale.Database.DeleteAsync([[]], TimeRange.All);
        stale.CurrentWal = changesTerm ? "old" : null;
        stale.Replicated = () => Task.FromResult(stale.CurrentWal = "new");
        await AddPeerAsync();
        await Local.CorruptAsync("index.dat");
        Local.StartRepair();

        await UntilAsync(() => Local.Repair.PendingCorruption is null);

        Assert.That(Local.Read(), Is.EqualTo(100));
    }

    [Test]
    public async Task PeerHangsAndLeavesTheInSyncSet_NextPeerIsUsed()
    {
        RepairNode hanging = await AddPeerAsync();
        RepairNode other = await AddPeerAsync();
        var resumed = new TaskCompletionSource();
        hanging.Replicated = () =>
        {
            Local.Peers = [other.Address];
            return resumed.Task;
        };
        await Local.CorruptAsync("index.dat");
        Local.StartRepair();

        await UntilAsync(() => Local.Read() == 100);

        resumed.SetResult();
    }

    [Test]
    public async Task UnreadableMeta_RequestsAResyncOnlyIfAPeerIsIntact()
    {
        await AddPeerAsync(corruptFile: "chunks.dat");
        await Local.CorruptAsync("meta.json");
        Local.StartRepair();
        await UntilAsync(() => Local.Repair.UnrepairableCorruption is not null);
        Assert.That(Local.Resyncs, Is.Empty);

        await AddPeerAsync();

        await UntilAsync(() => Local.Repair.PendingCorruption is not null);
        Assert.That(Local.Resyncs.Single(), Does.EndWith("Only a full resync can replace it."));
    }

    private async Task<RepairNode> AddPeerAsync(string? corruptFile = null, bool isOldVersion = false)
    {
        RepairNode peer = await RepairNode.StartAsync(_time, Local, isOldVersion);
        _nodes.Add(peer);
        if (corruptFile is not null)
        {
            await peer.CorruptAsync(corruptFile);
        }

        if (!isOldVersion)
        {
            peer.StartRepair();
        }

        Local.Peers = [.. Local.Peers, peer.Address];
        return peer;
    }

    private Task UntilAsync(Func<bool> condition) => Eventually.HoldsAsync(
        () =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return Task.FromResult(condition());
        },
        Eventually.MaxWait,
        () => $"pending: {Local.Repair.PendingCorruption}; unrepairable: {Local.Repair.UnrepairableCorruption}");
}
