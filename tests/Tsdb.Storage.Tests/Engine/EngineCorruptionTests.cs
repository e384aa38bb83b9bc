using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Blocks;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Engine;

/// <summary>Block corruption affects only the corrupt data, and queries report it.</summary>
public sealed class EngineCorruptionTests
{
    private static readonly LabelSet A = LabelSet.OfMetric("m", ("host", "a"));
    private static readonly LabelSet B = LabelSet.OfMetric("m", ("host", "b"));

    private const long OtherWindowNs = 1000L * 86_400_000_000_000;

    private InMemoryFileSystem _files = null!;

    [SetUp]
    public async Task WriteBlock()
    {
        _files = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(_files);
        await harness.WriteAsync((A, 1_000_000_000, 1), (B, 1_000_000_000, 2), (A, 2_000_000_000, 3));
        await harness.Engine.CompactAsync(CancellationToken.None);
        _files.DeleteFile(Path.Combine(Folder, "parity.dat")); // otherwise the next startup repairs the corruption
    }

    [Test]
    public async Task Read_CorruptChunk_SkipsItAndWarns()
    {
        BlockCorruptor.FlipChunk(_files, Folder, row: 0);
        using var logging = new ListLoggerFactory();
        await using EngineHarness harness = await EngineHarness.OpenAsync(_files, logging: logging);
        harness.Notes = new ReadingNotes();

        Assert.That(harness.ReadAll().Keys, Is.EqualTo(new[] { B }));
        Assert.That(harness.Notes.Warnings, Is.EqualTo(new[]
        {
            $"samples are missing: up to 2 samples of m{{host=\"a\"}} from 1970-01-01T00:00:01Z to 1970-01-01T00:00:02Z, "
                + $"because block {Path.GetFileName(Folder)} is corrupt",
        }));

        Assert.That(harness.ReadAll().Keys, Is.EqualTo(new[] { B }));
        Assert.That(harness.Notes.Warnings, Has.Count.EqualTo(1));
        Assert.That(logging.Logger.Messages.Count(message => message.Level == LogLevel.Error && message.Message.Contains("chunks.dat is corrupt at byte")),
            Is.EqualTo(1));
    }

    [Test]
    public async Task Read_CorruptChunkOutsideTheRange_DoesNotWarn()
    {
        BlockCorruptor.FlipChunk(_files, Folder, row: 0);
        await using EngineHarness harness = await EngineHarness.OpenAsync(_files);
        harness.Notes = new ReadingNotes();

        Assert.That(harness.Read(TimeRange.All, new LabelMatcher(MatchType.Equal, "host", "b")), Has.Count.EqualTo(1));
        Assert.That(harness.Read(new TimeRange(3_000_000_000, long.MaxValue)), Is.Empty);
        Assert.That(harness.Notes.Warnings, Is.Empty);
    }

    [Test]
    public async Task Read_CorruptChunkWithoutNotes_Throws()
    {
        BlockCorruptor.FlipChunk(_files, Folder, row: 0);
        await using EngineHarness harness = await EngineHarness.OpenAsync(_files);

        Assert.That(() => harness.ReadAll(), Throws.TypeOf<CorruptionException>().With.Message.Contains(Folder));
    }

    [Test]
    public async Task LabelValues_CorruptChunk_ComeFromTheIndex()
    {
        BlockCorruptor.FlipChunk(_files, Folder, row: 0);
        await using EngineHarness harness = await EngineHarness.OpenAsync(_files);

        var partly = new SeriesSelection([], new TimeRange(0, 1_500_000_000));
        SeriesSelection matching = partly with { Matchers = [new LabelMatcher(MatchType.Matches, "host", "a|b")] };
        Assert.That(harness.Engine.Series.LabelValues("host", partly, CancellationToken.None), Is.EqualTo(new[] { "a", "b" }));
        Assert.That(harness.Engine.Series.LabelValues("host", matching, CancellationToken.None), Is.EqualTo(new[] { "a", "b" }));
    }

    [Test]
    public async Task Read_CorruptChunkThatOverwroteSamples_ReturnsTheOldOnesAndWarns()
    {
        string older = Folder;
        BlockCorruptor.FlipChunk(_files, older, row: 1); // so that it is not compacted with the newer one
        await using (EngineHarness writer = await EngineHarness.OpenAsync(_files))
        {
            await writer.WriteAsync((A, 2_000_000_000, 30));
            await writer.Engine.CompactAsync(CancellationToken.None);
        }

        BlockCorruptor.FlipChunk(_files, older, row: 1); // flips the same bit back
        BlockCorruptor.FlipChunk(_files, $"/data/blocks/{_files.List("/data/blocks")[1]}", row: 0);
        await using EngineHarness harness = await EngineHarness.OpenAsync(_files);
        harness.Notes = new ReadingNotes();

        Assert.That(harness.ReadAll()[A], Is.EqualTo(new Sample[] { new(1_000_000_000, 1), new(2_000_000_000, 3) }));
        Assert.That(harness.Notes.Warnings.Single(), Does.EndWith("is corrupt; older values that they overwrote may be returned instead"));
    }

    [Test]
    public async Task Compact_CorruptChunk_CompactsTheOtherBlocksAndKeepsThisOne()
    {
        string damaged = Folder;
        BlockCorruptor.FlipChunk(_files, damaged, row: 0);
        await using EngineHarness harness = await EngineHarness.OpenAsync(_files);
        harness.Notes = new ReadingNotes();
        for (int round = 0; round < 3; round++)
        {
            await harness.WriteAsync((A, 3_000_000_000 + round, round), (B, 3_000_000_000 + round, round));
            await harness.Engine.CompactAsync(CancellationToken.None);
            Assert.That(harness.Engine.Statistics.Blocks, Is.EqualTo(2));
        }

        Assert.That(_files.DirectoryExists(damaged), Is.True);
        Assert.That(harness.ReadAll()[A].Select(sample => sample.Value), Is.EqualTo(new[] { 0.0, 1, 2 }));
        Assert.That(harness.ReadAll()[B].Select(sample => sample.Value), Is.EqualTo(new[] { 2.0, 0, 1, 2 }));
        Assert.That(harness.Notes.Warnings, Has.Count.EqualTo(1));
    }

