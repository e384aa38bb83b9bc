using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Engine;

/// <summary>The disk fills while blocks, checkpoints or the MANIFEST are written: acknowledged data is kept, and the engine recovers automatically.</summary>
public sealed class EngineFullDiskTests
{
    private static readonly LabelSet[] Series = [.. Enumerable.Range(0, 4).Select(i => LabelSet.OfMetric("m", ("i", $"{i}")))];

    // Fills the disk at successive calls that need space, from the first write of a flush to the last of the following compaction.
    [Test]
    public async Task Compact_DiskBecomesFullAtAnyCall_LosesNothingAndSucceedsOnceThereIsSpace()
    {
        int failures = 0;
        bool isReached = true;
        for (int call = 1; isReached; call += 2)
        {
            var memory = new InMemoryFileSystem();
            var files = new FaultyFileSystem(memory);
            await using (EngineBed bed = await EngineBed.OpenAsync(files, shards: 1))
            {
                await WriteAsync(bed, 0);
                await bed.Engine.CompactAsync(CancellationToken.None);
                await WriteAsync(bed, 1);
                Dictionary<LabelSet, Sample[]> expected = bed.ReadAll();
                int left = call;
                files.BeforeCall = (kind, _) =>
                    files.IsFull |= kind is FileCall.Write or FileCall.CreateFile or FileCall.CreateDirectory && Interlocked.Decrement(ref left) == 0;
                isReached = await FailsAsync(bed);
                failures += isReached ? 1 : 0;
                Assert.That(bed.ReadAll(), Is.EqualTo(expected), $"call {call}: queries still succeed");

                files.BeforeCall = null;
                files.IsFull = false;
                await bed.Engine.CompactAsync(CancellationToken.None);
                Assert.That(bed.ReadAll(), Is.EqualTo(expected), $"call {call}");
                Assert.That(bed.Engine.Statistics.Blocks, Is.EqualTo(1), $"call {call}");
            }

            await using EngineBed reopened = await EngineBed.OpenAsync(memory, shards: 1);
            Assert.That(reopened.ReadAll(), Has.Count.EqualTo(Series.Length));
        }

        Assert.That(failures, Is.GreaterThan(5));
    }

    [Test]
    public async Task Dispose_DiskFullWhenTheCheckpointIsWritten_LosesNothing()
    {
        var memory = new InMemoryFileSystem();
        var files = new FaultyFileSystem(memory);
        Dictionary<LabelSet, Sample[]> expected;
        await using (EngineBed bed = await EngineBed.OpenAsync(files))
        {
            await WriteAsync(bed, 0);
            expected = bed.ReadAll();
            files.IsFull = true;
        }

        await using EngineBed reopened = await EngineBed.OpenAsync(memory);
        Assert.That(reopened.ReadAll(), Is.EqualTo(expected));
    }

    private static Task WriteAsync(EngineBed bed, int round) =>
        bed.WriteAsync(
            [.. Series.SelectMany((labels, i) => Enumerable.Range(0, 10).Select(t => (labels, (long)((round * 5) + t), (double)((round * 100) + (t * i)))))]);

    private static async Task<bool> FailsAsync(EngineBed bed)
    {
        try
        {
            await bed.Engine.CompactAsync(CancellationToken.None);
            return false;
        }
        catch (UnavailableException)
        {
            return true;
        }
    }
}
