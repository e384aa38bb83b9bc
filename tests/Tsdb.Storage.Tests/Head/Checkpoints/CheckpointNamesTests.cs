using Tsdb.Model.Labels;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Head.Checkpoints;

/// <summary>A checkpoint may be lost, so every series it defines must also be defined in the WAL.</summary>
public sealed class CheckpointNamesTests
{
    private const string Wal = "/data/wal/0000";
    private static readonly LabelSet Old = LabelSet.OfMetric("old");
    private static readonly LabelSet New = LabelSet.OfMetric("new");

    [Test]
    public async Task Write_SeriesCreatedDuringACheckpoint_SurvivesPowerLossAndCheckpointCorruption()
    {
        var disk = new InMemoryFileSystem();
        InMemoryFileSystem? afterPowerLoss = null;
        var files = new FaultyFileSystem(disk);
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1))
        {
            await harness.WriteAsync((Old, 1, 1));
            files.BeforeCall = (call, path) =>
            {
                if (call == FileCall.CreateFile && path.Contains("checkpoint", StringComparison.Ordinal))
                {
                    Append(harness, New); // only in memory and in the WAL buffer
                }
                else if (call is FileCall.SetLength or FileCall.Sync or FileCall.Delete && HasCheckpoint(disk))
                {
                    afterPowerLoss ??= disk.Crash(); // the checkpoint is published, and the WAL is not closed yet
                }
            };
        }

        files.BeforeCall = null;
        await using (EngineHarness harness = await EngineHarness.OpenAsync(afterPowerLoss!, shards: 1))
        {
            await harness.WriteAsync((New, 2, 2));
            afterPowerLoss = afterPowerLoss!.Crash();
        }

        foreach (string name in afterPowerLoss.List(Wal).Where(name => name.Contains("checkpoint", StringComparison.Ordinal)))
        {
            afterPowerLoss.WriteAllBytes($"{Wal}/{name}", "damaged"u8);
        }

        await using EngineHarness last = await EngineHarness.OpenAsync(afterPowerLoss, shards: 1);
        Assert.That(last.ReadAll()[New].Select(sample => sample.TimestampNs), Does.Contain(2));
    }

    private static bool HasCheckpoint(InMemoryFileSystem disk) =>
        disk.List(Wal).Any(name => name.Contains("checkpoint", StringComparison.Ordinal) && !name.EndsWith(".tmp", StringComparison.Ordinal));

    private static void Append(EngineHarness harness, LabelSet series)
    {
        var batch = new Model.Writing.WriteBatch(1);
        batch.Add(harness.Engine.Appender.Resolve(series.Canonical), 1, 1);
        harness.Engine.Appender.Append(batch);
    }
}
