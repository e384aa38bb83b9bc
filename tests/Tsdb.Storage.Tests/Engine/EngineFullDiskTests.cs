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
            await using (EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1))
            {
                await WriteAsync(harness, 0);
                await harness.Engine.CompactAsync(CancellationToken.None);
                await WriteAsync(harness, 1);
                Dictionary<LabelSet, Sample[]> expected = harness.ReadAll();
                int left = call;
                files.BeforeCall = (kind, _) =>
                    files.IsFull |= kind is FileCall.Write or FileCall.CreateFile or FileCall.CreateDirectory && Interlocked.Decrement(ref left) == 0;
                isReached = await FailsAsync(harness);
                failures += isReached ? 1 : 0;
                Assert.That(harness.ReadAll(), Is.EqualTo(expected), $"call {call}: queries still succeed");

                files.BeforeCall = null;
                files.IsFull = false;
                await harness.Engine.CompactAsync(CancellationToken.None);
                Assert.That(harness.ReadAll(), Is.EqualTo(expected), $"call {call}");
                Assert.That(harness.Engine.Statistics.Blocks, Is.EqualTo(1), $"call {call}");
            }

            await using EngineHarness reopened = await EngineHarness.OpenAsync(memory, shards: 1);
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
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files))
        {
            await WriteAsync(harness, 0);
            expected = harness.ReadAll();
            files.IsFull = true;
        }

        await using EngineHarness reopened = await EngineHarness.OpenAsync(memory);
        Assert.That(reopened.ReadAll(), Is.EqualTo(expected));
    }

    private static Task WriteAsync(EngineHarness harness, int round) =>
        harness.WriteAsync(
            [.. Series.SelectMany((labels, i) => Enumerable.Range(0, 10).Select(t => (labels, (long)((round * 5) + t), (double)((round * 100) + (t * i)))))]);

    private static async Task<bool> FailsAsync(EngineHarness harness)
    {
        try
        {
            await harness.Engine.CompactAsync(CancellationToken.None);
            return false;
        }
        catch (UnavailableException)
        {
            return true;
        }
    }
}
