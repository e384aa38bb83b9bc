using System.Buffers.Binary;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Tool.Repairing;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

public sealed class RepairVerbTests
{
    private SmallDatabase _database = null!;
    private TextConsole _console = null!;
    private string _parity = null!;

    [SetUp]
    public async Task WriteBlock()
    {
        _database = new SmallDatabase();
        _console = new TextConsole();
        await _database.RunAsync(flushes: true);
        _parity = Path.Combine(_database.DataPath, "parity.dat");
        File.Move(Path.Combine(_database.Block, "parity.dat"), _parity); // simulates a block of an earlier release, which has no parity to repair it from
    }

    [TearDown]
    public void Delete() => _database.Dispose();

    [Test]
    public async Task Run_CorruptChunk_KeepsOtherChunksAndReportsLoss()
    {
        string corrupt = _database.Block;
        SmallDatabase.Flip(Path.Combine(corrupt, "chunks.dat"), 93);

        RepairVerb.Run(_database.DataPath, _console.Console, CancellationToken.None);

        Assert.That(_console.Text, Does.Contain("4 samples of cpu{host=\"a\"} from 2023-11-14T22:13:20Z to 2023-11-14T22:13:23Z"));
        Assert.That(_console.Text, Does.Contain(
            $"Block {Path.GetFileName(corrupt)}: 4 of 8 samples are lost; the rest were copied to block {Path.GetFileName(_database.Block)}."));
        Assert.That(Directory.Exists(Path.Combine(_database.DataPath, "quarantine", Path.GetFileName(corrupt))));
        Assert.That(await VerifyVerb.RunAsync(_database.DataPath, readsSamples: true, _console.Console, CancellationToken.None), Is.Zero, _console.Text);
        Assert.That(await CountSeriesAsync(), Is.EqualTo(1));
    }

    [TestCase("nothing", ExpectedResult = true)]
    [TestCase("chunk", ExpectedResult = false)]
    [TestCase("block", ExpectedResult = false)]
    [TestCase("block MANIFEST", ExpectedResult = false)]
    public bool Run_ClusterNode_KeepsItsDirectoryIdOnlyIfNothingIsLost(string lost)
    {
        string id = Path.Combine(_database.DataPath, "DIRECTORY_ID");
        File.WriteAllText(id, "1");
        Dictionary<string, Action> losses = new()
        {
            ["chunk"] = () => SmallDatabase.Flip(Path.Combine(_database.Block, "chunks.dat"), 93),
            ["block"] = () => Directory.Delete(_database.Block, recursive: true),
            ["MANIFEST"] = () => File.Delete(Path.Combine(_database.DataPath, "MANIFEST")),
        };
        Array.ForEach(lost.Split(' '), name => losses.GetValueOrDefault(name)?.Invoke());

        RepairVerb.Run(_database.DataPath, _console.Console, CancellationToken.None);

        return File.Exists(id);
    }

    [Test]
    public void Repair_ClusterNodeIsInterruptedAfterTheManifestIsRebuilt_StillResyncs()
    {
        string id = Path.Combine(_database.DataPath, "DIRECTORY_ID");
        File.WriteAllText(id, "1");
        File.Delete(Path.Combine(_database.DataPath, "MANIFEST"));
        var services = new StorageServices(PhysicalFileSystem.Instance, TimeProvider.System, new Random(1), NullLoggerFactory.Instance);
        var repairer = new DataDirectoryRepairer(new DataDirectory(_database.DataPath), services, Interrupt);

        Assert.That(() => repairer.Repair(CancellationToken.None), Throws.TypeOf<OperationCanceledException>());
        Assert.That(id, Does.Not.Exist);

        static void Interrupt(string report) =>
            new CancellationToken(report.Contains("has been rebuilt", StringComparison.Ordinal)).ThrowIfCancellationRequested();
    }

    [TestCase("chunks.dat")]
    [TestCase("index.dat")]
    [TestCase("meta.json")]
    public async Task Run_CorruptFileWithParity_RestoresFile(string name)
    {
        string block = _database.Block;
        File.Move(_parity, Path.Combine(block, "parity.dat"));
        byte[] written = File.ReadAllBytes(Path.Combine(block, name));
        File.WriteAllBytes(Path.Combine(block, name), new byte[written.Length]);

        RepairVerb.Run(_database.DataPath, _console.Console, CancellationToken.None);

        Assert.That(_console.Text, Does.Contain($"{Path.Combine(block, name)} is corrupt at byte 0").And.Contain("restored from parity.dat"));
        Assert.That(File.ReadAllBytes(Path.Combine(block, name)), Is.EqualTo(written));
        Assert.That(await VerifyVerb.RunAsync(_database.DataPath, readsSamples: true, _console.Console, CancellationToken.None), Is.Zero, _console.Text);
        Assert.That(await CountSeriesAsync(), Is.EqualTo(2));
    }

