using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Blocks.Columns;

public sealed class ChunkEntryReaderTests
{
    [Test]
    public void TryRead_WithoutStatistics_ReturnsAllOtherFields()
    {
        // Chunks of 3 samples: small decimals, large decimals, decimals with a raw sum, raw values, no statistics, and a final chunk.
        double[] values = [1, 2, 3, -4e12, 5e12, 6.5, 8e15, 8e15, 8e15, Math.PI, Math.E, 1, 1, double.NaN, 2, 7, 8, 9];
        InMemoryFileSystem files = TestBlock.NewDisk();
        TestBlock.Write(files, [new TestSeries(LabelSet.OfMetric("m"), [.. values.Select((value, i) => new Sample(i, value))])]);
        Block block = Block.Open(files, TestBlock.DirectoryPath);
        var entries = new List<ChunkEntry>();

        ChunkEntryReader reader = block.ChunkEntriesOf(0);
        while (reader.TryRead(out ChunkEntry entry, withStatistics: false))
        {
            entries.Add(entry);
        }

        Assert.That(entries, Has.Count.EqualTo(6).And.EqualTo(TestBlock.EntriesOf(block, 0).Select(entry => entry with { Statistics = null })));
        block.Release();
    }
}
