using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Engine;

/// <summary>Idle series are evicted after two rotations. Their samples remain, and they can be written again.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class EngineIdleSeriesTests
{
    private static readonly LabelSet Busy = LabelSet.OfMetric("busy");
    private static readonly LabelSet Idle = LabelSet.OfMetric("idle");
    private static readonly TimeSpan MoreThanTheGrace = TimeSpan.FromSeconds(20);

    private readonly FakeTimeProvider _time = new();
    private int _writes;

    [Test]
    public async Task Rotation_SeriesIdleForTwo_IsEvictedAndFoundInBlocks()
    {
        await using EngineHarness harness = await OpenAsync(new InMemoryFileSystem());
        await harness.WriteAsync((Idle, 1, 1));

        await EvictIdleAsync(harness);

        Assert.That(harness.ReadAll()[Idle], Is.EqualTo(new Sample[] { new(1, 1) }));
        Assert.That(harness.ReadAll()[Busy], Has.Length.EqualTo(_writes));
    }

    [Test]
    public async Task Append_EvictedSeries_GetsANewSlotAndReadsAsOne()
    {
        var files = new InMemoryFileSystem();
        await using (EngineHarness harness = await OpenAsync(files))
        {
            await harness.WriteAsync((Idle, 1, 1));
            SeriesHandle before = harness.Engine.Appender.Resolve(Idle.Canonical);
            await EvictIdleAsync(harness);
            await harness.WriteAsync((Idle, 2, 2));

            Assert.That(harness.Engine.Appender.Resolve(Idle.Canonical), Is.Not.EqualTo(before));
            Assert.That(harness.ReadAll()[Idle], Is.EqualTo(new Sample[] { new(1, 1), new(2, 2) }));
        }

        await using EngineHarness again = await OpenAsync(files);
        Assert.That(again.ReadAll()[Idle], Is.EqualTo(new Sample[] { new(1, 1), new(2, 2) }));
    }

    [Test]
    public async Task Append_HandleOfAnEvictedSeries_RejectsTheWholeBatch()
    {
        await using EngineHarness harness = await OpenAsync(new InMemoryFileSystem());
        IAppender appender = harness.Engine.Appender;
        await harness.WriteAsync((Idle, 1, 1));
        SeriesHandle kept = appender.Resolve(Idle.Canonical);
        await EvictIdleAsync(harness);
        long forgettings = appender.Forgettings;
        Dictionary<LabelSet, Sample[]> before = harness.ReadAll();
        var batch = new WriteBatch(appender.ShardCount);
        batch.Add(appender.Resolve(Busy.Canonical), 1000, 1);
        batch.Add(kept, 1000, 1);

        Assert.That(appender.AreKnown([kept]), Is.False);
        Assert.That(() => appender.Append(batch), Throws.TypeOf<UnavailableException>().With.Message.Contains("was evicted"));
        Assert.That(appender.Forgettings, Is.EqualTo(forgettings + 2));
        Assert.That(harness.ReadAll(), Is.EqualTo(before));
    }

    [Test]
    public async Task Rotation_NoSeriesIdle_KeepsCachedHandlesValid()
    {
        await using EngineHarness harness = await OpenAsync(new InMemoryFileSystem());
        long reviewed = harness.Engine.Appender.ReviewHandles(since: 0).Moment;
        for (int rotation = 0; rotation < 3; rotation++)
        {
            await harness.WriteAsync((Busy, ++_writes, 1));
            await harness.Engine.CompactAsync(CancellationToken.None);
        }

        Assert.That(harness.Engine.Appender.ReviewHandles(reviewed).Trust, Is.EqualTo(HandleTrust.Full));
    }

    [Test]
    public async Task Rotation_SeriesResolvedButNotWritten_StaysForTwo()
    {
        await using EngineHarness harness = await OpenAsync(new InMemoryFileSystem());
        await harness.WriteAsync((Busy, ++_writes, 1), (Idle, 1, 1));
        await harness.Engine.CompactAsync(CancellationToken.None);
        SeriesHandle handle = harness.Engine.Appender.Resolve(Idle.Canonical);
        await CompactAsync(harness);
        await CompactAsync(harness);

        Assert.That(harness.Engine.Appender.AreKnown([handle]), Is.True);
    }

    [Test]
    public async Task Append_SeriesChurn_EvictsLongBeforeTheMemtableIsFull()
    {
        const int perTurn = 60_000;
        var options = new StorageOptions { WalSegmentBytes = 64 << 20 };
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), shards: 1, options, _time);
        for (int turn = 0; turn < 3; turn++)
        {
            for (int round = 0; round < 3; round++)
            {
                await WriteTurnAsync(harness, turn, perTurn, timestampNs: (turn * 3) + round);
            }
        }

        Assert.That(
            () =>
            {
                _time.Advance(MoreThanTheGrace);
                return harness.Engine.Statistics.HeadSeries;
            },
            Is.LessThanOrEqualTo(2 * perTurn).After(30_000, 20));
        Assert.That(harness.ReadAll(), Has.Count.EqualTo(3 * perTurn));
    }

    [TestCase(CrashSurvivors.SyncedOnly)]
    [TestCase(CrashSurvivors.Everything)]
    public async Task Crash_BeforeEachCallDuringChurn_KeepsAcknowledgedSamples(CrashSurvivors survivors)
    {
        var images = new List<(string Call, int Acknowledged, InMemoryFileSystem Disk)>();
        int acknowledged = 0;
        var disk = new InMemoryFileSystem();
        disk.BeforeCall = (call, path) => images.Add(($"{call} {path}", Volatile.Read(ref acknowledged), disk.Crash(survivors, images.Count)));
        await using (EngineHarness harness = await OpenAsync(disk))
        {
            for (int life = 0; life < 3; life++)
            {
                await harness.WriteAsync((Idle, life, life));
                Interlocked.Increment(ref acknowledged);
                await EvictIdleAsync(harness);
            }
        }

        disk.BeforeCall = null;
        Assert.That(images, Has.Count.GreaterThan(50));
        foreach ((string call, int written, InMemoryFileSystem image) in TestSize.Sample(images))
        {
            await using EngineHarness harness = await OpenAsync(image);
            Sample[] found = harness.ReadAll().GetValueOrDefault(Idle, []);
            Assert.That(found, Is.SupersetOf(Enumerable.Range(0, written).Select(life => new Sample(life, life))), $"after a crash before: {call}");
            Assert.That(found, Has.Length.LessThanOrEqualTo(written + 1), $"after a crash before: {call}");
        }
    }

    [Test]
    public async Task Read_DuringChurn_SeesEverySampleOnce()
    {
        await using EngineHarness harness = await OpenAsync(new InMemoryFileSystem());
        await harness.WriteAsync((Idle, 1, 1));
        bool isDone = false;
        Task[] readers = [.. Enumerable.Range(0, 2).Select(_ => Task.Run(() =>
        {
            int least = 0;
            while (!Volatile.Read(ref isDone))
            {
                Dictionary<LabelSet, Sample[]> all = harness.ReadAll();
                Assert.That(all[Idle], Is.EqualTo(new Sample[] { new(1, 1) }));
                int count = all.GetValueOrDefault(Busy, []).Length;
                Assert.That(count, Is.GreaterThanOrEqualTo(least));
                least = count;
            }
        }))];
        for (int round = 0; round < 30; round++)
        {
            await harness.WriteAsync([.. Enumerable.Range(0, 50).Select(i => (LabelSet.OfMetric("brief", ("i", $"{round}-{i}")), 5L, 1.0))]);
            await CompactAsync(harness);
        }

        Volatile.Write(ref isDone, true);
        await Task.WhenAll(readers);
        Assert.That(harness.ReadAll()[Busy], Has.Length.EqualTo(_writes));
        Assert.That(harness.Engine.Statistics.HeadSeries, Is.LessThan(500));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Resolve_HeapAboveTheLimit_RejectsNewSeriesAndEvictsIdleOnesWithinMinutes(bool hasSamples)
    {
        var files = new InMemoryFileSystem();
        var options = new StorageOptions { MemtableBytes = 1 << 20, WalSegmentBytes = 1 << 20, NewSeriesHeapLimit = 1 << 20 }; // no process is that small
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1, options, _time))
        {
            IAppender appender = harness.Engine.Appender;
            await harness.WriteAsync(hasSamples ? [(Idle, 1, 1)] : []);
            SeriesHandle busy = appender.Resolve(Busy.Canonical);
            Action flood = () => Array.ForEach([.. Enumerable.Range(0, 2000)], i => appender.Resolve(LabelSet.OfMetric($"new{i}").Canonical));
            Assert.That(flood, Throws.TypeOf<UnavailableException>().With.Message.Contains(nameof(StorageOptions.NewSeriesHeapLimit)));
            Assert.That(harness.Engine.Statistics.HeadSeries, Is.GreaterThan(100));

            for (int step = 0; step < 300 && harness.Engine.Statistics.HeadSeries > 1; step++)
            {
                Assert.That(appender.Resolve(Busy.Canonical), Is.EqualTo(busy));
                Assert.That(() => appender.Resolve(LabelSet.OfMetric("another").Canonical), Throws.TypeOf<UnavailableException>());
                _time.Advance(MoreThanTheGrace);
                await Task.Delay(step); // the flush loop runs on its own thread
            }

            Assert.That(harness.Engine.Statistics.HeadSeries, Is.EqualTo(1));
            await harness.WriteAsync((Busy, 2, 2));
        }

        await using EngineHarness again = await OpenAsync(files);
        Assert.That(again.ReadAll().Keys, Is.EquivalentTo(hasSamples ? [Idle, Busy] : new[] { Busy }));
    }

    private static async Task WriteTurnAsync(EngineHarness harness, int turn, int series, long timestampNs)
    {
        const int perBatch = 1000;
        for (int first = 0; first < series; first += perBatch)
        {
            await harness.WriteAsync(
                Durability.Os, [.. Enumerable.Range(first, perBatch).Select(i => (LabelSet.OfMetric("brief", ("i", $"{turn}-{i}")), timestampNs, 1.0))]);
        }
    }

    private Task<EngineHarness> OpenAsync(InMemoryFileSystem files) => EngineHarness.OpenAsync(files, shards: 1, time: _time);

    private async Task EvictIdleAsync(EngineHarness harness)
    {
        for (int rotation = 0; rotation < 3; rotation++)
        {
            await CompactAsync(harness);
        }

        Assert.That(() => harness.Engine.Statistics.HeadSeries, Is.EqualTo(1).After(10_000, 5), "only the active series remains");
    }

    // Rotates a memtable that contains the busy series, and runs the flush loop.
    private async Task CompactAsync(EngineHarness harness)
    {
        await harness.WriteAsync((Busy, ++_writes, 1));
        _time.Advance(MoreThanTheGrace);
        await harness.Engine.CompactAsync(CancellationToken.None);
    }
}