    [TestCase("index.dat")]
    [TestCase("meta.json")]
    public async Task Open_CorruptIndexOrMeta_ExcludesOnlyThatBlock(string name)
    {
        string damaged = Folder;
        await using (EngineHarness writer = await EngineHarness.OpenAsync(_files))
        {
            await writer.WriteAsync((A, OtherWindowNs, 5));
            await writer.Engine.CompactAsync(CancellationToken.None);
        }

        BlockCorruptor.Flip(_files, Path.Combine(damaged, name), 100);
        using var logging = new ListLoggerFactory();
        await using EngineHarness harness = await EngineHarness.OpenAsync(_files, logging: logging);
        harness.Notes = new ReadingNotes();

        Assert.That(harness.ReadAll()[A], Is.EqualTo(new Sample[] { new(OtherWindowNs, 5) }));
        Assert.That(
            harness.Notes.Warnings.Single(), Does.StartWith("samples may be missing: ").And.EndWith($"because block {Path.GetFileName(damaged)} is corrupt"));
        Assert.That(
            harness.Engine.Series.LabelValues("host", new SeriesSelection([], TimeRange.All) { Notes = harness.Notes }, CancellationToken.None), Is.EqualTo(
            new[] { "a" }));
        Assert.That(
            logging.Logger.Messages.Count(message => message.Level == LogLevel.Error && message.Message.Contains(Path.Combine(damaged, name))), Is.EqualTo(1));

        harness.Notes = null;
        Assert.That(() => harness.ReadAll(), Throws.TypeOf<CorruptionException>().With.Message.Contains(damaged));
    }

    [Test]
    public async Task Open_CorruptIndex_DoesNotAffectOtherTimeRanges()
    {
        BlockCorruptor.Flip(_files, Path.Combine(Folder, "index.dat"), 100);
        await using EngineHarness harness = await EngineHarness.OpenAsync(_files);

        Assert.That(harness.Read(new TimeRange(3_000_000_000, long.MaxValue)), Is.Empty);
    }

    [Test]
    public async Task Open_MissingBlock_ServesAndCompactsTheRest()
    {
        _files.DeleteDirectory(Folder);
        for (int round = 0; round < 2; round++)
        {
            await using EngineHarness harness = await EngineHarness.OpenAsync(_files);
            harness.Notes = new ReadingNotes();
            await harness.WriteAsync((A, round, round));
            await harness.Engine.CompactAsync(CancellationToken.None);

            Assert.That(harness.ReadAll()[A], Has.Length.EqualTo(round + 1));
            Assert.That(harness.Notes.Warnings.Single(), Does.StartWith("samples may be missing: samples in an unknown time range"));
            Assert.That(harness.Engine.Statistics.Blocks, Is.EqualTo(1));
        }
    }

    [Test]
    public async Task Delete_ExcludedBlock_AppliesAfterRepair()
    {
        string index = Path.Combine(Folder, "index.dat");
        BlockCorruptor.Flip(_files, index, 100);
        await using (EngineHarness harness = await EngineHarness.OpenAsync(_files))
        {
            await harness.Engine.DeleteAsync([[new LabelMatcher(MatchType.Equal, "host", "a")]], TimeRange.All, CancellationToken.None);
            Assert.That(harness.Engine.ReadCardinality(10, CancellationToken.None), Is.Not.Null);
        }

        BlockCorruptor.Flip(_files, index, 100); // the same bit
        await using EngineHarness again = await EngineHarness.OpenAsync(_files);
        Assert.That(again.ReadAll().Keys, Is.EqualTo(new[] { B }));
    }

    [Test]
    public async Task Snapshot_ExcludedBlock_IsIncluded([Values("index.dat", "chunks.dat")] string name, [Values] bool isMissing)
    {
        string path = Path.Combine(Folder, name);
        if (isMissing)
        {
            _files.DeleteFile(path);
        }
        else
        {
            BlockCorruptor.Flip(_files, path, 3);
        }

        string snapshot;
        await using (EngineHarness harness = await EngineHarness.OpenAsync(_files))
        {
            await harness.WriteAsync((B, 9_000_000_000, 9));
            snapshot = await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);
        }

        await using EngineHarness copy = await EngineHarness.OpenAsync(_files, folder: snapshot);
        copy.Notes = new ReadingNotes();
        Assert.That(copy.ReadAll()[B], Is.EqualTo(new Sample[] { new(9_000_000_000, 9) }));
        Assert.That(copy.Notes.Warnings, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Expire_ExcludedBlock_IsDeletedLikeAnyOther()
    {
        BlockCorruptor.Flip(_files, Path.Combine(Folder, "index.dat"), 100);
        var options = new StorageOptions { WalSegmentBytes = 1 << 20, Retention = TimeSpan.FromDays(1), RetentionGrace = TimeSpan.Zero };
        await using (EngineHarness harness = await EngineHarness.OpenAsync(_files, options: options))
        {
            await harness.Engine.CompactAsync(CancellationToken.None);
            Assert.That(_files.List("/data/blocks"), Is.Empty);
        }

        await using EngineHarness reopened = await EngineHarness.OpenAsync(_files);
        Assert.That(reopened.ReadAll(), Is.Empty);
    }

    private string Folder => $"/data/blocks/{_files.List("/data/blocks")[0]}";
}
