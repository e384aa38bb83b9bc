using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Tests.Blocks;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Postings;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Selecting;

/// <summary>Label names, label values and series are listed from the indexes.</summary>
public sealed class LabelListingTests
{
    private const long MinuteNs = 60 * Timestamps.NsPerSecond;
    private const long NowNs = 570 * MinuteNs;

    private static readonly TenantId[] Tenants = [TenantId.Default, new(5)];
    private static readonly LabelMatcher ShortLived = new(MatchType.Equal, "job", "v2");

    // Names and values come from chunks that overlap the range. That is exact only for single samples in blocks, because an open chunk has no end yet.
    [TestCase(1, 1)]
    [TestCase(2, 1)]
    [TestCase(3, 8)]
    [TestCase(4, 8)]
    public async Task List_RandomDataAndSelections_MatchesBruteForce(int seed, int samplesPerSeries)
    {
        var random = new Random(seed);
        var options = new StorageOptions { Retention = TimeSpan.FromHours(9), RetentionRules = [new RetentionRule([ShortLived], TimeSpan.FromHours(5))] };
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddHours(8));
        await using EngineHarness harness = await EngineHarness.OpenAsync(
            new InMemoryFileSystem(), options: options with { WalSyncInterval = TimeSpan.FromMinutes(1) }, time: time);
        Dictionary<LabelSet, List<long>>[] written = [[], []];
        for (int round = 0; round < 3; round++)
        {
            for (int tenant = 0; tenant < Tenants.Length; tenant++)
            {
                TenantStore store = harness.Engine.Tenant(Tenants[tenant]);
                Write(store, written[tenant], random, tenant == 0 ? 2500 : 300, samplesPerSeries);
                if (seed % 2 == 1)
                {
                    await DeleteAsync(store, written[tenant], random);
                    await DeleteAsync(store, written[tenant], random);
                }
            }

            if (round < 2)
            {
                await harness.Engine.CompactAsync(CancellationToken.None);
            }

            for (int i = 0; i < 15; i++)
            {
                Check(harness.Engine.Series, written, random, isExact: samplesPerSeries == 1 && round < 2, (_, _) => true);
            }
        }

        time.Advance(TimeSpan.FromMinutes(90));
        for (int i = 0; i < 30; i++)
        {
            if (i == 15)
            {
                await harness.Engine.CompactAsync(CancellationToken.None);
            }

            Check(harness.Engine.Series, written, random, isExact: samplesPerSeries == 1 && i >= 15, IsKept);
        }

