using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Deletion;

/// <summary>Deletion works on a full disk, because it is the way to free space.</summary>
public sealed class FullDiskDeletionTests
{
    private static readonly LabelSet[] Series = [.. Enumerable.Range(0, 40).Select(i => LabelSet.OfMetric("m", ("i", $"{i}")))];

    [Test]
    public async Task Delete_DiskFull_IsPersistedAndFreesSpace()
    {
        var disk = new InMemoryFileSystem();
        var files = new FaultyFileSystem(disk) { AllowsOverwritesWhenFull = true };
        await using EngineHarness harness = await EngineHarness.OpenAsync(files);
        await harness.WriteAsync([.. Series.Select(labels => (labels, 1L, 1.0))]);
        await harness.Engine.CompactAsync(CancellationToken.None);
        await harness.WriteAsync([.. Series.Select(labels => (labels, 2L, 2.0))]);
        files.IsFull = true;

        for (int i = 0; i < Series.Length; i++)
        {
            await harness.Engine.DeleteAsync([[new(MatchType.Equal, "i", $"{i}")]], TimeRange.All, CancellationToken.None);
            Assert.That(harness.ReadAll(), Has.Count.EqualTo(Series.Length - i - 1));
            if (i == 20)
            {
                await using EngineHarness crashed = await EngineHarness.OpenAsync(disk.Crash());
                Assert.That(crashed.ReadAll(), Has.Count.EqualTo(Series.Length - i - 1));
            }
        }

        await harness.Engine.ReclaimAsync(CancellationToken.None);
        Assert.That(harness.Engine.Statistics.Blocks, Is.Zero);
    }

    [Test]
    public async Task Delete_DiskFullAfterReopen_UsesThePreallocatedSpace()
    {
        var disk = new InMemoryFileSystem();
        var files = new FaultyFileSystem(disk) { AllowsOverwritesWhenFull = true };
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files))
        {
            await harness.WriteAsync([.. Series.Select(labels => (labels, 1L, 1.0))]);
            files.IsFull = true;
            await harness.Engine.DeleteAsync([[new(MatchType.Equal, "i", "0")]], TimeRange.All, CancellationToken.None);
            files.IsFull = false;
        }

        await using EngineHarness again = await EngineHarness.OpenAsync(files);
        files.IsFull = true;
        await again.Engine.DeleteAsync([[new(MatchType.Equal, "i", "1")]], TimeRange.All, CancellationToken.None);

        Assert.That(again.ReadAll(), Has.Count.EqualTo(Series.Length - 2));
    }

    [Test]
    public async Task Delete_DiskFails_ThrowsAndIsPersistedOnRetry()
    {
        var disk = new InMemoryFileSystem();
        var files = new FaultyFileSystem(disk);
        await using EngineHarness harness = await EngineHarness.OpenAsync(files);
        await harness.WriteAsync([.. Series.Select(labels => (labels, 1L, 1.0))]);
        files.Fail(FileCall.CreateFile);

        Assert.That(
            () => harness.Engine.DeleteAsync([[]], TimeRange.All, CancellationToken.None),
            Throws.TypeOf<UnavailableException>().With.Message.Contains("could not be recorded"));

        Assert.That(harness.ReadAll(), Is.Empty);
        await harness.Engine.DeleteAsync([[]], TimeRange.All, CancellationToken.None); // the client's retry
        await using EngineHarness crashed = await EngineHarness.OpenAsync(disk.Crash());
        Assert.That(crashed.ReadAll(), Is.Empty);
    }
}
