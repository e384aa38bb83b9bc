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
    private const string Blocks = BackupBed.Folder + "/blocks";

    private readonly BackupBed _bed = new();
    private readonly TextConsole _console = new();

    [Test]
    public async Task Repair_DamagedChunk_PutsTheBlockAsideAtOnceOrAtTheNextStart([Values] bool isReadByAnotherProcess)
    {
        await _bed.RunAsync();
        int samples = (await _bed.ReadAsync()).Length;
        string damaged = _bed.Disk.List(Blocks).Single();
        string path = $"{Blocks}/{damaged}/chunks.dat";
        byte[] chunks = _bed.Disk.ReadAllBytes(path);
        chunks[93] ^= 4;
        _bed.Disk.WriteAllBytes(path, chunks);
        _bed.Disk.DeleteFile($"{Blocks}/{damaged}/parity.dat"); // otherwise parity would restore the chunk
        using (IReadableFile? reader = isReadByAnotherProcess ? _bed.Disk.OpenForReading(path) : null)
        {
            RepairVerb.Run(BackupBed.Folder, _bed.Disk, _console.Console, CancellationToken.None);
        }

        Assert.That(_console.Text, Does.Contain("Repaired 1 block(s)").And.Contain(isReadByAnotherProcess ? "cannot be moved yet" : "was moved to"));
        Assert.That(_bed.Disk.FileExists(path), Is.EqualTo(isReadByAnotherProcess));
        Assert.That((await _bed.ReadAsync()).Length, Is.InRange(samples / 2, samples - 1));
        Assert.That(_bed.Disk.List(BackupBed.Folder + "/quarantine"), Is.EqualTo(new[] { damaged }));
    }

    [Test]
    public async Task Verify_BesideAWritingDatabase_HoldsNothingUpAndLeavesNothingBehind()
    {
        await using (TimeSeriesDatabase database = await _bed.OpenDatabaseAsync())
        {
            for (int round = 0; round < 8; round++)
            {
                await database.WriteAsync(Batch(round));
                Task<int> verifying = VerifyVerb.RunAsync(BackupBed.Folder, _bed.Disk, readsSamples: true, _console.Console, CancellationToken.None);
                await database.CompactAsync();
                Assert.That(await verifying, Is.Zero, _console.Text);
            }
        }

        Assert.That(await _bed.ReadAsync(), Has.Length.EqualTo(8));
        Assert.That(_bed.Disk.List(Blocks), Has.Count.EqualTo(1));
        Assert.That(_bed.Disk.DirectoryExists(BackupBed.Folder + "/quarantine"), Is.False);
    }

    private static SampleBatch Batch(int round)
    {
        var batch = new SampleBatch();
        batch.Add(Model.Labels.LabelSet.OfMetric("cpu"), round + 1, round);
        return batch;
    }
}
