using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Recovery;

/// <summary>A data directory with a corrupt MANIFEST opens with all its samples, and without deleted or replaced ones.</summary>
public sealed class ManifestRecoveryTests
{
    private const string ManifestPath = "/data/MANIFEST";
    private const long DayNs = 86_400_000_000_000;
    private static readonly LabelSet[] Series = [.. Enumerable.Range(0, 3).Select(i => LabelSet.OfMetric("m", ("i", $"{i}")))];

    private InMemoryFileSystem _files = null!;

    [SetUp]
    public void CreateDisk() => _files = new InMemoryFileSystem();

    // Covers flushes, compactions, unflushed WAL data and overwritten samples.
    [Test]
    public async Task Open_AnyByteFlipped_KeepsEverySample([Values] bool isStopped)
    {
        InMemoryFileSystem written = await WriteAsync(rounds: 3, isStopped);
        byte[] manifest = written.ReadAllBytes(ManifestPath);
        Dictionary<LabelSet, Sample[]> expected = await ReadAsync(written.Crash(CrashSurvivors.Everything));
        for (int i = 0; i < manifest.Length; i += TestSize.Of(quick: 11, full: 3))
        {
            InMemoryFileSystem disk = written.Crash(CrashSurvivors.Everything);
            byte[] damaged = [.. manifest];
            damaged[i] ^= (byte)(1 << (i % 8));
            disk.WriteAllBytes(ManifestPath, damaged);

            Assert.That(await ReadAsync(disk), Is.EqualTo(expected), $"byte {i}");
            Assert.That(disk.ReadAllBytes("/data/quarantine/MANIFEST-1"), Is.EqualTo(damaged));
        }
    }

    [Test]
    public async Task Open_ManifestMissing_KeepsEverySampleAndLogsIt([Values] bool isStopped)
    {
        InMemoryFileSystem written = await WriteAsync(rounds: 3, isStopped);
        Dictionary<LabelSet, Sample[]> expected = await ReadAsync(written.Crash(CrashSurvivors.Everything));
        written.DeleteFile(ManifestPath);
        using var logging = new ListLoggerFactory();

        await using (EngineHarness harness = await EngineHarness.OpenAsync(written, logging: logging))
        {
            Assert.That(harness.ReadAll(), Is.EqualTo(expected));
            await harness.WriteAsync((Series[0], 5, -5));
        }

        Assert.That(logging.Logger.Messages.Count(message => message.Message.Contains("MANIFEST is missing")), Is.EqualTo(1));
        expected[Series[0]] = [.. expected[Series[0]].Where(sample => sample.TimestampNs != 5).Append(new Sample(5, -5)).OrderBy(sample => sample.TimestampNs)];
        Assert.That(await ReadAsync(written), Is.EqualTo(expected), "new writes outrank old ones");
    }

    [Test]
    public async Task Open_CorruptManifestListsAMissingBlock_WarnsOfMissingSamples()
    {
        InMemoryFileSystem written = await WriteAsync(rounds: 1, isStopped: true);
        string lost = written.List("/data/blocks").Single();
        written.DeleteDirectory($"/data/blocks/{lost}");
        written.WriteAllBytes(ManifestPath, [.. written.ReadAllBytes(ManifestPath), 1]);
        for (int start = 0; start < 2; start++)
        {
            using var logging = new ListLoggerFactory();
            await using EngineHarness harness = await EngineHarness.OpenAsync(written, logging: logging);
            harness.Notes = new ReadingNotes();
            harness.ReadAll();

            Assert.That(harness.Notes.Warnings.Single(), Does.StartWith("samples may be missing: ").And.Contain(lost));
            Assert.That(logging.Logger.Messages.Count(message => message.Level == LogLevel.Error && message.Message.Contains(lost)), Is.EqualTo(1));
        }
    }

    // The corrupt edit may be the one that removed a block: then no data is missing, and there must be no warning.
    [Test]
    public async Task Open_AnyByteFlippedAfterBlocksWereDropped_MissesNothing()
    {
        await using (EngineHarness harness = await EngineHarness.OpenAsync(_files, shards: 1))
        {
            for (int round = 0; round < 3; round++)
            {
                await harness.WriteAsync((Series[0], round, round));
                await harness.Engine.CompactAsync(CancellationToken.None);
                await harness.Engine.DeleteAsync([[]], TimeRange.All, CancellationToken.None);
                await harness.Engine.ReclaimAsync(CancellationToken.None);
            }

            await harness.WriteAsync((Series[1], 7, 7));
        }

        byte[] manifest = _files.ReadAllBytes(ManifestPath);
        for (int i = 0; i < manifest.Length; i += TestSize.Of(quick: 5, full: 1))
        {
            InMemoryFileSystem disk = _files.Crash(CrashSurvivors.Everything);
            byte[] damaged = [.. manifest];
            damaged[i] ^= (byte)(1 << (i % 8));
            disk.WriteAllBytes(ManifestPath, damaged);
            await using EngineHarness harness = await EngineHarness.OpenAsync(disk, shards: 1);
            harness.Notes = new ReadingNotes();

            Assert.That(harness.ReadAll().Keys, Is.EqualTo(new[] { Series[1] }), $"byte {i}");
            Assert.That(harness.Notes.Warnings, Is.Empty, $"byte {i}");
        }
    }

