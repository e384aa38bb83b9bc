using System.Buffers;
using Tsdb.Codecs.Entropy;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Blocks.Writing;
using Tsdb.Storage.Blocks.Writing.Packs;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;
using Tsdb.Storage.Postings;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Blocks.Format;

/// <summary>Golden tests for a block of version 8: the writer must produce these bytes, they must remain readable, and no change goes unnoticed.</summary>
public sealed class PackedBlockFormatTests
{
    private static readonly string[] FileNames = [BlockNames.Chunks, BlockNames.Index, BlockNames.Meta];

    private static readonly (string Fleet, string Id, long TimeNs, double? Speed, string? State)[] Rows =
    [
        ("", "c", 5, 7, null), ("north", "b", 10, 1.5, "on"), ("north", "b", 20, null, "off"), ("north", "b", 30, 2.5, "off"), ("south", "a", 15, 0, "on"),
    ];

    private static readonly string[] Series =
    [
        "up 1=1", "m_speed{id=\"c\"} 5=7", "m_speed{fleet=\"north\",id=\"b\"} 10=1.5 30=2.5", "m_speed{fleet=\"south\",id=\"a\"} 15=0",
        "m_state{__field__=\"state\",fleet=\"north\",id=\"b\"} 10=on 20=off 30=off", "m_state{__field__=\"state\",fleet=\"south\",id=\"a\"} 15=on",
    ];

    [Test]
    public void Write_Example_GivesTheGoldenFiles()
    {
        InMemoryFileSystem files = TestBlock.NewDisk();
        using var writer = BlockWriter.Create(
            files, TestBlock.BlocksDirectory, TestBlock.Id, TenantId.Default, level: 1, new SequenceNumber(3), new SequenceNumber(9), CodebookSet.Empty);
        writer.BeginSeries(LabelSet.OfMetric("up").Canonical);
        writer.AddSealed([1], [1]);
        WritePack(writer.BeginPacks());
        writer.Publish();

        foreach (string name in FileNames)
        {
            Assert.That(files.ReadAllBytes(Path.Combine(TestBlock.DirectoryPath, name)), Is.EqualTo(GoldenOf(name)), name);
        }
    }

    [Test]
    public void Open_GoldenFiles_HasTheSeriesOfTheRows()
    {
        Block block = Block.Open(GoldenDisk(), TestBlock.DirectoryPath);

        TestBlock.Scrub(block);
        Assert.That(block.Meta.FormatVersion, Is.EqualTo(8));
        Assert.That(Read(block), Is.EqualTo(Series));
        block.Release();
    }

    [Test]
    public void Read_AnyByteFlipped_FailsOrIsUnchanged([Values(BlockNames.Chunks, BlockNames.Index)] string name)
    {
        int failures = 0;
        for (int offset = 0; offset < GoldenOf(name).Length; offset++)
        {
            InMemoryFileSystem files = GoldenDisk();
            BlockCorruptor.Flip(files, Path.Combine(TestBlock.DirectoryPath, name), offset);
            Block? block = null;
            try
            {
                block = Block.Open(files, TestBlock.DirectoryPath);
                Assert.That(Read(block), Is.EqualTo(Series), $"offset {offset}");
                Assert.That(() => new BlockScrubber(block, corruption => throw corruption).Run(), Throws.InstanceOf<CorruptionException>(), $"offset {offset}");
            }
            catch (Exception error) when (error is CorruptionException or DataFolderException)
            {
                failures++;
            }
            finally
            {
                block?.Release();
            }
        }

        Assert.That(failures, Is.GreaterThan(GoldenOf(name).Length / 2));
    }

    [Test]
    public void Read_ChangedSectionsWithValidChecksums_ThrowsNothingButCorruption()
    {
        Block block = Block.Open(GoldenDisk(), TestBlock.DirectoryPath);
        byte[][] sections = [block.IndexFile.SectionOf(SectionType.Packs).Bytes.ToArray(), block.IndexFile.SectionOf(SectionType.PackedTimes).Bytes.ToArray()];
        block.Release();
        (var random, int failures) = (new Random(TestSize.Seed), 0);
        for (int round = 0; round < TestSize.Of(quick: 5000, full: 500_000, "TSDB_PACK_MUTATIONS"); round++)
        {
            byte[][] changed = Array.ConvertAll(sections, section => section.ToArray());
            byte[] target = changed[random.Next(4) == 0 ? 1 : 0];
            target[random.Next(target.Length)] = (byte)(random.Next(2) == 0 ? random.Next(4) : random.Next(256));
            try
            {
                ReadIndex(Section.CopyOf(changed[0]), Section.CopyOf(changed[1]));
            }
            catch (CorruptionException)
            {
                failures++;
            }
        }

        Assert.That(failures, Is.GreaterThan(500));
    }

