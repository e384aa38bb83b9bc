using Tsdb.Model.Errors;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Metadata;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Wal;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Snapshots;

/// <summary>A snapshot is a data directory with all data that existed when it was requested, unaffected by later changes to its source.</summary>
[TestFixture]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class SnapshotTests
{
    private static readonly LabelSet CpuA = LabelSet.OfMetric("cpu", ("host", "a"));
    private static readonly LabelSet CpuB = LabelSet.OfMetric("cpu", ("host", "b"));
    private static readonly LabelSet Latency = LabelSet.OfMetric("latency");

    private readonly InMemoryFileSystem _disk = new();

    [Test]
    public async Task Snapshot_BlocksAndMemory_OpensWithAllOfIt()
    {
        string snapshot;
        await using (EngineHarness harness = await EngineHarness.OpenAsync(_disk))
        {
            harness.Engine.Metadata.Set("cpu"u8, MetricType.Gauge, "Load."u8, ""u8);
            await harness.Engine.Metadata.SaveAsync(CancellationToken.None);
            await harness.WriteAsync((CpuA, 1, 1), (CpuA, 2, double.NaN), (CpuB, 1, -0.0));
            await harness.WriteHistogramsAsync((Latency, 1, AnyHistogram.Of(1)));
            await harness.Engine.CompactAsync(CancellationToken.None);
            await harness.WriteAsync((CpuA, 1, 7), (CpuB, 3, 3));
            await harness.WriteHistogramsAsync((Latency, 2, AnyHistogram.Of(2)));

            snapshot = await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);
        }

        await using EngineHarness opened = await EngineHarness.OpenAsync(_disk, folder: snapshot);
        Dictionary<LabelSet, Sample[]> floats = opened.ReadAll();
        Assert.That(floats[CpuA], Is.EqualTo(new Sample[] { new(1, 7), new(2, double.NaN) }));
        Assert.That(floats[CpuB]
            .Select(sample => BitConverter.DoubleToInt64Bits(sample.Value)), Is.EqualTo(new[] { long.MinValue, BitConverter.DoubleToInt64Bits(3) }));
        HistogramSample[] histograms = opened.ReadHistograms()[Latency];
        Assert.That(histograms, Is.EqualTo(new HistogramSample[] { new(1, AnyHistogram.Of(1)), new(2, AnyHistogram.Of(2)) }));
        Assert.That(opened.Engine.Metadata.List().Select(family => family.Help), Is.EqualTo(new[] { "Load." }));
    }

    [Test]
    public async Task Snapshot_AfterDeletions_OmitsThemAndAcceptsRewrites()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(_disk);
        await harness.WriteAsync((CpuA, 1, 1), (CpuA, 2, 2), (CpuB, 1, 1));
        await harness.Engine.CompactAsync(CancellationToken.None);
        await harness.WriteAsync((CpuA, 3, 3), (CpuB, 3, 3));
        LabelMatcher ofA = new(MatchType.Equal, "host", "a");
        await harness.Engine.DeleteAsync([[ofA]], new TimeRange(2, 3), CancellationToken.None);
        Dictionary<LabelSet, Sample[]> before = harness.ReadAll();
        string snapshot = await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);

        await using EngineHarness opened = await EngineHarness.OpenAsync(_disk, folder: snapshot);
        Assert.That(before[CpuA], Is.EqualTo(new Sample[] { new(1, 1) }));
        Assert.That(opened.ReadAll(), Is.EqualTo(before));
        await opened.WriteAsync((CpuA, 3, 7));
        await opened.Engine.CompactAsync(CancellationToken.None);
        Assert.That(opened.ReadAll()[CpuA], Is.EqualTo(new Sample[] { new(1, 1), new(3, 7) }));
    }

    [Test]
    public async Task Snapshot_SourceChanges_IsUnaffected()
    {
        string snapshot;
        Dictionary<LabelSet, Sample[]> before;
        await using (EngineHarness harness = await EngineHarness.OpenAsync(_disk, shards: 1))
        {
            await harness.WriteAsync((CpuA, 1, 1));
            await harness.Engine.CompactAsync(CancellationToken.None);
            await WriteMuchAsync(harness, from: 2);
            before = harness.ReadAll();
            snapshot = await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);
            for (int round = 1; round <= 3; round++)
            {
                await WriteMuchAsync(harness, from: round * 1_000_000);
                await harness.Engine.CompactAsync(CancellationToken.None);
            }
        }

        await using EngineHarness opened = await EngineHarness.OpenAsync(_disk, folder: snapshot, shards: 1);
        Assert.That(opened.ReadAll(), Is.EqualTo(before));
    }

    [Test]
    public async Task Snapshot_OpenedAndWrittenTo_LeavesTheSourceUnchanged()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(_disk);
        await harness.WriteAsync((CpuA, 1, 1));
        string snapshot = await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);
        await using (EngineHarness opened = await EngineHarness.OpenAsync(_disk, folder: snapshot))
        {
            await opened.WriteAsync((CpuA, 1, 2), (CpuB, 1, 1));
            await opened.Engine.CompactAsync(CancellationToken.None);
        }

        await harness.WriteAsync((CpuA, 2, 2));
        await using EngineHarness crashed = await EngineHarness.OpenAsync(_disk.Crash());
        Assert.That(crashed.ReadAll()[CpuA], Is.EqualTo(new Sample[] { new(1, 1), new(2, 2) }));
        Assert.That(crashed.ReadAll(), Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Snapshot_IdleDatabase_AddsNothingToIt()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(_disk);
        await harness.WriteAsync((CpuA, 1, 1), (CpuB, 1, 1));
        await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);
        string[] before = [.. Files("/data")];
        for (int i = 0; i < 3; i++)
        {
            await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);
        }

        Assert.That(Files("/data"), Is.EqualTo(before));
        Assert.That(_disk.List("/data/snapshots"), Has.Count.EqualTo(4));
    }

    [Test]
    public async Task Snapshot_WithoutMemory_HoldsTheBlocksAlone()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(_disk);
        await harness.WriteAsync((CpuA, 1, 1));
        await harness.Engine.CompactAsync(CancellationToken.None);
        await harness.WriteAsync((CpuA, 2, 2), (CpuB, 2, 2));
        string snapshot = await harness.Engine.SnapshotAsync(withMemory: false, CancellationToken.None);

        await using EngineHarness opened = await EngineHarness.OpenAsync(_disk, folder: snapshot);
        await opened.WriteAsync((CpuA, 3, 3));
        Assert.That(opened.ReadAll()[CpuA], Is.EqualTo(new Sample[] { new(1, 1), new(3, 3) }));
        Assert.That(opened.ReadAll(), Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Snapshot_DiskWithoutLinks_HoldsCopies()
    {
        var files = new FaultyFileSystem(_disk) { HasLinks = false };
        await using EngineHarness harness = await EngineHarness.OpenAsync(files);
        await harness.WriteAsync((CpuA, 1, 1));
        await harness.Engine.CompactAsync(CancellationToken.None);
        await harness.WriteAsync((CpuA, 2, 2));
        string snapshot = await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);

        await using EngineHarness opened = await EngineHarness.OpenAsync(_disk.Crash(), folder: snapshot);
        Assert.That(opened.ReadAll()[CpuA], Is.EqualTo(new Sample[] { new(1, 1), new(2, 2) }));
    }

    [Test]
    public async Task Snapshot_ConcurrentCompaction_KeepsTheOriginalBlocks()
    {
        var files = new FaultyFileSystem(_disk);
        await using EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1);
        await harness.WriteAsync((CpuA, 1, 1));
        await harness.Engine.CompactAsync(CancellationToken.None);
        string block = "/data/blocks/" + _disk.List("/data/blocks")[0];
        int links = 0;
        files.BeforeCall = (call, path) =>
        {
            if (call == FileCall.Link && path.StartsWith(block, StringComparison.Ordinal) && Interlocked.Increment(ref links) == 1)
            {
                // On another thread, as in production. The snapshot has chosen its blocks, and none of them may be deleted.
                Task.Run(async () =>
                {
                    await harness.WriteAsync((CpuA, 2, 2));
                    await harness.Engine.CompactAsync(CancellationToken.None);
                }).GetAwaiter().GetResult();
            }
        };
        string snapshot = await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);
        files.BeforeCall = null;

        Assert.That(links, Is.EqualTo(4));
        Assert.That(_disk.DirectoryExists(block), Is.False, "compaction must eventually delete the block");
        await using EngineHarness opened = await EngineHarness.OpenAsync(_disk, folder: snapshot, shards: 1);
        Assert.That(opened.ReadAll()[CpuA], Is.EqualTo(new Sample[] { new(1, 1) }));
    }

    [Test]
    public async Task Snapshot_WhileOthersWriteFlushAndMerge_HoldsAllThatWasAcknowledged()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(_disk);
        using var stop = new CancellationTokenSource();
        int acknowledged = 0;
        Task writer = Task.Run(async () =>
        {
            for (int i = 1; !stop.IsCancellationRequested; i++)
            {
                await harness.WriteAsync((CpuA, i, i), (CpuB, i, i));
                Volatile.Write(ref acknowledged, i);
            }
        });
        Task merger = Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                await harness.Engine.CompactAsync(CancellationToken.None);
            }
        });
        var snapshots = new List<(string Folder, int Acknowledged)>();
        for (int i = 0; i < 30; i++)
        {
            int before = Volatile.Read(ref acknowledged);
            snapshots.Add((await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None), before));
        }

        await stop.CancelAsync();
        await Task.WhenAll(writer, merger);
        foreach ((string folder, int least) in snapshots)
        {
            await using EngineHarness opened = await EngineHarness.OpenAsync(_disk, folder: folder);
            Dictionary<LabelSet, Sample[]> found = opened.ReadAll();
            foreach (LabelSet labels in (LabelSet[])[CpuA, CpuB])
            {
                Sample[] samples = found.GetValueOrDefault(labels, []);
                Assert.That(samples, Has.Length.GreaterThanOrEqualTo(least), folder);
                Assert.That(samples, Is.EqualTo(Enumerable.Range(1, samples.Length).Select(i => new Sample(i, i))), folder);
            }
        }
    }

    [TestCase(FileCall.CreateDirectory)]
    [TestCase(FileCall.CreateFile)]
    [TestCase(FileCall.Link)]
    [TestCase(FileCall.Write)]
    [TestCase(FileCall.Sync)]
    [TestCase(FileCall.Rename)]
    [TestCase(FileCall.SyncDirectory)]
    public async Task Snapshot_AnyCallFails_ThrowsAndLeavesNothing(FileCall call)
    {
        var files = new FaultyFileSystem(_disk);
        await using EngineHarness harness = await EngineHarness.OpenAsync(files);
        await harness.WriteAsync((CpuA, 1, 1), (CpuB, 1, 1));
        await harness.Engine.CompactAsync(CancellationToken.None);
        await harness.WriteAsync((CpuA, 2, 2), (CpuB, 2, 2));
        await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);
        int left = 0;
        int failures = 0;
        files.BeforeCall = (made, path) =>
        {
            if (made == call && path.Contains("snapshots", StringComparison.Ordinal) | call == FileCall.Link && Interlocked.Decrement(ref left) == 0)
            {
                throw new DiskFullException(path);
            }
        };
        Volatile.Write(ref left, ++failures);
        while (await TrySnapshotAsync(harness) is { } failure)
        {
            Assert.That(failure.Message, Does.Contain("The snapshot could not be created"));
            Assert.That(_disk.List("/data/snapshots"), Has.Count.EqualTo(1));
            Volatile.Write(ref left, ++failures);
        }

        Assert.That(failures, Is.GreaterThan(1), "no failure was injected");
    }

    [Test]
    public async Task Snapshot_FullDisk_FailsAndTheEngineRecovers()
    {
        var files = new FaultyFileSystem(_disk);
        await using EngineHarness harness = await EngineHarness.OpenAsync(files);
        await harness.WriteAsync((CpuA, 1, 1));
        files.IsFull = true;
        Assert.That(async () =>
            await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None), Throws.TypeOf<UnavailableException>().With.Message.Contains("full"));
        Assert.That(harness.ReadAll()[CpuA], Has.Length.EqualTo(1));

        files.IsFull = false;
        string? snapshot = null;
        while (snapshot is null)
        {
            try
            {
                snapshot = await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);
            }
            catch (UnavailableException)
            {
                await Task.Yield(); // the WAL retries every 100 ms
            }
        }

        await harness.WriteAsync((CpuA, 2, 2));
        await using EngineHarness opened = await EngineHarness.OpenAsync(_disk, folder: snapshot);
        Assert.That(opened.ReadAll()[CpuA], Has.Length.EqualTo(1));
    }

    [Test]
    public async Task Snapshot_LastWalSegmentCorrupt_IsCorruptionNotATornTail()
    {
        string snapshot;
        await using (EngineHarness harness = await EngineHarness.OpenAsync(_disk, shards: 1))
        {
            await harness.WriteAsync((CpuA, 1, 1));
            Task<string> making = harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);
            await harness.WriteAsync((CpuA, 2, 2));
            snapshot = await making;
        }

        string log = snapshot + "/wal/0000";
        string segment = WalSegmentName.PathOf(log, WalSegmentName.List(_disk, log)[^2]);
        byte[] bytes = _disk.ReadAllBytes(segment);
        bytes[^1] ^= 1;
        _disk.WriteAllBytes(segment, bytes);
        (WalReplayResult result, _, _) = TestLog.Look(_disk, firstSegment: 1, directory: log);
        Assert.That((result.Quarantined.Count, result.TornBytes), Is.EqualTo((1, 0L)));
    }

    private static async Task<UnavailableException?> TrySnapshotAsync(EngineHarness harness)
    {
        try
        {
            await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);
            return null;
        }
        catch (UnavailableException failure)
        {
            return failure;
        }
    }

    // About 90 KB of WAL, with incompressible values.
    private static Task WriteMuchAsync(EngineHarness harness, long from)
    {
        var random = new Random(3);
        return harness.WriteAsync([.. Enumerable.Range(0, 10_000).Select(i => (CpuB, from + i, random.NextDouble()))]);
    }

    // Name and length of every file, snapshots aside.
    private IEnumerable<string> Files(string folder) =>
        from name in _disk.List(folder)
        let path = $"{folder}/{name}"
        where name != "snapshots"
        from file in _disk.FileExists(path) ? [$"{path}: {_disk.ReadAllBytes(path).Length} bytes"] : Files(path)
        select file;
}
