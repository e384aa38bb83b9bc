using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Rollups;
using Tsdb.Storage.Selecting;
using Tsdb.Storage.Tests.Blocks;
using Tsdb.Storage.Tests.Compaction;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Masking;

/// <summary>Masked samples are invisible to readers and dropped by compaction.</summary>
public sealed class SampleMasksTests
{
    private static readonly TestSeries Web = A.Series("up", ("host", "web"), ("zone", "a")).From(0).Every(1.Seconds()).Values(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
    private static readonly TestSeries Db = A.Series("up", ("host", "db")).From(0).Every(1.Seconds()).Values(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);

    private static readonly LabelMatcher IsWeb = new(MatchType.Equal, "host", "web");

    [Test]
    public void Select_PartiallyMasked_ReturnsRemainingSamplesInOrder()
    {
        using var harness = new CompactionHarness();
        EngineSeriesSource source = SourceOf(harness, new TestOrigin(IsWeb, Seconds(2, 4)), new TestOrigin(IsWeb, Seconds(7, 8)));

        Assert.That(ValuesOf(source, Web.Labels), Is.EqualTo(new double[] { 0, 1, 5, 6, 9 }));
        Assert.That(ValuesOf(source, Db.Labels), Has.Count.EqualTo(10));
    }

    [Test]
    public void Labels_SeriesMaskedInRange_AreOmitted()
    {
        using var harness = new CompactionHarness();
        EngineSeriesSource source = SourceOf(harness, new TestOrigin(IsWeb, Seconds(0, 5)));
        var hidden = new SeriesSelection([], Seconds(0, 5));
        var all = new SeriesSelection([], TimeRange.All);

        Assert.That(source.LabelValues("host", hidden, CancellationToken.None), Is.EqualTo(new[] { "db" }));
        Assert.That(source.LabelNames(hidden, CancellationToken.None), Is.EqualTo(new[] { "__name__", "host" }));
        Assert.That(source.LabelValues("host", all, CancellationToken.None), Is.EqualTo(new[] { "db", "web" }));
        Assert.That(source.LabelNames(all, CancellationToken.None), Is.EqualTo(new[] { "__name__", "host", "zone" }));
    }

    [Test]
    public void Compact_MaskedSamples_AreDropped()
    {
        using var harness = new CompactionHarness();
        Block merged = harness.Compact([harness.Write([Web, Db], sequence: 1)], [TimeRange.All], new TestOrigin(IsWeb, Seconds(1, 9))).Single();

        Assert.That(merged.Meta.SampleCount, Is.EqualTo(11));
        Assert.That(TestBlock.SamplesOf(merged, 1).Select(sample => sample.Value), Is.EqualTo(new double[] { 0 }));
    }

    [Test]
    public void Compact_FullyMaskedSeries_IsDropped()
    {
        using var harness = new CompactionHarness();
        Block merged = harness.Compact([harness.Write([Web, Db], sequence: 1)], [TimeRange.All], new TestOrigin(IsWeb, TimeRange.All)).Single();

        Assert.That(merged.SeriesCount, Is.EqualTo(1));
        Assert.That(merged.ReadPairs().FindName("zone"u8), Is.EqualTo(IPairReader.None));
    }

    private static EngineSeriesSource SourceOf(CompactionHarness harness, params IMaskOrigin[] origins)
    {
        var blocks = new BlockSet();
        blocks.Add([harness.Write([Web, Db], sequence: 1)]);
        return new EngineSeriesSource(
            [], blocks, new SampleMasks(origins), new RetentionPolicy(null, [], new RetentionClock(TimeProvider.System, new InMemoryFileSystem(), "/data",
                NullLogger.Instance)), new RollupSet([], new BlockSet(), new SampleMasks([])));
    }

    private static List<double> ValuesOf(EngineSeriesSource source, LabelSet labels)
    {
        using ISeriesCursor cursor = source.Select(new SeriesSelection([], TimeRange.All), CancellationToken.None);
        var found = new List<double>();
        while (cursor.MoveNext())
        {
            while (cursor.Labels.SequenceEqual(labels.Canonical) && cursor.Columns.MoveNext())
            {
                double[] values = new double[cursor.Columns.Current.Count];
                cursor.Columns.Read(new long[values.Length], values);
                found.AddRange(values);
            }
        }

        return found;
    }

    private static TimeRange Seconds(long from, long to) => new(from * Timestamps.NsPerSecond, to * Timestamps.NsPerSecond);
}
