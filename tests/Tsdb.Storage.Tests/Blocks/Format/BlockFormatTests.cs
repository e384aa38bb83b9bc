using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Manifests;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Blocks.Format;

/// <summary>
/// Golden tests for the Block and MANIFEST examples in docs/formats/blocks.md: the writer must produce these bytes, and they must remain readable.
/// </summary>
public sealed class BlockFormatTests
{
    private static readonly string[] FileNames = [BlockNames.Chunks, BlockNames.Index];

    private static readonly TestSeries[] Series =
    [
        new(LabelSet.OfMetric("up", ("job", "a")), [new Sample(1_000, 1), new Sample(2_000, 0.5)]),
        new(LabelSet.OfMetric("up", ("job", "b")), [new Sample(1_000, 1), new Sample(2_000, 3)]),
    ];

    [Test]
    public void DataFile_Example_IsInTheDocument([ValueSource(nameof(FileNames))] string name, [Values] bool isSealed)
    {
        InMemoryFileSystem files = WriteExample(isSealed);
        Assert.That(
            FormatDocument.Fenced(OpeningOf(name, isSealed)), Is.EqualTo(HexDump.Write(files.ReadAllBytes(Path.Combine(TestBlock.DirectoryPath, name)))));
    }

    [Test]
    public void MetaFile_Example_IsInTheDocument([Values] bool isSealed)
    {
        InMemoryFileSystem files = WriteExample(isSealed);
        string meta = System.Text.Encoding.UTF8.GetString(files.ReadAllBytes(Path.Combine(TestBlock.DirectoryPath, BlockNames.Meta)));
        Assert.That(FormatDocument.Fenced(MetaOpeningOf(isSealed)), Is.EqualTo(meta));
    }

    [Test]
    public void Open_DocumentedBytes_ReturnsExampleData([Values] bool isSealed)
    {
        InMemoryFileSystem files = TestBlock.NewDisk();
        files.CreateDirectory(TestBlock.DirectoryPath);
        string meta = FormatDocument.Fenced(MetaOpeningOf(isSealed));
        files.WriteAllBytes(Path.Combine(TestBlock.DirectoryPath, BlockNames.Meta), System.Text.Encoding.UTF8.GetBytes(meta));
        foreach (string name in FileNames)
        {
            files.WriteAllBytes(Path.Combine(TestBlock.DirectoryPath, name), HexDump.Read(FormatDocument.Fenced(OpeningOf(name, isSealed))));
        }

        Block block = Block.Open(files, TestBlock.DirectoryPath);

        TestBlock.Scrub(block);
        Assert.That(Enumerable.Range(0, 2).Select(row => TestBlock.LabelsOf(block, (uint)row)), Is.EqualTo(Series.Select(s => s.Labels)));
        Assert.That(Enumerable.Range(0, 2).Select(row => TestBlock.SamplesOf(block, (uint)row)), Is.EqualTo(Series.Select(s => s.Samples)));
    }

    [Test]
    public void Manifest_Example_IsInTheDocumentAndCanBeRead()
    {
        var files = new InMemoryFileSystem();
        files.CreateDirectory("/data");
        using (Manifest manifest = Manifest.Open(files, "/data"))
        {
            manifest.Append(new ManifestEdit { ShardCount = 2 });
            manifest.Append(new ManifestEdit { Added = [TestBlock.Id], LastSequence = new SequenceNumber(300), Shards = [new ShardEdit(1, 4, 1000)] });
        }

        string dump = FormatDocument.Fenced("```text MANIFEST\n");
        Assert.That(HexDump.Write(files.ReadAllBytes("/data/MANIFEST")), Is.EqualTo(dump));
        Assert.That(ManifestFile.Decode(HexDump.Read(dump), "MANIFEST", out _).Blocks, Is.EqualTo(new[] { TestBlock.Id }));
    }

    [Test]
    public void Parity_Example_IsInTheDocumentAndRestoresFiles()
    {
        InMemoryFileSystem files = TestBlock.NewDisk();
        files.CreateDirectory(TestBlock.DirectoryPath);
        byte[][] contents = ["abc"u8.ToArray(), "de"u8.ToArray(), "f"u8.ToArray()];
        for (int i = 0; i < contents.Length; i++)
        {
            files.WriteAllBytes(Path.Combine(TestBlock.DirectoryPath, ParityFile.Covered[i]), contents[i]);
        }

        var parity = ParityFile.Of(3, 2, 1);
        parity.Build(files, TestBlock.DirectoryPath);
        string dump = FormatDocument.Fenced("```text parity.dat\n");
        Assert.That(HexDump.Write(parity.Encode()), Is.EqualTo(dump));

        files.WriteAllBytes(Path.Combine(TestBlock.DirectoryPath, BlockNames.Parity), HexDump.Read(dump));
        files.WriteAllBytes(Path.Combine(TestBlock.DirectoryPath, BlockNames.Index), [0, 0]);
        BlockRepairer.Repair(files, TestBlock.DirectoryPath);
        Assert.That(files.ReadAllBytes(Path.Combine(TestBlock.DirectoryPath, BlockNames.Index)), Is.EqualTo(contents[1]));
    }

    private static InMemoryFileSystem WriteExample(bool isSealed)
    {
        InMemoryFileSystem files = TestBlock.NewDisk();
        _ = isSealed ? TestBlock.WriteSealed(files, Series) : TestBlock.Write(files, Series);
        return files;
    }

    private static string OpeningOf(string name, bool isSealed) => isSealed ? $"```text sealed {name}\n" : $"```text {name}\n";

    private static string MetaOpeningOf(bool isSealed) => isSealed ? "```json sealed\n" : "```json\n";
}
