using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Rollups;
using Tsdb.Model.Time;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Selecting;

/// <summary>Uses one sample per minute for 5 days, 4 of them complete, with hourly rollups and various retention periods.</summary>
public sealed class RollupSourceTests
{
    private const long HourNs = 3_600_000_000_000;
    private const long DayNs = 24 * HourNs;
    private const int FirstDay = 100;
    private static readonly LabelSet Series = LabelSet.OfMetric("m", ("env", "prod"));
    private static readonly IReadOnlyList<LabelMatcher> Prod = [new LabelMatcher(MatchType.Equal, "env", "prod")];

    private static readonly StorageOptions Options = new()
    {
        WalSyncInterval = TimeSpan.FromMinutes(1), // advancing the fake clock by days fires every timer tick
        RollupRules = [new RollupRule(Prod, TimeSpan.FromHours(1), TimeSpan.FromDays(20))],
    };

    private FakeTimeProvider _time = new();
    private InMemoryFileSystem _files = new();

    [SetUp]
    public void SetUp()
    {
        _time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(FirstDay + 5));
        _files = new InMemoryFileSystem();
    }

    [Test]
    public async Task Select_CompletedDays_AreReadAsRollups()
    {
        await using EngineHarness harness = await WriteAsync(Options);

        Assert.That(CountsOf(harness, HourNs), Is.EqualTo(Enumerable.Repeat(60.0, 5 * 24)));
        Assert.That(harness.Engine.Statistics.RollupBlocks, Is.EqualTo(1));
        Assert.That(harness.Engine.Series.Rollups!.Select(new SeriesSelection(Prod, TimeRange.All),
            new RollupWish(HourNs / 2, new RollupColumns(RollupColumn.Count)), default), Is.Null);
    }

    [Test]
    public async Task Select_WithShards_FindsRollupsInTheShardOfTheirSeries([Values] bool isOwnShard)
    {
        await using EngineHarness harness = await WriteAsync(Options);
        var shard = new VirtualShard((ushort)(SeriesPlacement.VirtualShardOf(Series.Canonical).Value ^ (isOwnShard ? 0 : 1)));

        using IRollupCursor cursor = SelectCounts(harness, HourNs, ShardSet.Of([shard]))!;

        Assert.That(cursor.MoveNext() ? cursor.Rollups.Length : 0, Is.EqualTo(isOwnShard ? 5 * 24 : 0));
    }

    [Test]
    public async Task Select_WithHistograms_UsesRawSamplesUntilTheyExpire()
    {
        await using EngineHarness harness = await WriteAsync(Options with { Retention = TimeSpan.FromDays(6) });
        await harness.WriteHistogramsAsync((LabelSet.OfMetric("h", ("env", "prod")), ((FirstDay + 4) * DayNs) + 1, AnyHistogram.Of(1)));
        using (IRollupCursor? exact = SelectCounts(harness, HourNs))
        {
            Assert.That(exact, Is.Null);
        }

        _time.Advance(TimeSpan.FromDays(4));
        await harness.Engine.CompactAsync(CancellationToken.None);

        using IRollupCursor? left = SelectCounts(harness, HourNs);
        Assert.That(left, Is.Not.Null, "only float rollups remain of the first days");
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Select_SomeDeleted_CountsRemainingSamples(bool isMerged)
    {
        await using EngineHarness harness = await WriteAsync(Options);
        var deleted = new TimeRange((FirstDay * DayNs) + (90 * HourNs / 60) + 1, (FirstDay * DayNs) + (150 * HourNs / 60));
        await harness.Engine.DeleteAsync([Prod], deleted, CancellationToken.None);
        if (isMerged)
        {
            await harness.WriteAsync((Series, (FirstDay * DayNs) + 1, 0));
            await harness.Engine.CompactAsync(CancellationToken.None);
        }

        Assert.That(CountsOf(harness, HourNs).Take(4), Is.EqualTo(new[] { isMerged ? 61.0 : 60, 30, 30, 60 }));
    }

    [Test]
    public async Task Select_SamplesExpired_UsesRollupsUntilTheyExpire()
    {
        await using EngineHarness harness = await WriteAsync(Options with { Retention = TimeSpan.FromDays(6) });
        _time.Advance(TimeSpan.FromDays(10));
        await harness.Engine.CompactAsync(CancellationToken.None);
        Assert.That(harness.Engine.Statistics.Blocks, Is.Zero);
        Assert.That(CountsOf(harness, HourNs).Take(4 * 24), Is.EqualTo(Enumerable.Repeat(60.0, 4 * 24)));

        await harness.Engine.DeleteAsync([Prod], new TimeRange((FirstDay * DayNs) + HourNs + 1, (FirstDay * DayNs) + HourNs + 1), CancellationToken.None);
        Assert.That(CountsOf(harness, HourNs), Has.Count.EqualTo((5 * 24) - 1), "a rollup with deleted samples is dropped if it cannot be rebuilt");

        _time.Advance(TimeSpan.FromDays(20));
        await harness.Engine.CompactAsync(CancellationToken.None);
        Assert.That(harness.Engine.Statistics.RollupBlocks, Is.Zero);
        Assert.That(_files.List("/data/blocks"), Is.Empty);
    }

    [Test]
    public async Task Select_ExpiredSamplesWith1MsLookback_HitsMemoryLimit()
    {
        await using EngineHarness harness = await WriteAsync(Options with { Retention = TimeSpan.FromDays(6) });
        _time.Advance(TimeSpan.FromDays(10));
        await harness.Engine.CompactAsync(CancellationToken.None);
        var account = new SmallAccount(1 << 20);
        var selection = new SeriesSelection(Prod, new TimeRange((FirstDay * DayNs) + 1, (FirstDay + 4) * DayNs))
        {
            ReachNs = HourNs / 3_600_000,
            Notes = new ReadingNotes(),
            Memory = account,
        };

        using (ISeriesCursor cursor = harness.Engine.Series.Select(selection, CancellationToken.None))
        {
            Assert.That(cursor.MoveNext, Throws.TypeOf<LimitExceededException>(), "there are 86 million such steps per day");
        }

        Assert.That(account.HeldBytes, Is.Zero);
    }

    [Test]
    public async Task Select_SamplesExpiredByRuleAndReclaimed_UsesRollups()
    {
        await using EngineHarness harness = await WriteAsync(Options with { RetentionRules = [new RetentionRule(Prod, TimeSpan.FromDays(6))] });
        await harness.WriteAsync((LabelSet.OfMetric("other"), (FirstDay * DayNs) + 1, 0));
        _time.Advance(TimeSpan.FromDays(10));
        await harness.Engine.CompactAsync(CancellationToken.None);
        Assert.That(harness.Engine.Statistics.BlockSamples, Is.EqualTo(1));

        await harness.WriteAsync((LabelSet.OfMetric("other"), (FirstDay * DayNs) + 2, 0));
        await harness.Engine.CompactAsync(CancellationToken.None);

        Assert.That(CountsOf(harness, HourNs), Is.EqualTo(Enumerable.Repeat(60.0, 5 * 24)));
    }

    [Test]
    public async Task Crash_DuringRollupAndAfterLateSamples_CountsAllWrites([Values] CrashSurvivors survivors)
    {
        var images = new List<(string Call, double FirstHour, InMemoryFileSystem Disk)>();
        await using (EngineHarness harness = await WriteAsync(Options, isCompacted: false))
        {
            double firstHour = 60;
            _files.BeforeCall = (call, path) => images.Add(($"{call} {path}", firstHour, _files.Crash(survivors, images.Count)));
            await harness.Engine.CompactAsync(CancellationToken.None);
            _files.BeforeCall = null;
            await harness.WriteAsync((Series, (FirstDay * DayNs) + 1, 0));
            firstHour++;
            _files.BeforeCall = (call, path) => images.Add(($"{call} {path}", firstHour, _files.Crash(survivors, images.Count)));
            await harness.Engine.CompactAsync(CancellationToken.None);
            _files.BeforeCall = null;
        }

        Assert.That(images.Count(image => image.Call.Contains("MANIFEST", StringComparison.Ordinal)), Is.GreaterThan(2));
        foreach ((string call, double firstHour, InMemoryFileSystem disk) in TestSize.Sample(images))
        {
            _time.Advance(TimeSpan.FromMilliseconds(1)); // avoids block id collisions: the random seed restarts on each open
            await using EngineHarness harness = await EngineHarness.OpenAsync(disk, shards: 1, Options, _time);
            IEnumerable<double> expected = Enumerable.Repeat(60.0, (5 * 24) - 1).Prepend(firstHour);
            if (harness.Engine.Statistics.RollupBlocks > 0)
            {
                Assert.That(CountsOf(harness, HourNs), Is.EqualTo(expected), $"after a crash before: {call}");
            }

            await harness.Engine.CompactAsync(CancellationToken.None);
            Assert.That(CountsOf(harness, HourNs), Is.EqualTo(expected), $"after a crash before: {call}, and a compaction");
            Assert.That(harness.Engine.Statistics.RollupBlocks, Is.EqualTo(1), $"after a crash before: {call}");
        }
    }

    private async Task<EngineHarness> WriteAsync(StorageOptions options, bool isCompacted = true)
    {
        EngineHarness harness = await EngineHarness.OpenAsync(_files, shards: 1, options, _time);
        await harness.WriteAsync([.. Enumerable.Range(1, 5 * 24 * 60).Select(minute => (Series, (FirstDay * DayNs) + (minute * HourNs / 60), (double)minute))]);
        if (isCompacted)
        {
            await harness.Engine.CompactAsync(CancellationToken.None);
        }

        return harness;
    }

    private static List<double> CountsOf(EngineHarness harness, long edgeNs)
    {
        using IRollupCursor cursor = SelectCounts(harness, edgeNs)!;
        var counts = new List<double>();
        while (cursor.MoveNext())
        {
            foreach (ref readonly Rollup rollup in cursor.Rollups)
            {
                counts.Add(rollup[RollupColumn.Count]);
            }
        }

        return counts;
    }

    private static IRollupCursor? SelectCounts(EngineHarness harness, long edgeNs, ShardSet? shards = null) => harness.Engine.Series.Rollups!.Select(
        new SeriesSelection(Prod, new TimeRange((FirstDay * DayNs) + 1, (FirstDay + 5) * DayNs)) { Shards = shards },
        new RollupWish(edgeNs, new RollupColumns(RollupColumn.Count)),
        CancellationToken.None);

    private sealed class SmallAccount(long maxBytes) : IMemoryAccount
    {
        public long HeldBytes { get; private set; }

        public void Take(long bytes) =>
            HeldBytes = HeldBytes + bytes <= maxBytes ? HeldBytes + bytes : throw new LimitExceededException("A reader would hold too much", maxBytes, "none");

        public void Give(long bytes) => HeldBytes -= bytes;
    }
}
