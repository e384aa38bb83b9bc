using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Deletion;

/// <summary>The disk space of deleted samples is reclaimed, and obsolete tombstones are dropped.</summary>
public sealed class ReclaimTests
{
    private static readonly LabelSet Web = LabelSet.OfMetric("up", ("host", "web"));
    private static readonly LabelSet Db = LabelSet.OfMetric("up", ("host", "db"));
    private static readonly LabelMatcher[] IsDb = [new(MatchType.Equal, "host", "db")];

    [Test]
    public async Task Reclaim_DeletedSamples_AreInNoBlockAndTheirTombstoneIsGone()
    {
        var disk = new InMemoryFileSystem();
        await using (EngineHarness harness = await BedAsync(disk))
        {
            await harness.Engine.DeleteAsync([IsDb], TimeRange.All, CancellationToken.None);
            Assert.That((harness.Engine.Statistics.BlockSamples, harness.Engine.Statistics.Tombstones), Is.EqualTo((2000L, 1)));

            await harness.Engine.ReclaimAsync(CancellationToken.None);

            Assert.That((harness.Engine.Statistics.BlockSamples, harness.Engine.Statistics.Tombstones), Is.EqualTo((1000L, 0)));
        }

        await using EngineHarness reopened = await EngineHarness.OpenAsync(disk);
        Assert.That(reopened.ReadAll().Keys, Is.EqualTo(new[] { Web }));
    }

    [Test]
    public async Task Delete_AfterARestartWithoutTombstonesOrWal_HidesSamplesOfACompactedBlock([Values] bool isCrash)
    {
        var disk = new InMemoryFileSystem();
        InMemoryFileSystem crashed;
        await using (EngineHarness harness = await BedAsync(disk))
        {
            await harness.WriteAsync([.. Enumerable.Range(0, 20).Select(i => (LabelSet.OfMetric("every_shard", ("i", $"{i}")), 0L, 1.0))]);
            for (int i = 0; i < 5; i++)
            {
                await harness.Engine.DeleteAsync([IsDb], new TimeRange(i, i), CancellationToken.None);
            }

            await harness.Engine.CompactAsync(CancellationToken.None);
            Assert.That((harness.Engine.Statistics.BlockSamples, harness.Engine.Statistics.Tombstones), Is.EqualTo((2015L, 0)));
            crashed = disk.Crash();
        }

        await using EngineHarness reopened = await EngineHarness.OpenAsync(isCrash ? crashed : disk);
        await reopened.Engine.DeleteAsync([IsDb], TimeRange.All, CancellationToken.None);

        Assert.That(reopened.ReadAll().Keys, Does.Contain(Web).And.Not.Contain(Db));
    }

    [Test]
    public async Task Reclaim_SamplesInTheWal_KeepsTheirTombstone()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await BedAsync(disk);
        await harness.WriteAsync((Db, 5000, 1), (Web, 5000, 1));
        await harness.Engine.DeleteAsync([IsDb], TimeRange.All, CancellationToken.None);

        await harness.Engine.ReclaimAsync(CancellationToken.None);

        Assert.That(harness.Engine.Statistics.Tombstones, Is.EqualTo(1));
        await using (EngineHarness crashed = await EngineHarness.OpenAsync(disk.Crash()))
        {
            Assert.That(crashed.ReadAll().Keys, Is.EqualTo(new[] { Web }));
        }

        await harness.Engine.CompactAsync(CancellationToken.None);
        Assert.That(harness.Engine.Statistics.Tombstones, Is.Zero);
        Assert.That(harness.ReadAll()[Web], Has.Length.EqualTo(1001));
    }

    [Test]
    public async Task Compact_DeletedSamples_AreInNoBlock()
    {
        await using EngineHarness harness = await BedAsync(new InMemoryFileSystem());
        await harness.Engine.DeleteAsync([IsDb], new TimeRange(10, 499), CancellationToken.None);

        await harness.Engine.CompactAsync(CancellationToken.None);

        Assert.That((harness.Engine.Statistics.BlockSamples, harness.Engine.Statistics.Tombstones), Is.EqualTo((1510L, 0)));
        Assert.That(harness.ReadAll()[Db].Select(sample => sample.TimestampNs), Is.EqualTo(Enumerable.Range(0, 10).Concat(Enumerable.Range(500, 500))));
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Reclaim_ContinuousDeletions_ReclaimsOnlyEarlierOnes(bool isCompaction)
    {
        var files = new FaultyFileSystem(new InMemoryFileSystem());
        await using EngineHarness harness = await BedAsync(files);
        await harness.Engine.DeleteAsync([IsDb], new TimeRange(0, 0), CancellationToken.None);
        int deletions = 0;
        files.BeforeCall = (call, path) =>
        {
            if (call == FileCall.CreateFile && path.EndsWith(BlockNames.Chunks, StringComparison.Ordinal))
            {
                long timestampNs = ++deletions;
                harness.Engine.DeleteAsync([IsDb], new TimeRange(timestampNs, timestampNs), CancellationToken.None).Wait();
            }
        };

        await (isCompaction ? harness.Engine.CompactAsync(CancellationToken.None) : harness.Engine.ReclaimAsync(CancellationToken.None));

        Assert.That((deletions, harness.Engine.Statistics.BlockSamples), Is.EqualTo((1, 1999L)));
        Assert.That(harness.ReadAll()[Db], Has.Length.EqualTo(998));
    }

    [Test]
    public async Task Loop_MuchOfABlockDeleted_RewritesTheBlock()
    {
        var time = new FakeTimeProvider();
        await using EngineHarness harness = await BedAsync(new InMemoryFileSystem(), time);
        await harness.Engine.DeleteAsync([IsDb], new TimeRange(100, 899), CancellationToken.None);
        await AdvanceUntilAsync(time, () => harness.Engine.Statistics.BlockSamples == 1200);

        await harness.Engine.DeleteAsync([[]], TimeRange.All, CancellationToken.None);
        await AdvanceUntilAsync(time, () => harness.Engine.Statistics is { Blocks: 0, Tombstones: 0 });
    }

    private static async Task AdvanceUntilAsync(FakeTimeProvider time, Func<bool> isReached)
    {
        while (!isReached())
        {
            time.Advance(TimeSpan.FromSeconds(10));
            await Task.Yield();
        }
    }

    private static async Task<EngineHarness> BedAsync(IFileSystem disk, TimeProvider? time = null)
    {
        EngineHarness harness = await EngineHarness.OpenAsync(disk, time: time);
        await harness.WriteAsync([.. Enumerable.Range(0, 1000).SelectMany(i => new[] { (Web, (long)i, (double)i), (Db, i, i) })]);
        await harness.Engine.CompactAsync(CancellationToken.None);
        return harness;
    }
}