    // Section types: symbols, labels, series, timestamp columns, chunk index.
    [TestCase(2)]
    [TestCase(3)]
    [TestCase(4)]
    [TestCase(7)]
    [TestCase(8)]
    public async Task Run_EssentialIndexSectionCorrupt_QuarantinesBlock(int section)
    {
        string corrupt = _database.Block;
        FlipSection(corrupt, section);

        RepairVerb.Run(_database.DataPath, _console.Console, CancellationToken.None);

        Assert.That(_console.Text, Does.Contain("index.dat is corrupt").And.Contain("Lost: "));
        Assert.That(File.Exists(Path.Combine(_database.DataPath, "quarantine", Path.GetFileName(corrupt), "chunks.dat")));
        Assert.That(await CountSeriesAsync(), Is.Zero);
    }

    // Section types: postings, virtual shards, copy of meta.json.
    [TestCase(5)]
    [TestCase(6)]
    [TestCase(0x8002)]
    public async Task Run_DerivedIndexSectionCorrupt_KeepsEverySample(int section)
    {
        string corrupt = _database.Block;
        FlipSection(corrupt, section);

        RepairVerb.Run(_database.DataPath, _console.Console, CancellationToken.None);

        Assert.That(_console.Text, Does.Contain($"Block {Path.GetFileName(corrupt)}: 0 of 8 samples are lost"));
        Assert.That(await VerifyVerb.RunAsync(_database.DataPath, readsSamples: true, _console.Console, CancellationToken.None), Is.Zero, _console.Text);
        Assert.That(await CountSeriesAsync(), Is.EqualTo(2));
    }

    [Test]
    public async Task Run_CorruptMeta_RebuildsIt([Values] bool wasInterrupted)
    {
        string path = Path.Combine(_database.Block, "meta.json");
        byte[] before = File.ReadAllBytes(path);
        if (wasInterrupted)
        {
            File.WriteAllBytes(Path.Combine(_database.Block, "meta.tmp"), before[..10]);
        }

        SmallDatabase.Flip(path, 100);

        RepairVerb.Run(_database.DataPath, _console.Console, CancellationToken.None);

        Assert.That(_console.Text, Does.Contain("has been rebuilt from the block's index"));
        Assert.That(File.ReadAllBytes(path), Is.EqualTo(before));
        Assert.That(await CountSeriesAsync(), Is.EqualTo(2));
    }

    [Test]
    public async Task Run_CorruptMetaAndCopy_QuarantinesBlock()
    {
        string corrupt = _database.Block;
        SmallDatabase.Flip(Path.Combine(corrupt, "meta.json"), 100);
        FlipSection(corrupt, 0x8002);

        RepairVerb.Run(_database.DataPath, _console.Console, CancellationToken.None);

        Assert.That(_console.Text, Does.Contain("meta.json is corrupt").And.Contain("Lost: "));
        Assert.That(await CountSeriesAsync(), Is.Zero);
    }

    [Test]
    public void Run_NoCorruption_ChangesNothing()
    {
        Dictionary<string, string> before = _database.ReadFiles();

        RepairVerb.Run(_database.DataPath, _console.Console, CancellationToken.None);

        Assert.That(_console.Text, Does.Contain("No corrupt blocks found."));
        Assert.That(_database.ReadFiles(), Is.EqualTo(before));
    }

    [Test]
    public async Task Run_DatabaseInUse_IsRejected()
    {
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(_database.DataPath);

        Assert.That(
            () => RepairVerb.Run(_database.DataPath, _console.Console, CancellationToken.None),
            Throws.TypeOf<DataFolderException>().With.Message.Contains("in use"));
    }

    [Test]
    public void Run_NotADataDirectory_IsRejectedWithoutChanges()
    {
        string other = Path.Combine(_database.DataPath, "other");
        Directory.CreateDirectory(other);

        Assert.That(
            () => RepairVerb.Run(other, _console.Console, CancellationToken.None),
            Throws.TypeOf<DataFolderException>().With.Message.Contains("not a data directory"));
        Assert.That(Directory.EnumerateFileSystemEntries(other), Is.Empty);
    }

    // Each footer entry is 24 bytes (docs/formats/blocks.md#data-files), with the section type at offset 0 and the payload offset at 8.
    private static void FlipSection(string block, int type)
    {
        string path = Path.Combine(block, "index.dat");
        byte[] index = File.ReadAllBytes(path);
        int count = BinaryPrimitives.ReadInt32LittleEndian(index.AsSpan(^24));
        byte[] entry = index[^((count + 1) * 24)..^24].Chunk(24).Single(e => BinaryPrimitives.ReadUInt16LittleEndian(e) == type);
        SmallDatabase.Flip(path, (int)BinaryPrimitives.ReadInt64LittleEndian(entry.AsSpan(8)));
    }

    private async Task<int> CountSeriesAsync()
    {
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(_database.DataPath);
        int series = 0;
        await foreach (Series _ in database.SelectAsync([], DateTimeOffset.MinValue, DateTimeOffset.MaxValue))
        {
            series++;
        }

        return series;
    }
}
