using System.Diagnostics;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Kills the server under load. After a restart, every acknowledged sample must exist, and no sample that was deleted or never sent.</summary>
public sealed class CrashTests
{
    // WAL segments are small too, so that their files grow large enough to be recycled.
    private static readonly string[] SmallMemtables = ["--storage-memtable-bytes", "1MiB", "--storage-wal-segment-bytes", "1MiB"];

    private TemporaryDirectory _directory = null!;

    private static int Rounds => TestSize.Of(quick: Enum.GetValues<CrashPoint>().Length, full: 50, "TSDB_CRASH_ROUNDS");

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Kill_AtAnyMoment_KeepsAcknowledgedWritesAndDeletions()
    {
        var clock = Stopwatch.StartNew();
        var random = new Random(TestSize.Seed);
        var loads = new List<CrashLoad>();
        int unfinished = 0;
        for (int round = 0; round < Rounds; round++)
        {
            var moment = (CrashPoint)(round % Enum.GetValues<CrashPoint>().Length);
            await using (ServerProcess server = await StartCleanAsync())
            {
                foreach (CrashLoad earlier in loads.TakeLast(2))
                {
                    await earlier.CheckAsync(server);
                }

                var load = new CrashLoad(round);
                loads.Add(load);
                await load.RunUntilKilledAsync(server, moment, random);
            }

            unfinished += HasUnfinishedFiles() ? 1 : 0;
            if (moment == CrashPoint.WhileRecovering)
            {
                await KillWhileRecoveringAsync(random);
            }
        }

        await using ServerProcess last = await StartCleanAsync();
        long acknowledged = 0;
        foreach (CrashLoad load in loads)
        {
            acknowledged += await load.CheckAsync(last);
        }

        TestContext.Out.WriteLine(
            $"{Rounds} rounds in {clock.Elapsed.TotalSeconds:F0} s: {acknowledged} samples acknowledged, 0 lost; "
            + $"{loads.Sum(load => load.Deletions)} deletions acknowledged, 0 undone; {unfinished} kills left a block, snapshot or other file unfinished");
    }

    [Test]
    public async Task Kill_WhileWalSegmentIsRecycled_KeepsAcknowledgedWrites()
    {
        var writer = new BallastWriter();
        bool wasRecycled = false;
        for (int round = 0; !wasRecycled && round < 30; round++) // the WAL may rotate to a new file just before the kill
        {
            await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"], ["--storage-shard-count", "1", .. SmallMemtables]);
            if (round > 0)
            {
                await writer.CheckAsync(server);
            }

            wasRecycled = server.Output.Contains("left by its former use as segment", StringComparison.Ordinal);
            for (int request = 0; request < 1000 && !IsNewestSegmentRecycled(); request++)
            {
                await writer.WriteAsync(server, requests: 1);
            }

            await writer.WriteAsync(server, requests: 1);
            Task inFlight = writer.TryWriteAsync(server);
            await server.KillAsync();
            await inFlight;
        }

        Assert.That(wasRecycled, Is.True, "No kill hit a recycled WAL segment.");
        await using ServerProcess last = await ServerProcess.StartAsync(_directory["data"]);
        await writer.CheckAsync(last);
    }

    [Test]
    public async Task Start_TruncatedWal_ServesRemainingSamples()
    {
        var load = new CrashLoad(0);
        await using (ServerProcess server = await ServerProcess.StartAsync(_directory["data"]))
        {
            await load.RunUntilKilledAsync(server, CrashPoint.AfterAcknowledgement, new Random(1));
        }

        TruncateLastSegments();
        await using ServerProcess again = await ServerProcess.StartAsync(_directory["data"], "--query-partial-results", "allow");
        JsonElement result = await again.QueryAsync("crash[30d]", CrashWriter.AfterAllSeconds);
        foreach (CrashWriter writer in load.Writers)
        {
            List<int> present = writer.Find(result);
            Assert.That(present, Is.EqualTo(Enumerable.Range(0, present.Count)), "The remaining samples must be the oldest ones, without gaps.");
            Assert.That(present, Has.Count.LessThanOrEqualTo(writer.Sent));
        }

        Assert.That(await again.WriteAsync("after value=1 1000000000"), Is.EqualTo(204));
        Assert.That(again.Output, Does.Contain("; truncating ").Or.Contain("is corrupt from byte"), "The loss must be logged.");
    }

    // Restarts the server after a kill. A kill is not corruption, so the server must not report any.
    private async Task<ServerProcess> StartCleanAsync()
    {
        ServerProcess server = await ServerProcess.StartAsync(_directory["data"], [.. SmallMemtables, .. CrashLoad.Arguments]);
        Assert.That(server.Output, Does.Not.Contain("is corrupt").And.Not.Contain("is missing"));
        return server;
    }

    private bool HasUnfinishedFiles() => Directory.EnumerateFileSystemEntries(_directory["data"], "*", SearchOption.AllDirectories)
        .Select(Path.GetFileName)
        .Any(name => name!.StartsWith("tmp-", StringComparison.Ordinal) || name.EndsWith(".tmp", StringComparison.Ordinal));

    // Bytes 48 to 55 of a recycled segment hold the file's previous segment number (docs/formats/wal.md#wal).
    private bool IsNewestSegmentRecycled()
    {
        try
        {
            string? newest = Directory.GetFiles(_directory["data/wal"], "*.log", SearchOption.AllDirectories).Max(StringComparer.Ordinal);
            if (newest is null)
            {
                return false;
            }

            using var file = new FileStream(newest, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            Span<byte> header = stackalloc byte[56];
            return file.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) == header.Length && header[48..].ContainsAnyExcept((byte)0);
        }
        catch (FileNotFoundException)
        {
            return false; // removed since it was listed
        }
    }

    // Kills the server twice during startup: as soon as it listens, which is when it starts to open the database, and after a random delay.
    private async Task KillWhileRecoveringAsync(Random random)
    {
        foreach (int milliseconds in new[] { 0, random.Next(1, 300) })
        {
            await using var server = ServerProcess.Launch(_directory["data"], [.. SmallMemtables, .. CrashLoad.Arguments]);
            await server.ListeningAsync();
            await Task.Delay(milliseconds); // randomizes the kill time; does not wait for a condition
            await server.KillAsync();
        }
    }

    // Truncates the written part of each shard's last segment by 10 bytes, like a torn write.
    private void TruncateLastSegments()
    {
        foreach (string shard in Directory.GetDirectories(Path.Combine(_directory["data"], "wal")))
        {
            string? last = Directory.GetFiles(shard, "*.log").Order(StringComparer.Ordinal).LastOrDefault(path => WrittenBytes(path) > 0);
            if (last is not null)
            {
                int written = WrittenBytes(last);
                using FileStream file = File.OpenWrite(last);
                file.SetLength(Math.Max(0, written - 10));
            }
        }
    }

    // Segments are preallocated, so zeros follow the written part.
    private static int WrittenBytes(string path) => File.ReadAllBytes(path).AsSpan().LastIndexOfAnyExcept((byte)0) + 1;
}