        static bool IsKept(LabelSet labels, long timestampNs) => timestampNs >= NowNs - ((labels["job"] == "v2" ? 300 : 540) * MinuteNs);
    }

    [TestCase(0, 200, true)]
    [TestCase(25, 35, true)]
    [TestCase(31, 39, false)]
    public async Task List_AllChunksCorrupt_ReadsNone(int fromMinute, int toMinute, bool hasSample)
    {
        var files = new InMemoryFileSystem();
        LabelSet[] series = [.. Enumerable.Range(0, 5).Select(i => LabelSet.OfMetric("m", ("host", $"h{i}")))];
        await using (EngineHarness writer = await EngineHarness.OpenAsync(files, shards: 1))
        {
            await writer.WriteAsync([.. series.SelectMany(labels => Enumerable.Range(0, 10).Select(i => (labels, i * 10 * MinuteNs, (double)i)))]);
            await writer.Engine.CompactAsync(CancellationToken.None);
        }

        string folder = $"/data/blocks/{files.List("/data/blocks").Single()}";
        files.DeleteFile(Path.Combine(folder, "parity.dat")); // otherwise the next startup repairs the corruption
        for (uint row = 0; row < series.Length; row++)
        {
            BlockCorruptor.FlipChunk(files, folder, row);
        }

        using var logging = new ListLoggerFactory();
        await using EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1, logging: logging);
        var selection = new SeriesSelection([new LabelMatcher(MatchType.Equal, "__name__", "m")], new TimeRange(fromMinute * MinuteNs, toMinute * MinuteNs));

        Assert.That(harness.Engine.Series.LabelNames(selection, default), Is.EqualTo(new[] { "__name__", "host" }));
        Assert.That(harness.Engine.Series.LabelValues("host", selection, default), Is.EqualTo(series.Select(labels => labels["host"])));
        Assert.That(SeriesOf(harness.Engine.Series, selection), Is.EqualTo(hasSample ? series : []));
        await harness.Engine.DeleteAsync([selection.Matchers], new TimeRange(MinuteNs, 2 * MinuteNs), default);
        Assert.That(IsCorruptionLogged(), Is.False, "a checksum was verified");

        harness.Notes = new ReadingNotes();
        harness.ReadAll();
        Assert.That(IsCorruptionLogged());

        bool IsCorruptionLogged() => logging.Logger.Messages.Any(message => message.Message.Contains("chunks.dat is corrupt"));
    }

    [Test]
    public async Task List_GiveWayThrows_Stops()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        await harness.WriteAsync((LabelSet.OfMetric("m"), 1, 1));
        var selection = new SeriesSelection([], new TimeRange(1, 1)) { GiveWay = _ => throw new TimeoutException() };

        Assert.That(() => harness.Engine.Series.LabelNames(selection, default), Throws.TypeOf<TimeoutException>());
        Assert.That(() => harness.Engine.Series.LabelValues("__name__", selection, default), Throws.TypeOf<TimeoutException>());
        Assert.That(() => SeriesOf(harness.Engine.Series, selection), Throws.TypeOf<TimeoutException>());
    }

    private static void Write(TenantStore store, Dictionary<LabelSet, List<long>> written, Random random, int seriesCount, int samplesPerSeries)
    {
        var batch = new WriteBatch(store.Appender.ShardCount);
        for (int i = 0; i < seriesCount; i++)
        {
            LabelSet labels = RandomLabels.Series(random);
            if (!written.TryAdd(labels, []) && samplesPerSeries == 1)
            {
                continue;
            }

            // Hosts come and go, and every other one is scraped unevenly.
            int host = int.Parse(labels["host"][1..], System.Globalization.CultureInfo.InvariantCulture);
            long timestampNs = ((labels["job"] == "v2" ? 200 : 10) + (host * 4) + random.Next(20)) * MinuteNs;
            for (int n = random.Next(samplesPerSeries); n >= 0; n--, timestampNs += (host % 2 == 0 ? 10 : random.Next(1, 14)) * MinuteNs)
            {
                batch.Add(store.Appender.Resolve(labels.Canonical), timestampNs, n);
                written[labels].Add(timestampNs);
            }
        }

        store.Appender.Append(batch);
    }

    private static async Task DeleteAsync(TenantStore store, Dictionary<LabelSet, List<long>> written, Random random)
    {
        LabelMatcher[] selector = [new LabelMatcher(MatchType.Matches, random.Next(2) == 0 ? "host" : "__name__", $"v{random.Next(1, 4)}.*")];
        TimeRange range = RangeOf(random);
        await store.DeleteAsync([selector], range, CancellationToken.None);
        foreach ((_, List<long> timestampsNs) in written.Where(series => RandomLabels.Matches(selector, series.Key)))
        {
            timestampsNs.RemoveAll(range.Contains);
        }
    }

    private static TimeRange RangeOf(Random random)
    {
        long fromNs = random.Next(400) * MinuteNs;
        return random.Next(4) == 0 ? TimeRange.All : new TimeRange(fromNs, fromNs + (random.Next(random.Next(2) == 0 ? 8 : 200) * MinuteNs));
    }

    private static void Check(
        ISeriesSource source, Dictionary<LabelSet, List<long>>[] written, Random random, bool isExact, Func<LabelSet, long, bool> isKept)
    {
        int tenant = random.Next(4) / 3;
        LabelMatcher[] selector = RandomLabels.Selector(random);
        var selection = new SeriesSelection(Tenants[tenant], selector, RangeOf(random));
        int limit = random.Next(1, 30);
        string context = $"{string.Join(',', selector.AsEnumerable())} in {selection.Range} of tenant {tenant}, limit {limit}";
        LabelSet[] matching = [.. written[tenant].Keys.Where(labels => RandomLabels.Matches(selector, labels))];
        LabelSet[] expected = [.. matching.Where(labels => written[tenant][labels].Any(ns => selection.Range.Contains(ns) && isKept(labels, ns))).Order()];

        Assert.That(SeriesOf(source, selection).SequenceEqual(expected), context);
        Assert.That(SeriesOf(source, selection with { Limit = limit }).Take(limit), Is.EqualTo(expected.Take(limit)), context);

        AssertListed(source.LabelNames(selection, CancellationToken.None), int.MaxValue, labels => labels.Select(label => label.Name));
        foreach (string name in RandomLabels.Names)
        {
            AssertListed(source.LabelValues(name, selection, CancellationToken.None), int.MaxValue, labels => [labels[name]]);
            AssertListed(source.LabelValues(name, selection with { Limit = limit }, CancellationToken.None), limit, labels => [labels[name]]);
        }

        void AssertListed(IReadOnlyList<string> listed, int most, Func<LabelSet, IEnumerable<string>> textsOf)
        {
            HashSet<string> required = [.. expected.SelectMany(textsOf).Where(text => text != "")];
            IEnumerable<string> extra = isExact ? [] : listed.Intersect(matching.SelectMany(textsOf));
            Assert.That(listed.SequenceEqual(required.Union(extra).Order(StringComparer.Ordinal).Take(most)), context);
        }
    }

    private static List<LabelSet> SeriesOf(ISeriesSource source, SeriesSelection selection)
    {
        var found = new List<LabelSet>();
        using ISeriesCursor cursor = source.Select(selection with { LabelsOnly = true }, CancellationToken.None);
        while (cursor.MoveNext())
        {
            found.Add(LabelSet.FromCanonical(cursor.Labels));
        }

        found.Sort();
        return found;
    }
}
