using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Storage.Tests.Retention;

/// <summary>The size limit covers the whole data directory. The clock stands still unless a test moves it, so no background round helps.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class SizeLimitTests
{
    private const long MiB = 1 << 20;
    private const long StepNs = 1_000_000_000;
    private const int StepsPerWrite = 100; // about 100 KiB

    private static readonly LabelSet[] Series = [.. Enumerable.Range(0, 128).Select(i => LabelSet.OfMetric("m", ("host", $"h{i}")))];

    private readonly InMemoryFileSystem _disk = new(OpenFileRules.Unix);
    private readonly FakeTimeProvider _time = new();
    private readonly Random _random = new(1);
    private readonly FaultyFileSystem _files;
    private long _steps;

    public SizeLimitTests() => _files = new FaultyFileSystem(_disk) { AllowsOverwritesWhenFull = true };

    [Test]
    public async Task SteadyWrites_AnyShardCount_KeepTheDirectoryWithinTheLimit([Values(1, 8)] int shards)
    {
        const long limit = 8 * MiB;
        await using EngineHarness harness = await OpenAsync(limit, shards);

        for (int write = 0; write < 110; write++)
        {
            await WriteAsync(harness, 1);
            await UntilAsync(() => harness.Engine.Statistics.FlushesWaiting == 0 && UsedBytes() <= limit);
        }

        Assert.That(harness.Engine.Statistics.BlockBytes, Is.GreaterThan(limit / 2));
        Assert.That(harness.Engine.Statistics.Blocks, Is.LessThan(12 * shards), "a flush takes an eighth of the limit");
        AssertNewestAreWhole(harness, steps: 20 * StepsPerWrite);
    }

    [Test]
    public async Task Compaction_AtTheLimit_FitsOnADiskOfThatSize()
    {
        const long limit = 8 * MiB;
        await using EngineHarness harness = await OpenAsync(limit);
        await FillBlocksAsync(harness, blocks: 20, writesEach: 4);
        await UntilAsync(() => UsedBytes() <= limit);
        SetCapacity(limit);

        await harness.Engine.CompactAsync(CancellationToken.None);

        Assert.That(harness.Engine.Statistics.BlockBytes, Is.GreaterThan(limit / 2));
        AssertNewestAreWhole(harness, steps: 20 * StepsPerWrite);
    }

    [Test]
    public async Task Compaction_OfTheOldestBlocks_DoesNotSuspendTheLimit()
    {
        const long limit = 4 * MiB;
        using var resumed = new ManualResetEventSlim();
        await using EngineHarness harness = await OpenAsync(limit);
        await FillBlocksAsync(harness, blocks: 2, writesEach: 2);
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _files.BeforeCall = (call, path) =>
        {
            if (call == FileCall.CreateFile && path.Contains("blocks", StringComparison.Ordinal) && started.TrySetResult())
            {
                resumed.Wait();
            }
        };
        Task compaction = harness.Engine.Compaction.SettleAsync(CancellationToken.None);
        await started.Task;
        await FillBlocksAsync(harness, blocks: 12, writesEach: 4);

        resumed.Set();
        await compaction;

        Assert.That(harness.Engine.Statistics.BlockBytes, Is.InRange(limit / 2, limit));
        AssertNewestAreWhole(harness, steps: 20 * StepsPerWrite);
    }

    [Test]
    public async Task FirstStartWithALimit_LargeWal_IsFlushedWithoutDeletingHistory()
    {
        await using (EngineHarness before = await OpenAsync(limit: null))
        {
            await FillBlocksAsync(before, blocks: 4, writesEach: 4);
            await WriteAsync(before, 40);
        }

        long limit = 7 * MiB;
        Assert.That(UsedBytes(), Is.GreaterThan(limit), "the WAL and its checkpoint");
        await using EngineHarness harness = await OpenAsync(limit);

        await UntilAsync(() => harness.Engine.Statistics.Blocks == 5 && UsedBytes() <= limit);
        await harness.Engine.Compaction.RunExclusivelyAsync((_, _) => Task.FromResult(0), CancellationToken.None);

        AssertNewestAreWhole(harness, _steps);
    }

    [TestCase(null)]
    [TestCase(64 * MiB)]
    public async Task LoweredLimit_DeletesOnlyAfterTheGracePeriod(long? former)
    {
        await using (EngineHarness before = await OpenAsync(former))
        {
            await FillBlocksAsync(before, blocks: 8, writesEach: 4);
        }

        for (int start = 0; start < 2; start++)
        {
            await using EngineHarness lowered = await OpenAsync(limit: 2 * MiB);
            await DropExpiredAsync(lowered);
            RetentionGraceStatus status = lowered.Engine.Compaction.Grace.Read();
            AssertNewestAreWhole(lowered, _steps);
            Assert.That((status.Bytes > MiB, status.Settings.Single(), status.Deadline), Is.EqualTo((true, "the size limit", _time.Start.AddDays(1))));
            _time.Advance(TimeSpan.FromHours(12));
        }

        await using EngineHarness harness = await OpenAsync(limit: 2 * MiB);
        await DropExpiredAsync(harness);
        Assert.That(harness.Engine.Statistics.BlockBytes, Is.LessThanOrEqualTo(2 * MiB));

        static Task DropExpiredAsync(EngineHarness node) => node.Engine.CompactAsync(CancellationToken.None);
    }

    [Test]
    public async Task Digest_WithALimit_SkipsOnlyWhatItHasDeleted()
    {
        await using (EngineHarness before = await OpenAsync(limit: 2 * MiB))
        {
            await FillBlocksAsync(before, blocks: 2, writesEach: 1);
            Assert.That(EdgesOf(before), Is.Empty);
            await FillBlocksAsync(before, blocks: 12, writesEach: 2);
            await UntilAsync(() => before.Engine.Statistics.BlockBytes <= 2 * MiB);
        }

        await using EngineHarness harness = await OpenAsync(limit: null);
        await harness.Engine.CompactAsync(CancellationToken.None);

        Assert.That(EdgesOf(harness).Single().MaxTimeNs, Is.InRange(harness.ReadAll()[Series[0]][0].TimestampNs - StepNs, (_steps - StepsPerWrite) * StepNs));

        static List<TimeRange> EdgesOf(EngineHarness node) => node.Engine.Repair.Digester.Digest(TimeRange.All, CancellationToken.None).RetentionEdges;
    }

    [Test]
    public async Task DiskFilledByTheWal_Recovers([Values] bool hasCheckpoint)
    {
        await using (EngineHarness before = await OpenAsync(limit: null, shards: 4))
        {
            await FillBlocksAsync(before, blocks: 4, writesEach: 8);
            await WriteAsync(before, 40);
        }

        if (!hasCheckpoint)
        {
            _disk.List("/data/wal").ToList().ForEach(shard => CheckpointName.DeleteUpTo(_disk, $"/data/wal/{shard}", long.MaxValue));
        }

        SetCapacity(UsedBytes());
        await using EngineHarness harness = await OpenAsync(limit: 8 * MiB, shards: 4);

        await UntilAsync(() => harness.Engine.Statistics.HeadSamples == 0, advancesClock: true);
        await WriteAsync(harness, 1);

        AssertNewestAreWhole(harness, hasCheckpoint ? 65 * StepsPerWrite : 41 * StepsPerWrite);
    }

    [Test]
    public async Task DiskFilledByOtherFiles_WithinTheLimit_DeletesNothing()
    {
        await using EngineHarness harness = await OpenAsync(limit: 64 * MiB);
        await FillBlocksAsync(harness, blocks: 2, writesEach: 1);
        await WriteAsync(harness, 1);
        _files.IsFull = true;

        Assert.That(() => harness.Engine.FlushAsync(CancellationToken.None), Throws.TypeOf<UnavailableException>());
        await harness.Engine.Compaction.Decider.DecideAsync(isOrdered: false, CancellationToken.None);

        Assert.That(harness.Engine.Compaction.Decider.Logged.Last.OversizeThroughNs, Is.EqualTo(long.MinValue));
        AssertNewestAreWhole(harness, _steps);
    }

    [Test]
    public async Task SmallestLimit_FastWriter_IsNeverRejectedAndKeepsHistory()
    {
        await using EngineHarness harness = await OpenAsync(limit: MiB, shards: 2);

        await WriteAsync(harness, 60);
        await harness.Engine.FlushAsync(CancellationToken.None);

        await UntilAsync(() => harness.Engine.Statistics.BlockBytes <= MiB);
        AssertNewestAreWhole(harness, steps: StepsPerWrite);
    }

    [Test]
    public async Task Writer_FlushesStall_IsStoppedAtThreeGenerations()
    {
        using var stalled = new ManualResetEventSlim();
        await using EngineHarness harness = await OpenAsync(limit: 4 * MiB);
        _files.BeforeCall = (call, path) =>
        {
            if (call == FileCall.CreateFile && path.Contains("blocks", StringComparison.Ordinal))
            {
                stalled.Wait();
            }
        };

        UnavailableException? rejection = await Assert.CatchAsync<UnavailableException>(async () =>
        {
            for (int write = 0; write < 40; write++)
            {
                await WriteAsync(harness, 1);
                _time.Advance(TimeSpan.FromSeconds(5)); // the longest wait for a flush
            }
        });
        long walBytes = _disk.UsedBytes("/data/wal");
        stalled.Set();

        Assert.That(rejection?.Message, Does.Contain("share of RetentionBytes"));
        Assert.That(walBytes, Is.LessThan(2 * MiB));
        await UntilAsync(() => harness.Engine.Statistics.FlushesWaiting == 0);
        await WriteAsync(harness, 1);
    }

    // Each run has its own seed, or it would repeat the block ids of the one before.
    private Task<EngineHarness> OpenAsync(long? limit, int shards = 1) =>
        EngineHarness.OpenAsync(_files, shards, new StorageOptions { RetentionBytes = limit }, _time, seed: _random.Next());

    // Creating a directory that exists needs no space.
    private void SetCapacity(long bytes) =>
        _files.BeforeCall = (call, path) => _files.IsFull = UsedBytes() >= bytes && !(call == FileCall.CreateDirectory && _disk.DirectoryExists(path));

    private long UsedBytes() => _disk.UsedBytes("/data");

    private async Task WriteAsync(EngineHarness harness, int writes)
    {
        for (int write = 0; write < writes; write++)
        {
            await harness.WriteAsync(
                [.. from step in Enumerable.Range(0, StepsPerWrite) from labels in Series select (labels, (_steps + step) * StepNs, _random.NextDouble())]);
            _steps += StepsPerWrite;
        }
    }

    private async Task FillBlocksAsync(EngineHarness harness, int blocks, int writesEach)
    {
        for (int block = 0; block < blocks; block++)
        {
            await WriteAsync(harness, writesEach);
            await harness.Engine.FlushAsync(CancellationToken.None);
        }
    }

    private void AssertNewestAreWhole(EngineHarness harness, long steps)
    {
        Dictionary<LabelSet, Sample[]> found = harness.Read(new TimeRange((_steps - steps) * StepNs, long.MaxValue));
        Assert.That(found.Values.Sum(samples => samples.Length), Is.EqualTo(steps * Series.Length));
    }

    private Task UntilAsync(Func<bool> condition, bool advancesClock = false) => Eventually.HoldsAsync(
        () =>
        {
            bool holds = condition();
            _time.Advance(advancesClock && !holds ? TimeSpan.FromSeconds(1) : TimeSpan.Zero);
            return Task.FromResult(holds);
        },
        TimeSpan.FromSeconds(30),
        () => string.Join(", ", _disk.List("/data").Select(name => $"{name}: {_disk.UsedBytes($"/data/{name}")} bytes")));
}
