using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Head.Checkpoints;

/// <summary>Writes made while a checkpoint is being written are in the WAL tail, and possibly in the checkpoint too.</summary>
public sealed class CheckpointTimingTests
{
    private static readonly LabelSet CpuA = LabelSet.OfMetric("cpu", ("host", "a"));
    private static readonly LabelSet CpuB = LabelSet.OfMetric("cpu", ("host", "b"));
    private static readonly LabelSet CpuC = LabelSet.OfMetric("cpu", ("host", "c"));

    [TestCase(FileCall.CreateFile)]
    [TestCase(FileCall.Write)]
    [TestCase(FileCall.Sync)]
    [TestCase(FileCall.Rename)]
    public async Task Append_WhileACheckpointIsWritten_IsReplayedToTheSameSamples(FileCall during)
    {
        var files = new InMemoryFileSystem();
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1))
        {
            await harness.WriteAsync((CpuA, 10, 1), (CpuA, 20, 2), (CpuB, 10, 1));
            bool isDone = false;
            files.BeforeCall = (call, path) =>
            {
                if (call == during && path.EndsWith(".tmp", StringComparison.Ordinal) && !isDone)
                {
                    isDone = true;
                    Append(harness, (CpuA, 30, 3), (CpuA, 20, 5), (CpuA, 15, 4), (CpuC, 10, 1));
                    Append(harness, (CpuA, 20, 6), (CpuA, 30, 7), (CpuB, 5, 0));
                }
            };
        }

        files.BeforeCall = null;
        await using EngineHarness reopened = await EngineHarness.OpenAsync(files, shards: 1);
        Dictionary<LabelSet, Sample[]> found = reopened.ReadAll();
        Assert.That(found[CpuA], Is.EqualTo(new Sample[] { new(10, 1), new(15, 4), new(20, 6), new(30, 7) }));
        Assert.That(found[CpuB], Is.EqualTo(new Sample[] { new(5, 0), new(10, 1) }));
        Assert.That(found[CpuC], Is.EqualTo(new Sample[] { new(10, 1) }));
    }

    private static void Append(EngineHarness harness, params (LabelSet Labels, long TimestampNs, double Value)[] samples)
    {
        var batch = new WriteBatch(1);
        foreach ((LabelSet labels, long timestampNs, double value) in samples)
        {
            batch.Add(harness.Engine.Appender.Resolve(labels.Canonical), timestampNs, value);
        }

        harness.Engine.Appender.Append(batch);
    }
}
