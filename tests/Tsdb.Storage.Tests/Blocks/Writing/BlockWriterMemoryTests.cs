using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Writing;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Blocks.Writing;

/// <summary>A block of any number of series is written in bounded memory.</summary>
[NonParallelizable]
public sealed class BlockWriterMemoryTests
{
    private const int FewSeries = 60_000; // more than one run
    private const int ManySeries = 250_000;

    [Test]
    public void AddChunk_ManySeries_RetainsUnder8BytesPerSeries()
    {
        using var folder = new TemporaryDirectory();
        using BlockWriter writer = BlockWriter.Create(
            PhysicalFileSystem.Instance, folder.Path, TestBlock.Id, default, level: 0, new SequenceNumber(1), new SequenceNumber(1));
        ChunkSlice chunk = TestChunk.Raw([new Sample(1_000, 1)]);
        long atFew = 0;
        for (int i = 0; i < ManySeries; i++)
        {
            if (i == FewSeries)
            {
                atFew = GC.GetTotalMemory(forceFullCollection: true);
            }

            writer.BeginSeries(LabelSet.OfMetric("up", ("host", $"{i / 5:d6}"), ("job", "node"), ("port", $"{i % 5}"), ("zone", $"{i % 3}")).Canonical);
            writer.AddChunk(chunk);
        }

        double bytesPerSeries = (double)(GC.GetTotalMemory(forceFullCollection: true) - atFew) / (ManySeries - FewSeries);
        Assert.That(writer.Publish().SeriesCount, Is.EqualTo(ManySeries));
        Assert.That(bytesPerSeries, Is.LessThan(8));
    }
}
