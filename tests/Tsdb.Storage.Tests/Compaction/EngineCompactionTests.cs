using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Compaction;

/// <summary>Compaction changes how samples are stored, but not which samples exist.</summary>
public sealed class EngineCompactionTests
{
    private const long HourNs = 3_600_000_000_000;
    private static readonly LabelSet CpuA = LabelSet.OfMetric("cpu", ("host", "a"));
    private static readonly LabelSet CpuB = LabelSet.OfMetric("cpu", ("host", "b"));

    [Test]
    public async Task Compact_SeveralTimes_LeavesOneBlockAndTheLatestSamples()
    {
        var files = new InMemoryFileSystem();
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files))
        {
            for (int round = 0; round < 4; round++)
            {
                await harness.WriteAsync((CpuA, 5, round), (CpuA, 100 + round, round), (CpuB, 200 - round, round));
                await harness.Engine.CompactAsync(CancellationToken.None);
                Assert.That(harness.Engine.Statistics.Blocks, Is.EqualTo(1));
            }
        }

        await using EngineHarness reopened = await EngineHarness.OpenAsync(files);
        Assert.That(reopened.ReadAll()[CpuA], Is.EqualTo(new Sample[] { new(5, 3), new(100, 0), new(101, 1), new(102, 2), new(103, 3) }));
        Assert.That(reopened.ReadAll()[CpuB], Is.EqualTo(new Sample[] { new(197, 3), new(198, 2), new(199, 1), new(200, 0) }));
        Assert.That(files.List("/data/blocks"), Has.Count.EqualTo(1), "the input blocks must be deleted");
        Assert.That(files.DirectoryExists("/data/quarantine"), Is.False);
    }

    [Test]
    public async Task Compact_LateSamplesOfEarlierDays_LeavesOneBlockAWindow()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), shards: 1);
        await harness.WriteAsync((CpuA, 100 * 24 * HourNs, 1));
        await harness.Engine.CompactAsync(CancellationToken.None);
        await harness.WriteAsync((CpuA, 100 * 24 * HourNs, 2), (CpuA, 5 * 24 * HourNs, 3), (CpuA, 3000 * 24 * HourNs, 4));
        await harness.Engine.CompactAsync(CancellationToken.None);

        Assert.That(harness.ReadAll()[CpuA].Select(sample => sample.Value), Is.EqualTo(new[] { 3.0, 2, 4 }));
        Assert.That(harness.Engine.Statistics.Blocks, Is.EqualTo(2));
    }

    [Test]
    public async Task Compact_WithOpenCursor_CursorKeepsReading()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        await harness.WriteAsync((CpuA, 1, 1));
        await harness.Engine.CompactAsync(CancellationToken.None);
        using Model.Reading.ISeriesCursor cursor = harness.Engine.Series.Select(new([], Model.Time.TimeRange.All), CancellationToken.None);
        await harness.WriteAsync((CpuB, 1, 2));
        await harness.Engine.CompactAsync(CancellationToken.None);

        Assert.That(cursor.MoveNext() && cursor.Columns.MoveNext(), Is.True);
        var values = new double[1];
        cursor.Columns.Read(new long[1], values);
        Assert.That(values, Is.EqualTo(new[] { 1.0 }));
        Assert.That(cursor.MoveNext(), Is.False);
    }

    [TestCase(FileCall.CreateFile)]
    [TestCase(FileCall.Rename)]
    [TestCase(FileCall.Write)]
    [TestCase(FileCall.Sync)]
    [TestCase(FileCall.SyncDirectory)]
    public async Task Compact_AnyFileCallFails_ReportsErrorAndLosesNothing(FileCall call)
    {
        var memory = new InMemoryFileSystem();
        var files = new FaultyFileSystem(memory);
        Dictionary<LabelSet, Sample[]> before;
        int failures = 0;
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files))
        {
            await harness.WriteAsync((CpuA, 1, 1), (CpuB, 1, 1));
            await harness.Engine.CompactAsync(CancellationToken.None);
            await harness.WriteAsync((CpuA, 2, 2), (CpuB, 1, 2));
            before = harness.ReadAll();
            int left = 0;
            files.BeforeCall = (made, path) =>
            {
                bool isCompactionCall = made == call && !path.Contains("wal", StringComparison.Ordinal) && harness.Engine.Statistics.HeadSamples == 0
                    && !path.EndsWith(".check", StringComparison.Ordinal); // whose writes may fail without an error
                if (isCompactionCall && Interlocked.Decrement(ref left) == 0)
                {
                    throw new IOException("injected");
                }
            };
            do
            {
                Volatile.Write(ref left, ++failures);
                Assert.That(harness.ReadAll(), Is.EqualTo(before));
            }
            while (!await TryCompactAsync(harness));
            Assert.That(harness.Engine.Statistics.Blocks, Is.EqualTo(1));
        }

        files.BeforeCall = null;
        await using EngineHarness reopened = await EngineHarness.OpenAsync(memory);
        Assert.That(reopened.ReadAll(), Is.EqualTo(before));
        Assert.That(failures, Is.GreaterThan(1), "no failure was injected into the compaction");
    }

    [Test]
    public async Task Compact_ConcurrentFlush_CompactsOnlyEarlierBlocks()
    {
        var files = new FaultyFileSystem(new InMemoryFileSystem());
        await using EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1);
        await harness.WriteAsync((CpuA, 0, 0));
        long last = 0;
        files.BeforeCall = (call, path) =>
        {
            bool isCompactionCall = call == FileCall.CreateFile && path.EndsWith(BlockNames.Chunks, StringComparison.Ordinal)
                && harness.Engine.Statistics.HeadSamples == 0;
            if (isCompactionCall && last == 0)
            {
                for (int before = harness.Engine.Statistics.Blocks; harness.Engine.Statistics.Blocks == before;)
                {
                    harness.WriteAsync([.. Enumerable.Range(0, 10_000).Select(_ => (CpuA, ++last, Math.Sqrt(last)))]).Wait();
                }
            }
        };

        await harness.Engine.CompactAsync(CancellationToken.None);

        Assert.That(harness.Engine.Statistics.Blocks, Is.GreaterThanOrEqualTo(2), "blocks flushed later are not compacted");
    }

    [Test]
    public async Task Dispose_CompactionInFlight_WaitsForItToStop()
    {
        var files = new FaultyFileSystem(new InMemoryFileSystem());
        EngineHarness harness = await EngineHarness.OpenAsync(files);
        await harness.WriteAsync((CpuA, 1, 1));
        using var isCompacting = new SemaphoreSlim(0);
        using var mayContinue = new SemaphoreSlim(0);
        int merges = 0;
        files.BeforeCall = (call, path) =>
        {
            bool isCompactionCall = call == FileCall.CreateFile && path.Contains("tmp-", StringComparison.Ordinal)
                && harness.Engine.Statistics.HeadSamples == 0;
            if (isCompactionCall && Interlocked.Increment(ref merges) == 1)
            {
                isCompacting.Release();
                mayContinue.Wait();
            }
        };
        Task compacting = harness.Engine.CompactAsync(CancellationToken.None);
        await isCompacting.WaitAsync();

        Task closing = harness.DisposeAsync().AsTask();
        for (int i = 0; i < 50_000 && !closing.IsCompleted; i++)
        {
            await Task.Yield();
        }

        bool isClosedTooSoon = closing.IsCompleted;
        mayContinue.Release();
        Assert.That(async () => await compacting, Throws.TypeOf<UnavailableException>().With.Message.Contains("closing"));
        await closing;
        Assert.That(isClosedTooSoon, Is.False, "blocks were released during their compaction");
    }

    [Test]
    public async Task Retention_BlocksThatExpired_AreDeleted()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(1));
        var files = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1, new StorageOptions { Retention = TimeSpan.FromHours(2) }, time);
        await harness.WriteAsync((CpuA, 24 * HourNs, 1));
        await harness.Engine.CompactAsync(CancellationToken.None);
        time.Advance(TimeSpan.FromHours(3));

        await harness.Engine.CompactAsync(CancellationToken.None);

        Assert.That(harness.Engine.Statistics.Blocks, Is.Zero);
        Assert.That(files.List("/data/blocks"), Is.Empty);
    }

    [Test]
    public async Task RetentionBytes_Exceeded_DeletesOldestBlocks()
    {
        const int Days = 8;
        var random = new Random(1);
        var options = new StorageOptions { RetentionBytes = 1 << 20 };
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), shards: 1, options);
        for (int day = 0; day < Days; day++)
        {
            await harness.WriteAsync([.. Enumerable.Range(0, 30_000).Select(i => (CpuA, (day * 24 * HourNs) + i, random.NextDouble()))]);
            await harness.Engine.CompactAsync(CancellationToken.None);
        }

        await harness.Engine.CompactAsync(CancellationToken.None); // retention ran before the last block was written

        Sample[] kept = harness.ReadAll()[CpuA];
        int keptDays = kept.Length / 30_000;
        Assert.That(harness.Engine.Statistics.BlockBytes, Is.LessThanOrEqualTo(1 << 20));
        Assert.That(keptDays, Is.InRange(3, Days - 1));
        Assert.That(kept, Has.Length.EqualTo(keptDays * 30_000), "only whole days are retained");
        Assert.That(kept[0].TimestampNs, Is.EqualTo((Days - keptDays) * 24 * HourNs), "the latest days are retained");
    }

    [Test]
    public async Task Loop_BlocksThatExpire_AreDeleted()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(1));
        var files = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1, new StorageOptions { Retention = TimeSpan.FromHours(2) }, time);
        await harness.WriteAsync((CpuA, 24 * HourNs, 1));
        await harness.Engine.CompactAsync(CancellationToken.None);
        await AdvanceUntilAsync(time, () => harness.Engine.Statistics.Blocks == 0);

        Assert.That(harness.ReadAll(), Is.Empty);
    }

    [Test]
    public async Task Loop_SeveralFlushes_CompactsWithoutChangingSamples()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(1));
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), shards: 1, time: time);
        for (int i = 0; i < CompactionPicker.FanIn; i++)
        {
            await harness.WriteAsync((CpuA, 1, i), (CpuA, 100 + i, i));
            await AdvanceUntilAsync(time, () => harness.Engine.Statistics.HeadSamples == 0);
        }

        await AdvanceUntilAsync(time, () => harness.Engine.Statistics.Blocks == 1);

        Assert.That(
            harness.ReadAll()[CpuA],
            Is.EqualTo(Enumerable.Range(0, CompactionPicker.FanIn).Select(i => new Sample(100 + i, i)).Prepend(new Sample(1, CompactionPicker.FanIn - 1))));
    }

    private static async Task AdvanceUntilAsync(FakeTimeProvider time, Func<bool> isReached)
    {
        while (!isReached())
        {
            time.Advance(TimeSpan.FromHours(1));
            await Task.Yield();
        }
    }

    private static async Task<bool> TryCompactAsync(EngineHarness harness)
    {
        try
        {
            await harness.Engine.CompactAsync(CancellationToken.None);
            return true;
        }
        catch (UnavailableException)
        {
            return false;
        }
    }
}
