using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Packing;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Engine;

internal sealed class EngineLabelTests
{
    private const long Hour = 3600 * Timestamps.NsPerSecond;

    private static readonly LabelMatcher Everything = new(MatchType.Matches, "__name__", ".+");

    private static IEnumerable<TimeRange> Ranges =>
    [
        TimeRange.All, new(0, 0), new(0, Hour), new(Hour / 2, 3 * Hour), new(3 * Hour, 5 * Hour), new(40 * Hour, 60 * Hour), new(0, 100 * Hour),
        new(200 * Hour, 300 * Hour),
    ];

    [TestCaseSource(nameof(Ranges))]
    public async Task NamesAndValues_WithoutMatchers_MatchThoseOfEverySeries(TimeRange range)
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        var random = new Random(1);
        for (int round = 0; round < 4; round++)
        {
            for (int i = 0; i < 60; i++)
            {
                LabelSet labels = LabelSet.OfMetric($"m{random.Next(5)}", ("host", $"h{random.Next(20)}"), ($"l{random.Next(8)}", $"v{random.Next(3)}"));
                await harness.WriteAsync((labels, random.Next(100) * Hour / 2, i));
            }

            if (round is 0 or 2)
            {
                await harness.Engine.CompactAsync(CancellationToken.None);
            }
        }

        var direct = new SeriesSelection([], range);
        var walked = new SeriesSelection([Everything], range);
        ISeriesSource source = harness.Engine.Series;
        IReadOnlyList<string> names = source.LabelNames(walked, CancellationToken.None);
        Assert.That(source.LabelNames(direct, CancellationToken.None), Is.EqualTo(names));
        foreach (string name in names.Append("none"))
        {
            Assert.That(
                source.LabelValues(name, direct, CancellationToken.None), Is.EqualTo(source.LabelValues(name, walked, CancellationToken.None)), name);
        }
    }

    [Test]
    public async Task ReadCardinality_NumbersAndStrings_CountsBothAndEachPairOnce([Values(0u, 5u)] uint id)
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), shards: 4);
        TenantStore tenant = harness.Tenant(id);
        await tenant.WriteRowsAsync(Enumerable.Range(0, 30).Select(i => new FleetRow($"v{i}", "z", i, i < 10 ? 1 : null, i >= 5 ? "ok" : null)));
        await tenant.DeleteAsync([[LabelMatcher.OneOf("id", ["v9"])]], TimeRange.All, CancellationToken.None);

        SeriesCardinality found = tenant.ReadCardinality(2, CancellationToken.None);

        Assert.That((found.SeriesCount, found.LabelPairCount, found.MaxTimeNs), Is.EqualTo((33L, 33L, 29L)));
        Assert.That(found.SeriesByMetricName, Is.EqualTo(new[] { new NamedCount("m_status", 24), new NamedCount("m_speed", 9) }));
        Assert.That(found.ValuesByLabelName[0], Is.EqualTo(new NamedCount("id", 29)));
        Assert.That(found.SeriesByLabelPair[0], Is.EqualTo(new NamedCount("Zone=z", 33)));
    }

    [Test]
    public async Task ReadCardinality_SeriesOfSeveralShards_CountsEachPairOnce()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), shards: 4);
        for (int i = 0; i < 100; i++)
        {
            await harness.WriteAsync(
                (LabelSet.OfMetric(i < 70 ? "many" : "few", ("host", $"h{i % 50}"), ("zone", i < 60 ? "even" : "odd"), ("i", $"{i}")), i, i));
        }

        SeriesCardinality found = harness.Engine.ReadCardinality(2, CancellationToken.None);

        Assert.That((found.SeriesCount, found.LabelPairCount, found.MinTimeNs, found.MaxTimeNs), Is.EqualTo((100L, 154L, 0L, 99L)));
        Assert.That(found.ChunkCount, Is.EqualTo(100));
        Assert.That(found.SeriesByMetricName, Is.EqualTo(new[] { new NamedCount("many", 70), new NamedCount("few", 30) }));
        Assert.That(found.ValuesByLabelName, Is.EqualTo(new[] { new NamedCount("i", 100), new NamedCount("host", 50) }));
        Assert.That(found.BytesByLabelName, Is.EqualTo(new[] { new NamedCount("__name__", 370), new NamedCount("zone", 360) }));
        Assert.That(found.SeriesByLabelPair, Is.EqualTo(new[] { new NamedCount("__name__=many", 70), new NamedCount("zone=even", 60) }));
    }
}
