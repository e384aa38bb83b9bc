using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Flushing;

public sealed class SparseFlushTests
{
    [Test]
    public async Task Flush_YearsOfHourlySamples_WritesLongChunks()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, options: new StorageOptions());
        var random = new Random(1);
        LabelSet labels = LabelSet.OfMetric("temperature");
        long timestampNs = 0;
        Sample[] samples = [.. Enumerable.Range(0, 20_000).Select(i => new Sample(timestampNs += random.Next(1, 7200) * Timestamps.NsPerSecond, i % 50))];
        await harness.WriteAsync([.. samples.Select(sample => (labels, sample.TimestampNs, sample.Value))]);

        await harness.Engine.FlushAsync(CancellationToken.None);

        BlockMeta[] blocks = [.. disk.List("/data/blocks").Select(block => BlockMetaFile.Read(disk, $"/data/blocks/{block}/meta.json"))];
        Assert.That(blocks.Sum(block => block.ChunkCount), Is.LessThan(20));
        Assert.That(blocks.Sum(block => block.SizeBytes), Is.LessThan(4 * samples.Length));
        Assert.That(harness.ReadAll()[labels], Is.EqualTo(samples));
    }
}