    private static void ReadIndex(Section directory, Section times)
    {
        SectionCursor cursor = directory.CursorAt(0);
        var pack = new Pack(directory, ref cursor, times);
        foreach (PackedField field in pack.Columns.Select((_, column) => new PackedField(pack, column, firstRow: 0, firstOrdinal: 0)))
        {
            foreach (uint row in field.RowsByLabels().Select(row => (uint)row))
            {
                field.CopyLabels(row, new ArrayBufferWriter<byte>());
                field.ChunksOf(row);
            }
        }

        Array.ForEach(pack.TagSets.Tags, tag => tag.Find("north"u8, []));
    }

    private static void WritePack(IPackOutput output)
    {
        var pack = new PackWriter(TenantId.Default, [new("m_speed", "", IsTyped: false), new("m_state", "state", IsTyped: true)], maxGroupRows: 3, output);
        (int fleet, int id) = (pack.TagSets.TagOf("fleet"u8), pack.TagSets.TagOf("id"u8));
        RowColumn[] columns = [new(), new()];
        Array.ForEach(columns, column => column.Reset(Rows.Length));
        int[] tagSets = new int[Rows.Length];
        foreach ((int row, var values) in Rows.Index())
        {
            int[] codes = [pack.TagSets.CodeOf(fleet, Utf8(values.Fleet)), pack.TagSets.CodeOf(id, Utf8(values.Id))];
            if (!pack.TagSets.IsLast(codes))
            {
                pack.TagSets.Add(codes);
            }

            tagSets[row] = pack.TagSets.Count - 1;
            (columns[0].IsPresent[row], columns[0].Bits[row]) = (values.Speed is not null, BitConverter.DoubleToInt64Bits(values.Speed ?? 0));
            (columns[1].IsPresent[row], columns[1].Bits[row]) = (values.State is not null, columns[1].AddEntry(OpaqueValue.TextTag, Utf8(values.State ?? "")));
        }

        pack.Add([.. Enumerable.Range(0, Rows.Length)], tagSets, [.. Rows.Select(row => row.TimeNs)], columns);
        pack.Finish();

        static byte[] Utf8(string text) => System.Text.Encoding.UTF8.GetBytes(text);
    }

    private static List<string> Read(Block block)
    {
        List<string> series = [];
        for (uint row = 0; row < block.SeriesCount; row++)
        {
            var labels = new ArrayBufferWriter<byte>();
            block.CopyLabels(row, labels);
            List<string> parts = [$"{LabelSet.FromCanonical(SeriesNamespace.AsWritten(labels.WrittenSpan))}"];
            (List<ChunkSlice> floats, List<ChunkSlice> opaque, var texts) = ([], [], new MergedOpaqueReader());
            block.CollectChunks(row, TimeRange.All, rank: 0, floats);
            foreach (ChunkSlice chunk in floats)
            {
                (long[] timesNs, double[] values) = (new long[chunk.Count], new double[chunk.Count]);
                ChunkLayer.Decode(chunk, timesNs, values);
                parts.AddRange(timesNs.Zip(values, (timeNs, value) => $"{timeNs}={value}"));
            }

            block.CollectOpaque(row, TimeRange.All, rank: 0, opaque);
            for (texts.Reset(opaque, TimeRange.All); texts.MoveNext();)
            {
                parts.Add($"{texts.TimestampNs}={OpaqueValue.Decode(texts.Encoded).AsString()}");
            }

            series.Add(string.Join(' ', parts));
        }

        return series;
    }

    private static InMemoryFileSystem GoldenDisk()
    {
        InMemoryFileSystem files = TestBlock.NewDisk();
        files.CreateDirectory(TestBlock.DirectoryPath);
        Array.ForEach(FileNames, name => files.WriteAllBytes(Path.Combine(TestBlock.DirectoryPath, name), GoldenOf(name)));
        return files;
    }

    private static byte[] GoldenOf(string name) =>
        HexDump.Read(File.ReadAllText(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Storage.Tests", "Blocks", "Format", "packs-8", $"{name}.hex")));
}
