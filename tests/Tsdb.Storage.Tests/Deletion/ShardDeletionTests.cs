using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Rollups;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Replication;
using Tsdb.Storage.Wal.Format;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Deletion;

/// <summary>A deletion with a shard set removes the series of these virtual shards, and no others.</summary>
internal sealed class ShardDeletionTests
{
    private static readonly ShardSet Lower = Shards(0, 512);
    private static readonly LabelSet[] All = [.. Enumerable.Range(0, 60).Select(i => LabelSet.OfMetric("up", ("host", $"h{i}"), ("odd", $"{i % 2}")))];
    private static readonly LabelSet[] Kept = [.. All.Where(series => !IsIn(Lower, series))];
    private static readonly LabelMatcher[] IsOdd = [new(MatchType.Equal, "odd", "1")];

    [Test]
    public async Task Delete_Shards_StaysDeletedThroughACrashAndCompaction([Values] bool inBlocks, [Values] bool withMatcher)
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await BedAsync(disk, inBlocks);
        LabelSet[] expected = [.. All.Where(series => !IsIn(Lower, series) || (withMatcher && series["odd"] == "0"))];

        await DeleteAsync(harness, Lower, TimeRange.All, withMatcher ? IsOdd : []);

        Assert.That(harness.ReadAll().Keys, Is.EquivalentTo(expected));
        LabelSet again = All.Except(expected).First();
        await harness.WriteAsync((again, 2, 7));
        await using EngineHarness restarted = await EngineHarness.OpenAsync(disk.Crash());
        Assert.That(restarted.ReadAll().Keys, Is.EquivalentTo(expected.Append(again)));
        await restarted.Engine.CompactAsync(CancellationToken.None);
        await restarted.Engine.ReclaimAsync(CancellationToken.None);
        Assert.That(restarted.ReadAll().Keys, Is.EquivalentTo(expected.Append(again)));
        Assert.That((restarted.Engine.Statistics.BlockSamples, restarted.Engine.Statistics.Tombstones), Is.EqualTo(((expected.Length * 3L) + 1, 0)));
    }

    [Test]
    public async Task Delete_SeveralSetsAndRanges_AddUp([Values] bool inBlocks)
    {
        await using EngineHarness harness = await BedAsync(new InMemoryFileSystem(), inBlocks);

        await DeleteAsync(harness, Shards(0, 256), new TimeRange(1, 1));
        await DeleteAsync(harness, Shards(256, 256), new TimeRange(1, 1));
        await DeleteAsync(harness, Shards(256, 512), new TimeRange(2, 2));
        await DeleteAsync(harness, shards: null, new TimeRange(3, 3), IsOdd);

        IEnumerable<(LabelSet, long)> expected =
            from series in All
            from time in new long[] { 1, 2, 3 }
            where !(time == 1 ? IsIn(Lower, series) : time == 2 ? IsIn(Shards(256, 512), series) : series["odd"] == "1")
            select (series, time);
        Assert.That(harness.ReadAll().SelectMany(series => series.Value.Select(sample => (series.Key, sample.TimestampNs))), Is.EquivalentTo(expected));
    }

    [Test]
    public async Task Delete_NothingMatches_IsRecordedOnlyForWholeShards()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());

        await DeleteAsync(harness, Lower, TimeRange.All, IsOdd);
        await DeleteAsync(harness, Shards(0, 0), TimeRange.All);
        Assert.That(harness.Engine.Log.Deletions, Is.Empty);

        await DeleteAsync(harness, Lower, TimeRange.All);
        Assert.That(harness.Engine.Log.Deletions.Single().Shards, Is.EqualTo(Lower));
    }

    [Test]
    public async Task Delete_Shards_RemovesTheirExemplarsAndCardinality()
    {
        await using EngineHarness harness = await BedAsync(new InMemoryFileSystem(), inBlocks: false);
        Array.ForEach(All, series => harness.Engine.Stored.Exemplars.Add(series.Canonical, LabelSet.Of(("trace_id", "a")).Canonical, 1, 1));

        await DeleteAsync(harness, Lower, TimeRange.All);

        Assert.That(harness.Engine.Stored.Exemplars.Select([[]], TimeRange.All), Has.Count.EqualTo(Kept.Length));
        Assert.That(harness.Engine.ReadCardinality(1, CancellationToken.None).SeriesCount, Is.EqualTo(Kept.Length));
    }

    [Test]
    public async Task Delete_Shards_RemovesEveryRollupColumnOfTheirSeries()
    {
        const long hourNs = 3600 * Timestamps.NsPerSecond;
        var disk = new InMemoryFileSystem();
        var options = new StorageOptions { WalSegmentBytes = 1 << 20, RollupRules = [new RollupRule(IsOdd, TimeSpan.FromHours(1), Retention: null)] };
        await using EngineHarness harness = await EngineHarness.OpenAsync(
            disk, options: options, time: new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(3)));
        await harness.WriteAsync([.. All.SelectMany(series => Enumerable.Range(1, 71).Select(hour => (series, hour * hourNs, (double)hour)))]);
        await harness.Engine.CompactAsync(CancellationToken.None);
        int columns = Enum.GetValues<Model.Rollups.RollupColumn>().Length;
        Assert.That(RollupRows(), Is.Not.Empty.And.All.EqualTo((30 * columns) + 1), "including the row that records rollup coverage");

        await DeleteAsync(harness, Lower, TimeRange.All);
        await harness.Engine.ReclaimAsync(CancellationToken.None);

        Assert.That(RollupRows(), Is.Not.Empty.And.All.EqualTo((Kept.Count(series => series["odd"] == "1") * columns) + 1));

        int[] RollupRows() =>
        [
            .. disk.List("/data/blocks").Select(id => BlockMetaFile.Read(disk, $"/data/blocks/{id}/meta.json"))
                .Where(meta => meta.RollupNs > 0).Select(meta => meta.SeriesCount),
        ];
    }

    [Test]
    public void SeriesOf_AnyColumn_DropsOnlyItsLabel([Values] Model.Rollups.RollupColumn column)
    {
        byte[] row = [.. All[0].Canonical, .. RollupLabel.Of(column)];

        Assert.That(RollupLabel.SeriesOf(row).ToArray(), Is.EqualTo(All[0].Canonical.ToArray()));
    }

    [Test]
    public async Task Delete_Shards_ReachesAReplicaAndTheFootprint()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness source = await BedAsync(disk, inBlocks: true);
        await using Follower follower = await Follower.CreateAsync(disk, source, shards: 3);
        WalPosition[] before = follower.Positions;

        await DeleteAsync(source, Lower, TimeRange.All);
        await source.Engine.SyncAsync(CancellationToken.None);

        Assert.That(WalFootprint.Read(source.Engine.Log, before).Selections.Single().Shards, Is.EqualTo(Lower));
        await follower.CatchUpAsync();
        Assert.That(follower.Bed.ReadAll().Keys, Is.EquivalentTo(Kept));
    }

    private static ShardSet Shards(int first, int count) => ShardSet.Of(Enumerable.Range(first, count).Select(shard => new VirtualShard((ushort)shard)));

    private static bool IsIn(ShardSet shards, LabelSet series) => shards.Contains(SeriesPlacement.VirtualShardOf(series.Canonical));

    private static Task DeleteAsync(EngineHarness harness, ShardSet? shards, TimeRange range, params LabelMatcher[] matchers) =>
        harness.Engine.DeleteStoredAsync([matchers], range, shards, CancellationToken.None);

    private static async Task<EngineHarness> BedAsync(InMemoryFileSystem disk, bool inBlocks)
    {
        EngineHarness harness = await EngineHarness.OpenAsync(disk);
        await harness.WriteAsync([.. All.SelectMany(series => Enumerable.Range(1, 3).Select(time => (series, (long)time, (double)time)))]);
        if (inBlocks)
        {
            await harness.Engine.CompactAsync(CancellationToken.None);
        }

        return harness;
    }
}
