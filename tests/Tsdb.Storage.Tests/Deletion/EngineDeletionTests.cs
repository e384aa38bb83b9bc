using System.Globalization;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tombstones;
using Tsdb.Testing.Files;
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
        Enumerable.Range(0, int.Parse(Environment.GetEnvironmentVariable("TSDB_DELETION_HISTORIES") ?? "3", CultureInfo.InvariantCulture));

    [TestCaseSource(nameof(Seeds))]
    public async Task Delete_AnyHistory_AgreesWithADictionary(int seed)
    {
        var history = new DeletionHistory(seed);
        var random = new Random(seed);
        var disk = new InMemoryFileSystem();
        EngineBed bed = await EngineBed.OpenAsync(disk);
        for (int step = 0; step < 40; step++)
        {
            await history.RunAsync(bed, step);
            switch (random.Next(8))
            {
                case 0:
                    await bed.Engine.CompactAsync(CancellationToken.None);
                    break;
                case 1:
                    await bed.DisposeAsync();
                    bed = await EngineBed.OpenAsync(disk, shards: random.Next(1, 4));
                    break;
                case 2:
                    InMemoryFileSystem crashed = disk.Crash();
                    await bed.DisposeAsync();
                    bed = await EngineBed.OpenAsync(disk = crashed, shards: random.Next(1, 4));
                    break;
            }

            var differences = DeletionHistory.Read(bed).ToHashSet();
            differences.SymmetricExceptWith(history.After(step + 1));
            Assert.That(differences, Is.Empty, $"found or expected, but not both: seed {seed}, after step {step}");
        }

        await bed.DisposeAsync();
    }

    [Test]
    public async Task Delete_Series_IsOmittedFromLabelQueries([Values] Place place)
    {
        await using EngineBed bed = await BedAsync(place);

        await bed.Engine.DeleteAsync([IsDb], TimeRange.All, CancellationToken.None);

        var everything = new SeriesSelection([], TimeRange.All);
        Assert.That(bed.ReadAll().Keys, Is.EqualTo(new[] { Web }));
        Assert.That(bed.Engine.Series.LabelValues("host", everything, CancellationToken.None), Is.EqualTo(new[] { "web" }));
        Assert.That(bed.Engine.Series.LabelNames(everything, CancellationToken.None), Is.EqualTo(new[] { "__name__", "host" }));
        Assert.That(bed.Engine.Series.LabelValues("host", new SeriesSelection(IsDb, TimeRange.All), CancellationToken.None), Is.Empty);
    }

    [Test]
    public async Task Delete_ThenRewrite_ReturnsTheNewSamples([Values] Place place)
    {
        await using EngineBed bed = await BedAsync(place);
        await bed.Engine.DeleteAsync([IsDb], new TimeRange(2, long.MaxValue), CancellationToken.None);

        await bed.WriteAsync((Db, 3, 3), (Db, 2, 7));

        Assert.That(bed.ReadAll()[Db], Is.EqualTo(new Sample[] { new(1, 1), new(2, 7), new(3, 3) }));
        await bed.Engine.CompactAsync(CancellationToken.None);
        Assert.That(bed.ReadAll()[Db], Is.EqualTo(new Sample[] { new(1, 1), new(2, 7), new(3, 3) }));
    }

    [Test]
    public async Task Delete_Histograms_AreGoneToo([Values] Place place)
    {
        await using EngineBed bed = await BedAsync(place);
        await bed.Engine.DeleteAsync([IsDb], new TimeRange(2, 3), CancellationToken.None);

        Assert.That(bed.ReadHistograms()[Db].Select(sample => sample.TimestampNs), Is.EqualTo(new long[] { 1 }));
        Assert.That(bed.ReadHistograms()[Web], Has.Length.EqualTo(3));
    }

    [Test]
    public async Task Delete_SeveralSelectors_DeletesWhatAnyMatches()
    {
        await using EngineBed bed = await BedAsync(Place.Blocks);
        await bed.Engine.DeleteAsync([IsDb, [new(MatchType.Equal, "host", "web")]], new TimeRange(1, 2), CancellationToken.None);

        Assert.That(bed.ReadAll().Values, Has.All.EqualTo(new Sample[] { new(3, 3) }));
    }

    [Test]
    public async Task Delete_NothingMatches_WritesNothing([Values] Place place)
    {
        var files = new FaultyFileSystem(new InMemoryFileSystem());
        await using EngineBed bed = await BedAsync(place, files);
        int writes = files.Count(FileCall.Write);

        await bed.Engine.DeleteAsync([[new(MatchType.Equal, "host", "other")]], TimeRange.All, CancellationToken.None);
        await bed.Engine.DeleteAsync([IsDb], new TimeRange(4, 9), CancellationToken.None);
        await bed.Engine.DeleteAsync([IsDb], new TimeRange(3, 1), CancellationToken.None);

        Assert.That(files.Count(FileCall.Write), Is.EqualTo(writes));
        Assert.That(files.FileExists($"/data/{TombstoneFile.Name}"), Is.False);
    }

    // Writes race with deletions, flushes and compactions: only samples written before a deletion are removed.
    [Test]
    public async Task Delete_DuringWritesAndCompaction_RemovesOnlyEarlierSamples()
    {
        await using EngineBed bed = await EngineBed.OpenAsync(new InMemoryFileSystem());
        for (int round = 0; round < 30; round++)
        {
            await bed.WriteAsync((Db, 1, round), (Db, 100 + round, 1), (Web, round, round));
            Task compaction = bed.Engine.CompactAsync(CancellationToken.None);
            Task deletion = bed.Engine.DeleteAsync([IsDb], TimeRange.All, CancellationToken.None);
            await deletion;
            Assert.That(bed.ReadAll(IsDb), Is.Empty);
            await bed.WriteAsync((Db, 1, -round));
            await compaction;
            Assert.That(bed.ReadAll(IsDb)[Db], Is.EqualTo(new Sample[] { new(1, -round) }));
        }

        Assert.That(bed.ReadAll()[Web], Has.Length.EqualTo(30));
    }

    private static async Task<EngineBed> BedAsync(Place place, Model.Files.IFileSystem? files = null)
    {
        files ??= new InMemoryFileSystem();
        EngineBed bed = await EngineBed.OpenAsync(files);
        await bed.WriteAsync([.. Enumerable.Range(1, 3).SelectMany(i => new[] { (Web, (long)i, (double)i), (Db, i, i) })]);
        await bed.WriteHistogramsAsync([.. Enumerable.Range(1, 3).SelectMany(i => new[] { (Web, (long)i, AnyHistogram.Of(i)), (Db, i, AnyHistogram.Of(i)) })]);
        switch (place)
        {
            case Place.MergedBlocks:
                await bed.Engine.CompactAsync(CancellationToken.None);
                break;
            case Place.Blocks or Place.MemoryAfterRestart:
                await bed.DisposeAsync();
                return await EngineBed.OpenAsync(files, shards: place == Place.Blocks ? 3 : 2); // resharding flushes to blocks
        }

        return bed;
    }
}
