using Tsdb.Embedded;
using Tsdb.Model.Files;
using Tsdb.Tool.Tests.Backups;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

/// <summary>Verify and repair under the Windows sharing rules for open files, which the in-memory file system enforces.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class OpenFilesTests
{
    private const string Blocks = BackupHarness.DataPath + "/blocks";

    private readonly BackupHarness _harness = new();
    private readonly TextConsole _console = new();

    [Test]
    public async Task Repair_CorruptChunk_QuarantinesBlockImmediatelyOrAtNextStartup([Values] bool isReadByAnotherProcess)
    {
        await _harness.RunAsync();
        int samples = (await _harness.ReadAsync()).Length;
        string corrupt = _harness.Disk.List(Blocks).Single();
        string path = $"{Blocks}/{corrupt}/chunks.dat";
        byte[] chunks = _harness.Disk.ReadAllBytes(path);
        chunks[93] ^= 4;
        _harness.Disk.WriteAllBytes(path, chunks);
        _harness.Disk.DeleteFile($"{Blocks}/{corrupt}/parity.dat"); // otherwise parity would restore the chunk
        using (IReadableFile? reader = isReadByAnotherProcess ? _harness.Disk.OpenForReading(path) : null)
        {
            RepairVerb.Run(BackupHarness.DataPath, _harness.Disk, _console.Console, CancellationToken.None);
        }

        Assert.That(_console.Text, Does.Contain("Repaired 1 block(s)").And.Contain(isReadByAnotherProcess ? "cannot be moved yet" : "was moved to"));
        Assert.That(_harness.Disk.FileExists(path), Is.EqualTo(isReadByAnotherProcess));
        Assert.That((await _harness.ReadAsync()).Length, Is.InRange(samples / 2, samples - 1));
        Assert.That(_harness.Disk.List(BackupHarness.DataPath + "/quarantine"), Is.EqualTo(new[] { corrupt }));
    }

    [Test]
    public async Task Verify_DuringCompaction_DoesNotBlockItOrLeaveFiles()
    {
        await using (TimeSeriesDatabase database = await _harness.OpenDatabaseAsync())
        {
            for (int round = 0; round < 8; round++)
            {
                await database.WriteAsync(Batch(round));
                Task<int> verifying = VerifyVerb.RunAsync(BackupHarness.DataPath, _harness.Disk, readsSamples: true, _console.Console, CancellationToken.None);
                await database.CompactAsync();
                Assert.That(await verifying, Is.Zero, _console.Text);
            }
        }

        Assert.That(await _harness.ReadAsync(), Has.Length.EqualTo(8));
        Assert.That(_harness.Disk.List(Blocks), Has.Count.EqualTo(1));
        Assert.That(_harness.Disk.DirectoryExists(BackupHarness.DataPath + "/quarantine"), Is.False);
    }

    private static SampleBatch Batch(int round)
    {
        var batch = new SampleBatch();
        batch.Add(Model.Labels.LabelSet.OfMetric("cpu"), round + 1, round);
        return batch;
    }
}