    [Test]
    public async Task Open_HalfRestoredBackup_IsRejected()
    {
        InMemoryFileSystem written = await WriteAsync(rounds: 1, isStopped: true);
        written.DeleteFile(ManifestPath);
        written.WriteAllBytes("/data/RESTORE", "backup"u8);

        Assert.That(() => EngineHarness.OpenAsync(written), Throws.TypeOf<DataFolderException>().With.Message.Contains("run `tsdb restore` again"));
    }

    // Crashes before each call of a compaction and deletes the MANIFEST: either the inputs or the outputs are live, never both or a part.
    [Test]
    public async Task Open_ManifestLostDuringCompaction_UsesInputsOrOutputs()
    {
        var images = new List<(string Call, InMemoryFileSystem Disk)>();
        Dictionary<LabelSet, Sample[]> expected;
        await using (EngineHarness harness = await EngineHarness.OpenAsync(_files, shards: 1))
        {
            await harness.WriteAsync([.. Series.SelectMany((labels, i) => Days(labels, i, first: 0))]);
            await harness.Engine.CompactAsync(CancellationToken.None);
            await harness.WriteAsync([.. Series.SelectMany((labels, i) => Days(labels, i, first: 1))]);
            expected = harness.ReadAll();
            _files.BeforeCall = (call, path) => images.Add(($"{call} {path}", _files.Crash(CrashSurvivors.Everything)));
            await harness.Engine.CompactAsync(CancellationToken.None);
            _files.BeforeCall = null;
        }

        Assert.That(images, Has.Count.GreaterThan(30));
        foreach ((string call, InMemoryFileSystem disk) in images)
        {
            disk.DeleteFile(ManifestPath);
            await using (EngineHarness harness = await EngineHarness.OpenAsync(disk, shards: 1))
            {
                Assert.That(harness.ReadAll(), Is.EqualTo(expected), $"stopped before {call}");
            }

            string[] blocks = [.. disk.List("/data/blocks")];
            IEnumerable<string> replaced = blocks.SelectMany(block => MetaOf(disk, block).Replaces).Select(id => id.ToString());
            Assert.That(blocks.Intersect(replaced), Is.Empty, $"stopped before {call}");
        }
    }

    [Test]
    public async Task Open_ManifestMissingAndObsoleteFilesRemain_ResurrectsNothing([Values("unsynced", "query", "replica")] string cause)
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(_files, shards: 1);
        IReadOnlyList<IDisposable> holds = cause == "replica" ? harness.Engine.Log.Hold(from: null) : [];
        await harness.WriteAsync((Series[0], 1, 1), (Series[0], 2, 2));
        await harness.Engine.CompactAsync(CancellationToken.None);
        holds.ToList().ForEach(hold => hold.Dispose());
        using ISeriesCursor? query = cause == "query" ? harness.Engine.Series.Select(new SeriesSelection([], TimeRange.All), CancellationToken.None) : null;
        await harness.Engine.DeleteAsync([[]], new TimeRange(1, 1), CancellationToken.None);
        await harness.Engine.ReclaimAsync(CancellationToken.None);

        InMemoryFileSystem disk = _files.Crash(CrashSurvivors.SyncedOnly);
        disk.DeleteFile(ManifestPath);

        Assert.That((await ReadAsync(disk))[Series[0]], Is.EqualTo([new Sample(2, 2)]));
    }

    private static (LabelSet Labels, long TimestampNs, double Value)[] Days(LabelSet labels, int i, int first) =>
        [.. Enumerable.Range(0, 4).Select(day => (labels, (day * 30 * DayNs) + first, (day * 10.0) + i + first))];

    private static BlockMeta MetaOf(IFileSystem files, string block) => BlockMetaFile.Read(files, $"/data/blocks/{block}/{BlockNames.Meta}");

    private async Task<InMemoryFileSystem> WriteAsync(int rounds, bool isStopped)
    {
        InMemoryFileSystem killed;
        await using (EngineHarness harness = await EngineHarness.OpenAsync(_files))
        {
            for (int round = 0; round < rounds; round++)
            {
                await harness.WriteAsync([.. Series.Select((labels, i) => (labels, 10L * round, (10.0 * round) + i)), (Series[0], 5, round)]);
                await harness.Engine.CompactAsync(CancellationToken.None);
            }

            await harness.WriteAsync((Series[1], 1000, 1), (Series[0], 5, rounds));
            killed = _files.Crash(CrashSurvivors.Everything);
        }

        return isStopped ? _files : killed;
    }

    private static async Task<Dictionary<LabelSet, Sample[]>> ReadAsync(InMemoryFileSystem disk)
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk);
        return harness.ReadAll();
    }
}
