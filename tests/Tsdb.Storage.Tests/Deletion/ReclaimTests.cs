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
        await using (EngineBed bed = await BedAsync(disk))
        {
            await bed.Engine.DeleteAsync([IsDb], TimeRange.All, CancellationToken.None);
            Assert.That((bed.Engine.Statistics.BlockSamples, bed.Engine.Statistics.Tombstones), Is.EqualTo((2000L, 1)));

            await bed.Engine.ReclaimAsync(CancellationToken.None);

            Assert.That((bed.Engine.Statistics.BlockSamples, bed.Engine.Statistics.Tombstones), Is.EqualTo((1000L, 0)));
        }

        await using EngineBed reopened = await EngineBed.OpenAsync(disk);
        Assert.That(reopened.ReadAll().Keys, Is.EqualTo(new[] { Web }));
    }

    [Test]
    public async Task Delete_AfterARestartWithoutTombstonesOrWal_HidesSamplesOfACompactedBlock([Values] bool isCrash)
    {
        var disk = new InMemoryFileSystem();
        InMemoryFileSystem crashed;
        await using (EngineBed bed = await BedAsync(disk))
        {
            await bed.WriteAsync([.. Enumerable.Range(0, 20).Select(i => (LabelSet.OfMetric("every_shard", ("i", $"{i}")), 0L, 1.0))]);
            for (int i = 0; i < 5; i++)
            {
                await bed.Engine.DeleteAsync([IsDb], new TimeRange(i, i), CancellationToken.None);
            }

            await bed.Engine.CompactAsync(CancellationToken.None);
            Assert.That((bed.Engine.Statistics.BlockSamples, bed.Engine.Statistics.Tombstones), Is.EqualTo((2015L, 0)));
            crashed = disk.Crash();
        }

        await using EngineBed reopened = await EngineBed.OpenAsync(isCrash ? crashed : disk);
        await reopened.Engine.DeleteAsync([IsDb], TimeRange.All, CancellationToken.None);

        Assert.That(reopened.ReadAll().Keys, Does.Contain(Web).And.Not.Contain(Db));
    }

    [Test]
    public async Task Reclaim_SamplesInTheWal_KeepsTheirTombstone()
    {
        var disk = new InMemoryFileSystem();
        await using EngineBed bed = await BedAsync(disk);
        await bed.WriteAsync((Db, 5000, 1), (Web, 5000, 1));
        await bed.Engine.DeleteAsync([IsDb], TimeRange.All, CancellationToken.None);

        await bed.Engine.ReclaimAsync(CancellationToken.None);

        Assert.That(bed.Engine.Statistics.Tombstones, Is.EqualTo(1));
        await using (EngineBed crashed = await EngineBed.OpenAsync(disk.Crash()))
        {
            Assert.That(crashed.ReadAll().Keys, Is.EqualTo(new[] { Web }));
        }

        await bed.Engine.CompactAsync(CancellationToken.None);
        Assert.That(bed.Engine.Statistics.Tombstones, Is.Zero);
        Assert.That(bed.ReadAll()[Web], Has.Length.EqualTo(1001));
    }

    [Test]
    public async Task Compact_DeletedSamples_AreInNoBlock()
    {
        await using EngineBed bed = await BedAsync(new InMemoryFileSystem());
        await bed.Engine.DeleteAsync([IsDb], new TimeRange(10, 499), CancellationToken.None);

        await bed.Engine.CompactAsync(CancellationToken.None);

        Assert.That((bed.Engine.Statistics.BlockSamples, bed.Engine.Statistics.Tombstones), Is.EqualTo((1510L, 0)));
        Assert.That(bed.ReadAll()[Db].Select(sample => sample.TimestampNs), Is.EqualTo(Enumerable.Range(0, 10).Concat(Enumerable.Range(500, 500))));
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Reclaim_ContinuousDeletions_ReclaimsOnlyEarlierOnes(bool isCompaction)
    {
        var files = new FaultyFileSystem(new InMemoryFileSystem());
        await using EngineBed bed = await BedAsync(files);
        await bed.Engine.DeleteAsync([IsDb], new TimeRange(0, 0), CancellationToken.None);
        int deletions = 0;
        files.BeforeCall = (call, path) =>
        {
            if (call == FileCall.CreateFile && path.EndsWith(BlockNames.Chunks, StringComparison.Ordinal))
            {
                long timestampNs = ++deletions;
                bed.Engine.DeleteAsync([IsDb], new TimeRange(timestampNs, timestampNs), CancellationToken.None).Wait();
            }
        };

        await (isCompaction ? bed.Engine.CompactAsync(CancellationToken.None) : bed.Engine.ReclaimAsync(CancellationToken.None));

        Assert.That((deletions, bed.Engine.Statistics.BlockSamples), Is.EqualTo((1, 1999L)));
        Assert.That(bed.ReadAll()[Db], Has.Length.EqualTo(998));
    }

    [Test]
    public async Task Loop_MuchOfABlockDeleted_RewritesTheBlock()
    {
        var time = new FakeTimeProvider();
        await using EngineBed bed = await BedAsync(new InMemoryFileSystem(), time);
        await bed.Engine.DeleteAsync([IsDb], new TimeRange(100, 899), CancellationToken.None);
        await AdvanceUntilAsync(time, () => bed.Engine.Statistics.BlockSamples == 1200);

        await bed.Engine.DeleteAsync([[]], TimeRange.All, CancellationToken.None);
        await AdvanceUntilAsync(time, () => bed.Engine.Statistics is { Blocks: 0, Tombstones: 0 });
    }

    private static async Task AdvanceUntilAsync(FakeTimeProvider time, Func<bool> isReached)
    {
        while (!isReached())
        {
            time.Advance(TimeSpan.FromSeconds(10));
            await Task.Yield();
        }
    }

    private static async Task<EngineBed> BedAsync(IFileSystem disk, TimeProvider? time = null)
    {
        EngineBed bed = await EngineBed.OpenAsync(disk, time: time);
        await bed.WriteAsync([.. Enumerable.Range(0, 1000).SelectMany(i => new[] { (Web, (long)i, (double)i), (Db, i, i) })]);
        await bed.Engine.CompactAsync(CancellationToken.None);
        return bed;
    }
}
