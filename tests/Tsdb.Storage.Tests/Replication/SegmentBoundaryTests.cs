using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Wal.Format;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Replication;

/// <summary>A position between two segments says where the earlier one ended.</summary>
[TestFixture]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class SegmentBoundaryTests
{
    private static readonly LabelSet Series = LabelSet.OfMetric("a");

    private readonly InMemoryFileSystem _disk = new();

    [Test]
    public async Task Ends_WalFlushed_AreTheSameInASnapshotAndAfterRestarts([Values] Durability durability)
    {
        WalPosition[] ends;
        await using (EngineHarness source = await EngineHarness.OpenAsync(_disk, shards: 1))
        {
            await source.WriteAsync(durability, (Series, 1, 1));
            await source.Engine.CompactAsync(CancellationToken.None);
            ends = source.Engine.Log.Ends;
            Assert.That(ends[0].OffsetBytes, Is.GreaterThan(WalFormat.SegmentHeaderBytes));
            Assert.That((await source.Engine.Log.SnapshotAsync(CancellationToken.None)).Ends, Is.EqualTo(ends));
        }

        await (await EngineHarness.OpenAsync(_disk, shards: 1)).DisposeAsync();
        await using EngineHarness restarted = await EngineHarness.OpenAsync(_disk, shards: 1);
        Assert.That(restarted.Engine.Log.Ends, Is.EqualTo(ends));
        await restarted.WriteAsync((Series, 2, 2));
        using WalFeed feed = restarted.Engine.Log.Read(ends);
        Assert.That(feed.TryRead()?.Positions, Is.EqualTo(restarted.Engine.Log.Ends));
    }

    [Test]
    public async Task Lacks_PositionAfterTheEndOfAnEarlierSegment_IsTrue()
    {
        await using EngineHarness source = await EngineHarness.OpenAsync(_disk, shards: 1);
        WalSource wal = source.Engine.Log;
        await source.WriteAsync((Series, 1, 1));
        await source.Engine.CompactAsync(CancellationToken.None);
        WalPosition end = wal.Ends[0];
        await source.WriteAsync((Series, 2, 2));

        Assert.That(wal.Lacks([end]), Is.False);
        Assert.That(wal.Lacks([end with { OffsetBytes = end.OffsetBytes + 1 }]), Is.True);
    }

    [Test]
    public async Task Positions_SegmentStartsWithADeletion_NameTheEndOfThePreviousOne()
    {
        await using EngineHarness source = await EngineHarness.OpenAsync(_disk, shards: 2);
        WalSource wal = source.Engine.Log;
        using WalFeed feed = wal.Read(wal.Ends);
        await source.WriteAsync([.. Enumerable.Range(0, 20).Select(i => (LabelSet.OfMetric($"m{i}"), 1L, 1.0))]);
        WalPosition first = (await wal.SnapshotAsync(CancellationToken.None)).Ends[0];
        await source.Engine.DeleteAsync([[]], TimeRange.All, CancellationToken.None);
        await source.Engine.SyncAsync(CancellationToken.None);
        using WalFeed uneven = wal.Read([first, feed.Positions[1]]);

        Assert.That(uneven.TryRead()?.Positions[0], Is.EqualTo(first));
    }

    [TestCase(3, 0, false)]
    [TestCase(2, 100, false)]
    [TestCase(2, 0, true)]
    [TestCase(1, 100, true)]
    public void IsBeyond_StartOfASegment_ImpliesARecordInThePreviousOne(long segment, long offsetBytes, bool expected) =>
        Assert.That(new WalPosition(3, 0).IsBeyond(new WalPosition(segment, offsetBytes)), Is.EqualTo(expected));
}
