using Tsdb.Model.Writing;
using Tsdb.Storage.Tests.Wal.Replay;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;
using Tsdb.Storage.Wal.Writing;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Wal.Writing;

/// <summary>Simulates a crash before each disk change, and requires every acknowledged batch and no unsent one.</summary>
[TestFixture]
internal sealed class WalCrashTests
{
    private const ulong Batches = 40;
    private const int BatchesOfGeneration = 10;

    [Test]
    public async Task Writing_StopAtEachCall_KeepsAcknowledgedBatches([Values] CrashSurvivors survivors)
    {
        var disk = new InMemoryFileSystem();
        disk.CreateDirectory("/data");
        List<(InMemoryFileSystem Image, ulong Acknowledged)> images = await RunAndTakeImages(disk, survivors, _ => Scenario(disk));
        Assert.That(images, Has.Count.GreaterThan((int)Batches));
        foreach ((InMemoryFileSystem image, ulong acknowledged) in images)
        {
            RequireAcknowledged(image, acknowledged);
        }
    }

    [Test]
    public async Task Releasing_StopAtEachCall_KeepsAcknowledgedBatches([Values] CrashSurvivors survivors)
    {
        var disk = new InMemoryFileSystem();
        disk.CreateDirectory("/data");
        var kept = new KeptSegment();
        List<(InMemoryFileSystem Image, ulong Acknowledged, long FirstKept)> images = [];
        var acknowledgement = new Acknowledgement();
        disk.BeforeCall = (_, _) => images.Add((disk.Crash(survivors, seed: images.Count), acknowledgement.Batch, kept.Number));
        await ReleasingScenario(disk, kept, acknowledgement);
        Assert.That(images, Has.Some.Matches<(InMemoryFileSystem Image, ulong, long)>(one => IsUsedAgain(one.Image)));
        foreach ((InMemoryFileSystem image, ulong acknowledged, long firstKept) in images)
        {
            RequireAcknowledged(image, acknowledged, firstKept);
        }
    }

    [Test]
    public async Task Reopening_StopAtEachCallAfterATornTail_KeepsAcknowledgedBatches([Values] CrashSurvivors survivors)
    {
        var disk = new InMemoryFileSystem();
        await Scenario(disk)(new Acknowledgement());
        string last = TestLog.SegmentsIn(disk).Last();
        disk.WriteAllBytes(last, [.. disk.ReadAllBytes(last), .. "torn"u8]);
        List<(InMemoryFileSystem Image, ulong Acknowledged)> images = await RunAndTakeImages(disk, survivors, acknowledgement => async _ =>
        {
            acknowledgement.Batch = Batches;
            await using var log = new TestLog(disk);
            await log.WriteAsync(Batches + 1);
            acknowledgement.Batch = Batches + 1;
        });
        foreach ((InMemoryFileSystem image, ulong acknowledged) in images)
        {
            RequireAcknowledged(image, acknowledged);
        }
    }

    private static void RequireAcknowledged(InMemoryFileSystem image, ulong acknowledged, long firstKept = 1)
    {
        // In the scenario with releases each segment holds a generation.
        int released = (int)(firstKept - 1) * BatchesOfGeneration;
        (WalReplayResult result, RecordingVisitor visitor, _) = TestLog.Look(image, firstKept, repairs: true);
        Assert.That(result.Quarantined, Is.Empty);
        Assert.That(visitor.Sequences, Is.EqualTo(Enumerable.Range(released + 1, visitor.Sequences.Count).Select(batch => (ulong)batch)));
        Assert.That(visitor.Sequences.Count + released, Is.GreaterThanOrEqualTo((int)acknowledged));
        Assert.That(visitor.Samples, Has.All.Matches<LoggedSample>(sample => sample.Sample == TestLog.SampleOf(sample.Sequence)));

        // A second replay finds the same samples and no torn tail.
        (WalReplayResult again, RecordingVisitor secondVisitor, _) = TestLog.Look(image.Crash(), firstKept);
        Assert.That(secondVisitor.Samples, Is.EqualTo(visitor.Samples));
        Assert.That((again.TornBytes, again.FormerBytes, again.Quarantined.Count, again.LastSegment), Is.EqualTo((0L, 0L, 0, result.LastSegment)));
    }

    private static async Task<List<(InMemoryFileSystem Image, ulong Acknowledged)>> RunAndTakeImages(
        InMemoryFileSystem disk, CrashSurvivors survivors, Func<Acknowledgement, Func<Acknowledgement, Task>> scenario)
    {
        var acknowledgement = new Acknowledgement();
        var images = new List<(InMemoryFileSystem, ulong)>();
        disk.BeforeCall = (_, _) => images.Add((disk.Crash(survivors, seed: images.Count), acknowledgement.Batch));
        await scenario(acknowledgement)(acknowledgement);
        disk.BeforeCall = null;
        images.Add((disk.Crash(survivors), acknowledgement.Batch));
        return images;
    }

    private static Func<Acknowledgement, Task> Scenario(InMemoryFileSystem disk) => async acknowledgement =>
    {
        await using var log = new TestLog(disk, new WalOptions { SegmentBytes = 64 << 10, PreallocationBytes = 4 << 10 });
        for (ulong batch = 1; batch <= Batches; batch++)
        {
            if (batch % 15 == 0)
            {
                log.StartGeneration();
            }

            Durability durability = batch % 3 == 0 ? Durability.Os : Durability.Always;
            await log.WriteAsync(batch, durability);
            acknowledgement.Batch = durability == Durability.Always ? batch : acknowledgement.Batch;
        }
    };

    // Each generation is one segment, which is released and then recycled by the next.
    private static async Task ReleasingScenario(InMemoryFileSystem disk, KeptSegment kept, Acknowledgement acknowledgement)
    {
        await using var log = new TestLog(disk, SpareLog.Options);
        for (ulong batch = 1; batch <= Batches; batch++)
        {
            await log.WriteAsync(batch, batch % 3 == 0 ? Durability.Os : Durability.Always);
            acknowledgement.Batch = batch % 3 == 0 ? acknowledgement.Batch : batch;
            if (batch % BatchesOfGeneration == 0)
            {
                kept.Number = log.StartGeneration();
                log.Writer.Release(kept.Number);
                await SpareLog.WaitForSpareAsync(log);
            }
        }
    }

    private static bool IsUsedAgain(InMemoryFileSystem image)
    {
        foreach (long number in WalSegmentName.List(image, TestLog.Directory))
        {
            using var segment = new WalSegmentReader(image, TestLog.Directory, number);
            if (segment.FormerNumber > 0)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Stands in for the MANIFEST: updated before anything is released.</summary>
    private sealed class KeptSegment
    {
        private long _number = 1;

        public long Number
        {
            get => Volatile.Read(ref _number);
            set => Volatile.Write(ref _number, value);
        }
    }

    /// <summary>The last batch acknowledged as synced; the disk's hook reads it on the flusher's thread.</summary>
    private sealed class Acknowledgement
    {
        private ulong _batch;

        public ulong Batch
        {
            get => Volatile.Read(ref _batch);
            set => Volatile.Write(ref _batch, value);
        }
    }
}
