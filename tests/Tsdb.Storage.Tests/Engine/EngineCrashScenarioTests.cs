using Tsdb.Model.Labels;
using Tsdb.Model.Writing;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Engine;

/// <summary>Simulates power loss before every disk change in typical server scenarios: no acknowledged sample is lost, and no unsent one appears.</summary>
public sealed class EngineCrashScenarioTests
{
    private const int Shards = 3;
    private static readonly LabelSet[] Series = [.. Enumerable.Range(0, 6).Select(i => LabelSet.OfMetric("m", ("i", $"{i}")))];

    [Test]
    public async Task Crash_WritesWhileAMemtableIsFlushed_LosesNothing([Values] CrashSurvivors survivors)
    {
        var recorder = new CrashRecorder(survivors, Small);
        await using (EngineHarness harness = await EngineHarness.OpenAsync(recorder.Disk, Shards))
        {
            for (int round = 0; round < 4; round++)
            {
                await recorder.WriteAsync(harness);
                Task flush = harness.Engine.CompactAsync(CancellationToken.None);
                await recorder.WriteAsync(harness);
                await recorder.WriteAsync(harness);
                await flush;
            }
        }

        Assert.That(recorder.ImageCount, Is.GreaterThan(50));
        await recorder.CheckAsync(Shards);
    }

    [Test]
    public async Task Crash_RequestsSentSeveralTimes_LosesNothing([Values] CrashSurvivors survivors)
    {
        var recorder = new CrashRecorder(survivors, Small);
        await using (EngineHarness harness = await EngineHarness.OpenAsync(recorder.Disk, Shards))
        {
            for (int request = 0; request < 8; request++)
            {
                await recorder.WriteAsync(harness, attempts: 3);
            }
        }

        await recorder.CheckAsync(Shards);
    }

    [Test]
    public async Task Crash_MixedDurabilities_LosesNothingDurable([Values] CrashSurvivors survivors)
    {
        var recorder = new CrashRecorder(survivors, Small);
        await using (EngineHarness harness = await EngineHarness.OpenAsync(recorder.Disk, Shards))
        {
            for (int request = 0; request < 12; request++)
            {
                await recorder.WriteAsync(harness, (Durability)(request % 3));
            }
        }

        await recorder.CheckAsync(Shards);
    }

    [Test]
    public async Task Crash_WalRollsOverToNewSegments_LosesNothing([Values] CrashSurvivors survivors)
    {
        var recorder = new CrashRecorder(survivors, Large);
        await using (EngineHarness harness = await EngineHarness.OpenAsync(recorder.Disk, shards: 1))
        {
            for (int request = 0; request < 3; request++)
            {
                await recorder.WriteAsync(harness);
            }

            Assert.That(recorder.Disk.List("/data/wal/0000"), Has.Count.GreaterThan(1), "The WAL must have continued in a new segment.");
        }

        await recorder.CheckAsync(shards: 1);
    }

    private static (LabelSet Labels, long TimestampNs, double Value)[] Small(int request) =>
        [.. Series.Select((labels, i) => (labels, (long)((request * 10) + i), request + (0.1 * i)))];

    // About 400 KB of WAL, with incompressible values.
    private static (LabelSet Labels, long TimestampNs, double Value)[] Large(int request)
    {
        var random = new Random(request);
        return [.. Enumerable.Range(0, 45_000).Select(i => (Series[i % Series.Length], ((request * 100_000L) + i) * 1_000_003, random.NextDouble()))];
    }
}
