using Tsdb.Codecs.Entropy;
using Tsdb.Codecs.Opaque;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Writing;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Blocks.Format;

/// <summary>Golden tests for a block of version 7: the writer must produce these bytes, and they must remain readable.</summary>
public sealed class StringBlockFormatTests
{
    private static readonly string[] FileNames = [BlockNames.Chunks, BlockNames.Index, BlockNames.Meta];
    private static readonly string[][] Texts = [["on", "off", "off", "on", "on"], ["id-4f09c2e71ab3", "id-d86512fe0c97", "id-07be3a94d5c1", "id-b2a8f05e6413"]];
    private static readonly long[] TimestampsNs = [1_000_000, 2_500_000, 2_600_000, 7_000_000, 9_100_000];

    [Test]
    public void Write_Example_GivesTheGoldenFiles()
    {
        InMemoryFileSystem files = TestBlock.NewDisk();
        using var writer = BlockWriter.Create(
            files, TestBlock.BlocksDirectory, TestBlock.Id, TenantId.Default, level: 1, new SequenceNumber(3), new SequenceNumber(9), CodebookSet.Empty);
        for (int row = 0; row < Texts.Length; row++)
        {
            var samples = new OpaqueSamples();
            Array.ForEach(Texts[row], text => samples.Add(TimestampsNs[samples.Count], [OpaqueValue.TextTag, .. System.Text.Encoding.UTF8.GetBytes(text)]));
            writer.BeginSeries(LabelSet.OfMetric($"text{row}").Canonical);
            writer.AddSealed(samples, 0, samples.Count);
        }

        writer.BeginSeries(LabelSet.OfMetric("value").Canonical);
        writer.AddSealed(TimestampsNs, [1, 0, 0, 1, 1]);
        writer.Publish();

        foreach (string name in FileNames)
        {
            Assert.That(files.ReadAllBytes(Path.Combine(TestBlock.DirectoryPath, name)), Is.EqualTo(HexDump.Read(File.ReadAllText(GoldenPath(name)))), name);
        }
    }

    [Test]
    public void Open_GoldenFiles_ReturnsTheStrings()
    {
        InMemoryFileSystem files = TestBlock.NewDisk();
        files.CreateDirectory(TestBlock.DirectoryPath);
        Array.ForEach(FileNames, name => files.WriteAllBytes(Path.Combine(TestBlock.DirectoryPath, name), HexDump.Read(File.ReadAllText(GoldenPath(name)))));

        Block block = Block.Open(files, TestBlock.DirectoryPath);

        TestBlock.Scrub(block);
        Assert.That(block.Meta.FormatVersion, Is.EqualTo(7));
        Assert.That(TestBlock.EntriesOf(block, 0)[0].ColumnNumber, Is.EqualTo(TestBlock.EntriesOf(block, 2)[0].ColumnNumber));
        for (uint row = 0; row < Texts.Length; row++)
        {
            var chunks = new List<ChunkSlice>();
            block.CollectOpaque(row, TimeRange.All, rank: 0, chunks);
            var reader = new MergedOpaqueReader();
            reader.Reset(chunks, TimeRange.All);
            var read = new List<(long, string)>();
            while (reader.MoveNext())
            {
                read.Add((reader.TimestampNs, OpaqueValue.Decode(reader.Encoded).AsString()));
            }

            Assert.That(read, Is.EqualTo(TimestampsNs.Zip(Texts[row])));
        }

        block.Release();
    }

    private static string GoldenPath(string name) =>
        Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Storage.Tests", "Blocks", "Format", "strings-7", $"{name}.hex");
}
