using Tsdb.Model.Labels;
using Tsdb.Storage.Files;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Wal.Format;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Replication;

/// <summary>Where a feed can start once flushes have deleted WAL segments.</summary>
[TestFixture]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class WalFeedTests
{
    private readonly InMemoryFileSystem _disk = new();

    [Test]
    public async Task Read_WalReleasedByFlush_ThrowsWalGone()
    {
        await using EngineHarness source = await EngineHarness.OpenAsync(_disk, shards: 1);
        await source.WriteAsync((LabelSet.OfMetric("a"), 1, 1));
        WalPosition[] positions = [new WalPosition(1, 0)];
        await source.Engine.CompactAsync(CancellationToken.None);
        await source.WriteAsync((LabelSet.OfMetric("a"), 2, 2));

        using WalFeed feed = source.Engine.Log.Read(positions);

        Assert.That(() => feed.TryRead(), Throws.TypeOf<WalGoneException>());
    }

    [Test]
    public async Task Read_FlushedWalThatAnotherReaderRetainsIsCorrupt_ReturnsLaterWrites()
    {
        await using EngineHarness source = await EngineHarness.OpenAsync(_disk, shards: 1);
        using IDisposable other = source.Engine.Log.Hold(from: null).Single();
        await source.WriteAsync((LabelSet.OfMetric("a"), 1, 1));
        await source.Engine.FlushAsync(CancellationToken.None);
        await source.WriteAsync((LabelSet.OfMetric("a"), 2, 2));
        string flushed = WalSegmentName.PathOf(new DataDirectory("/data").WalOf(0), 1);
        byte[] bytes = _disk.ReadAllBytes(flushed);
        bytes[WalFormat.SegmentHeaderBytes + WalFormat.RecordHeaderBytes] ^= 1;
        _disk.WriteAllBytes(flushed, bytes);

        using WalFeed feed = source.Engine.Log.Read(await source.Engine.Log.CutAsync(CancellationToken.None));
        await source.WriteAsync((LabelSet.OfMetric("a"), 3, 3));

        Assert.That(feed.TryRead()?.Records, Is.Not.Empty);
        Assert.That(feed.Positions, Is.EqualTo(source.Engine.Log.Ends));
    }

    [Test]
    public async Task Read_FromTheEndOfAnIdleWalAfterRestart_ReturnsLaterWrites([Values] bool isCompacted)
    {
        await using (EngineHarness before = await EngineHarness.OpenAsync(_disk, shards: 1))
        {
            await before.WriteAsync((LabelSet.OfMetric("a"), 1, 1));
        }

        await using EngineHarness source = await EngineHarness.OpenAsync(_disk, shards: 1);
        await (isCompacted ? source.Engine.CompactAsync(CancellationToken.None) : Task.CompletedTask);
        WalPosition[] cut = await source.Engine.Log.CutAsync(CancellationToken.None);
        using WalFeed feed = source.Engine.Log.Read(cut);
        Assert.That(feed.TryRead(), Is.Null);

        await source.WriteAsync((LabelSet.OfMetric("a"), 2, 2));

        Assert.That(feed.TryRead()?.Records, Is.Not.Empty);
    }
}
