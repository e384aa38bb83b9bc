using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tombstones;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Deletion;

/// <summary>Deletions take effect immediately and persist through flushes, compactions and restarts. Later writes are unaffected.</summary>
public sealed class EngineDeletionTests
{
    private static readonly LabelSet Web = LabelSet.OfMetric("up", ("host", "web"));
    private static readonly LabelSet Db = LabelSet.OfMetric("up", ("host", "db"), ("role", "primary"));
    private static readonly LabelMatcher[] IsDb = [new(MatchType.Equal, "host", "db")];

    public enum Place
    {
        Memory,
        Blocks,
        MergedBlocks,
        MemoryAfterRestart,
    }

    private static IEnumerable<int> Seeds =>
        Enumerable.Range(0, TestSize.Of(quick: 3, full: 200, "TSDB_DELETION_HISTORIES"));

    [TestCaseSource(nameof(Seeds))]
    public async Task Delete_AnyHistory_AgreesWithADictionary(int seed)
    {
        var history = new DeletionHistory(seed);
        var random = new Random(seed);
        var disk = new InMemoryFileSystem();
        EngineHarness harness = await EngineHarness.OpenAsync(disk);
        for (int step = 0; step < 40; step++)
        {
            await history.RunAsync(harness, step);
            switch (random.Next(8))
            {
                case 0:
                    await harness.Engine.CompactAsync(CancellationToken.None);
                    break;
                case 1:
                    await harness.DisposeAsync();
                    harness = await EngineHarness.OpenAsync(disk, shards: random.Next(1, 4));
                    break;
                case 2:
                    InMemoryFileSystem crashed = disk.Crash();
                    await harness.DisposeAsync();
                    harness = await EngineHarness.OpenAsync(disk = crashed, shards: random.Next(1, 4));
                    break;
            }

            var differences = DeletionHistory.Read(harness).ToHashSet();
            differences.SymmetricExceptWith(history.After(step + 1));
            Assert.That(differences, Is.Empty, $"found or expected, but not both: seed {seed}, after step {step}");
        }

        await harness.DisposeAsync();
    }

    [Test]
    public async Task Delete_Series_IsOmittedFromLabelQueries([Values] Place place)
    {
        await using EngineHarness harness = await BedAsync(place);

        await harness.Engine.DeleteAsync([IsDb], TimeRange.All, CancellationToken.None);

        var everything = new SeriesSelection([], TimeRange.All);
        Assert.That(harness.ReadAll().Keys, Is.EqualTo(new[] { Web }));
        Assert.That(harness.Engine.Series.LabelValues("host", everything, CancellationToken.None), Is.EqualTo(new[] { "web" }));
        Assert.That(harness.Engine.Series.LabelNames(everything, CancellationToken.None), Is.EqualTo(new[] { "__name__", "host" }));
        Assert.That(harness.Engine.Series.LabelValues("host", new SeriesSelection(IsDb, TimeRange.All), CancellationToken.None), Is.Empty);
    }

    [Test]
    public async Task Delete_ThenRewrite_ReturnsTheNewSamples([Values] Place place)
    {
        await using EngineHarness harness = await BedAsync(place);
        await harness.Engine.DeleteAsync([IsDb], new TimeRange(2, long.MaxValue), CancellationToken.None);

        await harness.WriteAsync((Db, 3, 3), (Db, 2, 7));

        Assert.That(harness.ReadAll()[Db], Is.EqualTo(new Sample[] { new(1, 1), new(2, 7), new(3, 3) }));
        await harness.Engine.CompactAsync(CancellationToken.None);
        Assert.That(harness.ReadAll()[Db], Is.EqualTo(new Sample[] { new(1, 1), new(2, 7), new(3, 3) }));
    }

    [Test]
    public async Task Delete_Histograms_AreGoneToo([Values] Place place)
    {
        await using EngineHarness harness = await BedAsync(place);
        await harness.Engine.DeleteAsync([IsDb], new TimeRange(2, 3), CancellationToken.None);

        Assert.That(harness.ReadHistograms()[Db].Select(sample => sample.TimestampNs), Is.EqualTo(new long[] { 1 }));
        Assert.That(harness.ReadHistograms()[Web], Has.Length.EqualTo(3));
    }

    [Test]
    public async Task Delete_SeveralSelectors_DeletesWhatAnyMatches()
    {
        await using EngineHarness harness = await BedAsync(Place.Blocks);
        await harness.Engine.DeleteAsync([IsDb, [new(MatchType.Equal, "host", "web")]], new TimeRange(1, 2), CancellationToken.None);

        Assert.That(harness.ReadAll().Values, Has.All.EqualTo(new Sample[] { new(3, 3) }));
    }

    [Test]
    public async Task Delete_NothingMatches_WritesNothing([Values] Place place)
    {
        var files = new FaultyFileSystem(new InMemoryFileSystem());
        await using EngineHarness harness = await BedAsync(place, files);
        var written = new System.Collections.Concurrent.ConcurrentQueue<string>();
        files.BeforeCall = (call, path) => written.Enqueue($"{call} {path}");

        await harness.Engine.DeleteAsync([[new(MatchType.Equal, "host", "other")]], TimeRange.All, CancellationToken.None);
        await harness.Engine.DeleteAsync([IsDb], new TimeRange(4, 9), CancellationToken.None);
        await harness.Engine.DeleteAsync([IsDb], new TimeRange(3, 1), CancellationToken.None);

        // The WAL releases the segments of the preceding flush in the background, and records that in its check file.
        Assert.That(written, Has.None.Match($@"^{FileCall.Write} (?!.*WAL-\d+\.check$)"));
        Assert.That(files.FileExists($"/data/{TombstoneFile.Name}"), Is.False);
    }

    // Writes race with deletions, flushes and compactions: only samples written before a deletion are removed.
    [Test]
    public async Task Delete_DuringWritesAndCompaction_RemovesOnlyEarlierSamples()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        for (int round = 0; round < 30; round++)
        {
            await harness.WriteAsync((Db, 1, round), (Db, 100 + round, 1), (Web, round, round));
            Task compaction = harness.Engine.CompactAsync(CancellationToken.None);
            Task deletion = harness.Engine.DeleteAsync([IsDb], TimeRange.All, CancellationToken.None);
            await deletion;
            Assert.That(harness.ReadAll(IsDb), Is.Empty);
            await harness.WriteAsync((Db, 1, -round));
            await compaction;
            Assert.That(harness.ReadAll(IsDb)[Db], Is.EqualTo(new Sample[] { new(1, -round) }));
        }

        Assert.That(harness.ReadAll()[Web], Has.Length.EqualTo(30));
    }

    private static async Task<EngineHarness> BedAsync(Place place, Model.Files.IFileSystem? files = null)
    {
        files ??= new InMemoryFileSystem();
        EngineHarness harness = await EngineHarness.OpenAsync(files);
        await harness.WriteAsync([.. Enumerable.Range(1, 3).SelectMany(i => new[] { (Web, (long)i, (double)i), (Db, i, i) })]);
        await harness.WriteHistogramsAsync(
            [.. Enumerable.Range(1, 3).SelectMany(i => new[] { (Web, (long)i, AnyHistogram.Of(i)), (Db, i, AnyHistogram.Of(i)) })]);
        switch (place)
        {
            case Place.MergedBlocks:
                await harness.Engine.CompactAsync(CancellationToken.None);
                break;
            case Place.Blocks or Place.MemoryAfterRestart:
                await harness.DisposeAsync();
                return await EngineHarness.OpenAsync(files, shards: place == Place.Blocks ? 3 : 2); // resharding flushes to blocks
        }

        return harness;
    }
}
