using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Head.Checkpoints;

/// <summary>Checkpoints include histograms as well as floats, so neither needs WAL replay.</summary>
public sealed class HistogramCheckpointTests
{
    private const string Wal = "/data/wal/0000";
    private static readonly LabelSet A = LabelSet.OfMetric("latency", ("host", "a"));
    private static readonly LabelSet B = LabelSet.OfMetric("latency", ("host", "b"));

    [Test]
    public async Task Dispose_HistogramsAndFloatsInMemory_LeavesNoWalToReplay()
    {
        InMemoryFileSystem files = await StoppedAsync();
        foreach (string segment in files.List(Wal).Where(name => name.EndsWith(".log", StringComparison.Ordinal)))
        {
            files.DeleteFile($"{Wal}/{segment}");
        }

        await CheckAsync(files);
    }

    [Test]
    public async Task Open_CheckpointWithHistogramsCorruptAnywhere_QuarantinesItAndLosesNothing()
    {
        InMemoryFileSystem pristine = await StoppedAsync();
        string path = $"{Wal}/{pristine.List(Wal).Single(name => name.EndsWith(".checkpoint", StringComparison.Ordinal))}";
        byte[] bytes = pristine.ReadAllBytes(path);
        foreach (int at in TestSize.Sample(Enumerable.Range(0, bytes.Length)))
        {
            byte[] damaged = [.. bytes];
            damaged[at] ^= 0x10;
            InMemoryFileSystem image = pristine.Crash();
            image.WriteAllBytes(path, damaged);
            await CheckAsync(image);
            Assert.That(image.FileExists(path + ".damaged"), Is.True);
        }
    }

    [Test]
    public async Task Append_LargeWal_WritesCheckpointsAndKeepsTheMemtable()
    {
        var files = new InMemoryFileSystem();
        var options = new StorageOptions { MemtableBytes = 256 << 20, MaxReplayBytes = 8 << 20 };
        NativeHistogram large = LargeHistogram();
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1, options))
        {
            var isWritten = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            files.BeforeCall = (call, path) =>
            {
                if (call == FileCall.Rename && path.EndsWith(".checkpoint.tmp", StringComparison.Ordinal))
                {
                    isWritten.TrySetResult();
                }
            };
            for (int request = 0; request < 100; request++)
            {
                await harness.WriteHistogramsAsync((A, request, large), (B, request, AnyHistogram.Of(request)));
            }

            await isWritten.Task.WaitAsync(Eventually.MaxWait);
            files.BeforeCall = null;
            Assert.That(harness.Engine.Statistics.BlockSamples, Is.Zero, "a checkpoint is enough: no small block is written");
        }

        await using EngineHarness reopened = await EngineHarness.OpenAsync(files, shards: 1, options);
        Assert.That(reopened.ReadHistograms()[A].Select(sample => sample.TimestampNs), Is.EqualTo(Enumerable.Range(0, 100)));
        Assert.That(reopened.ReadHistograms()[B].Select(sample => sample.Histogram), Is.EqualTo(Enumerable.Range(0, 100).Select(AnyHistogram.Of)));
    }

    [TestCase(FileCall.Write)]
    [TestCase(FileCall.Rename)]
    public async Task Append_WhileACheckpointIsWritten_IsReplayedToTheSameSamples(FileCall during)
    {
        var files = new InMemoryFileSystem();
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1))
        {
            await harness.WriteHistogramsAsync((A, 10, AnyHistogram.Of(1)), (A, 20, AnyHistogram.Of(2)));
            Task written = Task.CompletedTask;
            bool isDone = false;
            files.BeforeCall = (call, path) =>
            {
                if (call == during && path.EndsWith(".tmp", StringComparison.Ordinal) && !isDone)
                {
                    isDone = true;
                    written = harness.WriteHistogramsAsync((A, 20, AnyHistogram.Of(22)), (A, 15, AnyHistogram.Of(15)), (B, 10, AnyHistogram.Of(9)));
                }
            };
            await harness.DisposeAsync();
            await written;
        }

        files.BeforeCall = null;
        await using EngineHarness reopened = await EngineHarness.OpenAsync(files, shards: 1);
        Dictionary<LabelSet, HistogramSample[]> found = reopened.ReadHistograms();
        Assert.That(found[A], Is.EqualTo(Samples((10, 1), (15, 15), (20, 22))));
        Assert.That(found[B], Is.EqualTo(Samples((10, 9))));
    }

    private static async Task<InMemoryFileSystem> StoppedAsync()
    {
        var files = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1);
        await harness.WriteHistogramsAsync((A, 30, AnyHistogram.Of(3)), (A, 10, AnyHistogram.Of(1)), (B, 5, AnyHistogram.Of(9)));
        await harness.WriteHistogramsAsync((A, 10, AnyHistogram.Of(11)), (A, 20, AnyHistogram.Of(2)));
        await harness.WriteAsync((A, 40, 1));
        return files;
    }

    private static async Task CheckAsync(InMemoryFileSystem files)
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1);
        Assert.That(harness.ReadHistograms()[A], Is.EqualTo(Samples((10, 11), (20, 2), (30, 3))));
        Assert.That(harness.ReadHistograms()[B], Is.EqualTo(Samples((5, 9))));
        Assert.That(harness.ReadAll()[A], Is.EqualTo(new Sample[] { new(40, 1) }));
    }

    private static NativeHistogram LargeHistogram()
    {
        var random = new Random(5);
        return new FloatHistogram
        {
            Schema = NativeHistogram.CustomBucketsSchema,
            Count = 1,
            PositiveSpans = new[] { new HistogramSpan(0, 12_000) },
            PositiveCounts = Enumerable.Range(0, 12_000).Select(_ => random.NextDouble()).ToArray(),
            CustomBounds = new double[] { 1 },
        };
    }

    private static HistogramSample[] Samples(params (long TimestampNs, int Number)[] samples) =>
        [.. samples.Select(sample => new HistogramSample(sample.TimestampNs, AnyHistogram.Of(sample.Number)))];
}
