using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>After the WAL of a killed server is corrupted, the server starts, logs the file and offset, updates a metric, and serves all intact data.</summary>
public sealed class CorruptWalTests
{
    private const int Requests = 6;

    private static readonly TestCaseData[] Corruptions =
    [
        Case("TruncatedLastRecord", bytes => bytes[..^10], Requests - 1, " is corrupt from byte ", "wal_quarantined_ranges"),
        Case("FlippedBitInTheLastRecord", bytes => Flip(bytes, bytes.Length - 3), Requests - 1, " is corrupt from byte ", "wal_quarantined_ranges"),
        Case(
            "RecordOfFourGigabytes",
            bytes => [.. bytes, .. Enumerable.Repeat((byte)0xFF, 64)],
            Requests,
            "ends in an incomplete write at byte ",
            "wal_torn_bytes"),
        Case("FlippedBitInTheMiddle", bytes => Flip(bytes, bytes.Length / 2), Requests - 1, " is corrupt from byte ", "wal_quarantined_ranges"),
        Case("FlippedBitInTheHeader", bytes => Flip(bytes, 20), Requests, " is corrupt from byte 0 to 64", "wal_quarantined_ranges"),
    ];

    private TemporaryDirectory _killed = null!;
    private TemporaryDirectory _directory = null!;

    // Each request writes a separate series, so a corrupt record loses exactly one.
    [OneTimeSetUp]
    public async Task WriteAndKillAsync()
    {
        _killed = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(_killed.Path, "--storage-shard-count", "1");
        for (int i = 0; i < Requests; i++)
        {
            Assert.That(await server.WriteAsync($"kept,i={i} value={i} {i}000000000"), Is.EqualTo(204));
        }

        await server.KillAsync();
    }

    [OneTimeTearDown]
    public void DeleteKilledDirectory() => _killed.Dispose();

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [TestCaseSource(nameof(Corruptions))]
    public async Task Start_CorruptWal_LogsCorruptionAndServesIntactData(Func<byte[], byte[]> corrupt, int remaining, string message, string metric)
    {
        string segment = CopyKilledDirectory();
        File.WriteAllBytes(segment, corrupt(Written(segment)));

        await using ServerProcess server =
            await ServerProcess.StartAsync(_directory["data"], "--storage-shard-count", "1", "--query-partial-results", "allow");
        Assert.That(server.Output, Does.Contain(segment + message).Or.Contain($"{segment} {message}"));
        Assert.That(await server.QueryNumberAsync("count(count_over_time(kept[1m]))", Requests), Is.EqualTo(remaining));
        Assert.That(await server.Client.GetStringAsync("/metrics"), Does.Match($"(?m)^{metric}[a-z_]*({{.*}})? [1-9]"));
        Assert.That(await server.WriteAsync("after value=1 1000000000"), Is.EqualTo(204));
    }

    [Test]
    public async Task Start_ZerosAfterLastRecord_LogsUncleanShutdownAndLosesNothing()
    {
        string segment = CopyKilledDirectory();
        File.WriteAllBytes(segment, [.. Written(segment), .. new byte[4096]]);

        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"], "--storage-shard-count", "1");
        Assert.That(server.Output, Does.Contain($"{segment} was not closed cleanly: its records end at byte "));
        Assert.That(await server.QueryNumberAsync("count(count_over_time(kept[1m]))", Requests), Is.EqualTo(Requests));
    }

    [Test]
    public async Task Start_EmptyNewestSegment_LosesNothing()
    {
        string segment = CopyKilledDirectory();
        File.WriteAllBytes(segment.Replace("0000000001", "0000000002", StringComparison.Ordinal), []);

        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"], "--storage-shard-count", "1");
        Assert.That(await server.QueryNumberAsync("count(count_over_time(kept[1m]))", Requests), Is.EqualTo(Requests));
        Assert.That(server.Output, Does.Not.Contain("corrupt"));
    }

    private static TestCaseData Case(string name, Func<byte[], byte[]> corrupt, int remaining, string message, string metric) =>
        new TestCaseData(corrupt, remaining, message, metric).SetName($"Start_{name}_LogsCorruptionAndServesIntactData");

    // Returns a segment without its preallocated trailing zeros. The last record that this test writes does not end in a zero byte.
    private static byte[] Written(string segment)
    {
        byte[] bytes = File.ReadAllBytes(segment);
        return bytes[..(bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1)];
    }

    private static byte[] Flip(byte[] bytes, int offset)
    {
        bytes[offset] ^= 0x10;
        return bytes;
    }

    // Returns the path of the only segment of the copy.
    private string CopyKilledDirectory()
    {
        TemporaryDirectory.Copy(_killed.Path, _directory["data"]);
        return Directory.GetFiles(Path.Combine(_directory["data"], "wal", "0000")).Single();
    }
}
