using Tsdb.Embedded;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

public sealed class VerifyVerbTests
{
    private SmallDatabase _database = null!;
    private TextConsole _console = null!;

    [SetUp]
    public async Task WriteBlock()
    {
        _database = new SmallDatabase();
        _console = new TextConsole();
        await _database.RunAsync(flushes: true);
    }

    [TearDown]
    public void Delete() => _database.Dispose();

    [Test]
    public async Task Run_IntactDirectory_ReadsEveryFileAndChangesNothing([Values] bool readsSamples)
    {
        await _database.RunAsync();
        Dictionary<string, string> before = _database.ReadFiles();

        Assert.That(await RunAsync(readsSamples), Is.Zero, _console.Text);
        Assert.That(_console.Text, Does.Contain("Read 1 blocks, 1 WAL segments, 1 checkpoints and 5 other files").And.Contain("No corruption found."));
        Assert.That(_database.ReadFiles(), Is.EqualTo(before));
    }

    [TestCase(
        "chunks.dat",
        81,
        "chunks.dat is corrupt at byte 80: the checksum of a timestamp column does not match: 4 samples of cpu{host=\"a\"} from 2023-11-14T22:13:20Z")]
    [TestCase(
        "chunks.dat",
        93,
        "chunks.dat is corrupt at byte 92: the checksum of a chunk does not match: 4 samples of cpu{host=\"a\"} from 2023-11-14T22:13:20Z")]
    [TestCase("chunks.dat", 120, "its Merkle root is")]
    [TestCase("index.dat", 90, "the checksum of section Symbols does not match")]
    [TestCase("../../MANIFEST", 20, "MANIFEST is corrupt")]
    public async Task Run_FlippedByteInBlock_IsReported(string file, int offset, string message)
    {
        SmallDatabase.Flip(Path.Combine(_database.Block, file), offset);

        Assert.That(await RunAsync(), Is.EqualTo(1));
        Assert.That(_console.Text, Does.Contain(message));
    }

    [Test]
    public async Task Run_FlippedByteInWalOrCheckpoint_IsReported([Values("*.log", "*.checkpoint")] string pattern)
    {
        await _database.RunAsync();
        string path = Directory.GetFiles(_database.WalPath, pattern).Single();
        SmallDatabase.Flip(path, 90);

        Assert.That(await RunAsync(), Is.EqualTo(1));
        Assert.That(_console.Text, Does.Contain($"{path} is corrupt at byte 64: "));
    }

    [Test]
    public async Task Run_CorruptAuxiliaryFile_IsReported([Values] bool isHeader)
    {
        byte[] manifest = File.ReadAllBytes(Path.Combine(_database.DataPath, "MANIFEST"));
        File.WriteAllBytes(Path.Combine(_database.DataPath, "METADATA"), isHeader ? manifest : [.. "TSDBMETA"u8, 1, 0, 0, 0, .. manifest[12..]]);
        var server = new byte[16 + 1024];
        "not a list of queries"u8.CopyTo(server);
        File.WriteAllBytes(Path.Combine(_database.DataPath, "QUERIES"), server);

        Assert.That(await RunAsync(), Is.EqualTo(1));
        Assert.That(_console.Text, Does.Contain("METADATA is corrupt at byte 0").And.Contain("QUERIES is corrupt at byte 0"));
    }

    [Test]
    public async Task Run_ConcurrentCompaction_FindsNoCorruption()
    {
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(_database.DataPath);
        Task writing = Task.Run(async () =>
        {
            for (int round = 0; round < 30; round++)
            {
                database.WriteLineProtocol(System.Text.Encoding.UTF8.GetBytes($"busy,i={round % 7} value={round} {round}000000000"));
                await database.CompactAsync();
            }
        });
        while (!writing.IsCompleted)
        {
            Assert.That(await RunAsync(), Is.Zero, _console.Text);
        }

        await writing;
    }

    [Test]
    public async Task Run_NotADataDirectory_Fails()
    {
        string otherDirectory = Path.GetDirectoryName(_database.Block)!;
        Assert.That(await VerifyVerb.RunAsync(otherDirectory, readsSamples: false, _console.Console, CancellationToken.None), Is.EqualTo(1));
        Assert.That(_console.Text, Does.Contain("not a data directory"));
    }

    private Task<int> RunAsync(bool readsSamples = false) => VerifyVerb.RunAsync(_database.DataPath, readsSamples, _console.Console, CancellationToken.None);
}
