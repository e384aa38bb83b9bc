using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Storage.Tests.Replication;

/// <summary>The WAL tail of a former primary is merged into the present one.</summary>
[TestFixture]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ReturnedSamplesTests
{
    private readonly InMemoryFileSystem _disk = new();

    [Test]
    public async Task ReturnedSamples_FillOnlyGaps_EvenWhileWritesAreRejected()
    {
        LabelSet cpu = LabelSet.OfMetric("cpu");
        await using EngineHarness former = await EngineHarness.OpenAsync(_disk);
        await former.WriteAsync((cpu, 1, 1), (cpu, 2, 2), (LabelSet.OfMetric("cpu", ("host", "a")), 1, 5));
        await former.WriteHistogramsAsync((cpu, 3, AnyHistogram.Of(3)), (cpu, 4, AnyHistogram.Of(4)));
        await using EngineHarness now = await EngineHarness.OpenAsync(_disk, shards: 1, folder: "/now");
        await now.WriteAsync((cpu, 2, 7), (cpu, 3, 8));
        now.Engine.Replicas = new TooFewReplicas(); // until the returning node is in sync
        using WalFeed feed = former.Engine.Log.Read([new WalPosition(1, 0), new WalPosition(1, 0)]);
        var returned = new ReturnedSamples(now.Engine.Stored.Appender, now.Engine.Series, () => now.Engine.Log.Deletions, feed.Positions.Length);

        await ReturnAsync(feed, returned);

        Assert.That(now.ReadAll()[cpu], Is.EqualTo(new Sample[] { new(1, 1), new(2, 7), new(3, 8) }));
        Assert.That(now.ReadHistograms()[cpu], Is.EqualTo(new HistogramSample[] { new(4, AnyHistogram.Of(4)) }));
        Assert.That(returned.Count, Is.EqualTo(3));
    }

    [Test]
    public async Task ReturnedSamples_OverwrittenInALaterPartOfTheTail_HaveTheirLastValues([Range(0, 9)] int partsBeforeInterruption)
    {
        LabelSet cpu = LabelSet.OfMetric("cpu");
        await using EngineHarness former = await EngineHarness.OpenAsync(_disk, shards: 1);
        await using EngineHarness now = await EngineHarness.OpenAsync(_disk, shards: 1, folder: "/now");
        await now.WriteAsync((cpu, 2, 7), (cpu, 4, 8));
        using WalFeed feed = former.Engine.Log.Read([new WalPosition(1, 0)]);
        List<byte[]> parts = [];
        foreach ((long timeNs, double value) in ((long, double)[])[(1, 1), (2, 1), (5, 1), (1, 2), (2, 2), (4, 2), (5, 2), (3, 2), (3, 3)])
        {
            await former.WriteAsync((cpu, timeNs, value));
            parts.Add(feed.TryRead()!.Value.Records.Single().Bytes.ToArray());
        }

        foreach (int count in (int[])[partsBeforeInterruption, parts.Count])
        {
            var returned = new ReturnedSamples(now.Engine.Stored.Appender, now.Engine.Series, () => [], shardCount: 1);
            parts.ForEach(part => returned.Preview(0, part));
            foreach (byte[] part in parts.Take(count))
            {
                await returned.ApplyAsync(0, part, CancellationToken.None);
            }
        }

        Assert.That(now.ReadAll()[cpu], Is.EqualTo(new Sample[] { new(1, 2), new(2, 7), new(3, 3), new(4, 8), new(5, 2) }));
    }

    [Test]
    public async Task ReturnedSamples_ClientWritesBetweenReadAndAppend_KeepTheClientsValues()
    {
        LabelSet cpu = LabelSet.OfMetric("cpu");
        await using EngineHarness former = await EngineHarness.OpenAsync(_disk, shards: 1);
        await former.WriteAsync((cpu, 1, 1), (cpu, 2, 1), (cpu, 3, 1));
        await using EngineHarness now = await EngineHarness.OpenAsync(_disk, shards: 1, folder: "/now");
        await now.WriteAsync((cpu, 2, 7));
        using WalFeed feed = former.Engine.Log.Read([new WalPosition(1, 0)]);
        Task? client = null;

        await ReturnAsync(feed, new ReturnedSamples(now.Engine.Stored.Appender, now.Engine.Series, WriteOnce, shardCount: 1));
        await client!;

        Assert.That(now.ReadAll()[cpu], Is.EqualTo(new Sample[] { new(1, 9), new(2, 9), new(3, 1) }));

        // The deletions are requested after the existing samples were read.
        Tombstone[] WriteOnce()
        {
            client ??= now.WriteAsync((cpu, 1, 9), (cpu, 2, 9));
            return [];
        }
    }

    [Test]
    public async Task ReturnedSamples_CoveredByDeletion_StayDeleted()
    {
        LabelSet cpu = LabelSet.OfMetric("cpu", ("host", "a"));
        LabelSet other = LabelSet.OfMetric("cpu", ("host", "b"));
        await using EngineHarness former = await EngineHarness.OpenAsync(_disk, shards: 1);
        await former.WriteAsync((cpu, 1, 1), (cpu, 9, 9), (other, 1, 1));
        await using EngineHarness now = await EngineHarness.OpenAsync(_disk, shards: 1, folder: "/now");
        await now.WriteAsync((cpu, 1, 1)); // retried by a client that got no response
        await now.Engine.DeleteAsync([[new LabelMatcher(MatchType.Equal, "host", "a")]], new TimeRange(0, 5), CancellationToken.None);
        await now.WriteAsync((cpu, 2, 2));
        using WalFeed feed = former.Engine.Log.Read([new WalPosition(1, 0)]);

        await ReturnAsync(feed, new ReturnedSamples(now.Engine.Stored.Appender, now.Engine.Series, () => now.Engine.Log.Deletions, shardCount: 1));

        Assert.That(now.ReadAll()[cpu], Is.EqualTo(new Sample[] { new(2, 2), new(9, 9) }));
        Assert.That(now.ReadAll()[other], Is.EqualTo(new Sample[] { new(1, 1) }));
    }

    [Test]
    public async Task ReturnedSamples_WideIntegers_MatchTheirCopiesAfterEachStep([Values] bool isAcknowledged, [Values(7, 1000)] int samplesPerPass)
    {
        const long Old = (1L << 60) + 1, New = (1L << 61) + 1;
        LabelSet[] hosts = [.. Enumerable.Range(0, 4).Select(host => LabelSet.OfMetric("id", ("host", $"{host}")))];
        await using EngineHarness former = await EngineHarness.OpenAsync(_disk);
        await using EngineHarness now = await EngineHarness.OpenAsync(_disk, folder: "/now");
        await WriteIntegersAsync(now, hosts, Old, 1, 2); // replicated
        WalPosition[] promotion = [.. now.Engine.Log.Ends];
        await WriteIntegersAsync(now, hosts, Old, 3);
        await WriteIntegersAsync(former, hosts, New / 2, 1, 2, 4);
        await WriteIntegersAsync(former, hosts, New, 1, 3, 4, 5);
        await former.WriteAsync([.. hosts.Select(host => (host, 2L, 7.0))]);
        List<(int Shard, byte[] Bytes)> tail = ReadTail(former);
        var returned = new ReturnedSamples(now.Engine.Stored.Appender, now.Engine.Stored.Series.Retained, () => [], promotion.Length)
        {
            FindLater = isAcknowledged ? samples => new LaterWrites(now.Engine.Log, now.Engine.SyncAsync, promotion, samples) : null,
            Passes = new TailPasses(samplesPerPass * TailPasses.SampleBytes),
        };
        tail.ForEach(run => returned.Preview(run.Shard, run.Bytes));
        while (!returned.IsComplete)
        {
            foreach ((int shard, byte[] bytes) in tail)
            {
                await returned.ApplyAsync(shard, bytes, CancellationToken.None);
                Assert.That(ReadIntegers(now, hosts).SelectMany(values => values), Is.All.AnyOf(Old, New, 7L));
            }

            await returned.FinishPassAsync(CancellationToken.None);
        }

        Assert.That(ReadIntegers(now, hosts), Is.All.EqualTo(isAcknowledged ? [New, 7, Old, New, New] : (long[])[Old, Old, Old, New, New]));
    }

    [TestCase("id", 12)]
    [TestCase("other", 2)]
    public void Passes_LongStrings_AddPassesOnlyIfTheyShadowIntegers(string metricOfStrings, int count)
    {
        var passes = new TailPasses(maxWideBytes: 1_000_000);
        for (int timeNs = 0; timeNs < 100; timeNs++)
        {
            passes.Add(LabelSet.OfMetric("id"), timeNs, 0, FieldValues.Encode((1L << 60) + 1));
            passes.Add(LabelSet.OfMetric(metricOfStrings), timeNs, 0, FieldValues.Encode(new string('x', 100_000)));
        }

        Assert.That(passes.Count, Is.EqualTo(count));
    }

    // Each node has written a sequence of integers (i) and strings (s) at one time, after a common one.
    [Test]
    public async Task ReturnedSamples_IntegersAndStrings_AreMergedAsIfTheyPrecededThePromotion(
        [Values("", "i", "s", "is")] string common, [Values("i", "s", "is", "si", "iss")] string tail, [Values("", "i", "s", "is")] string later)
    {
        Dictionary<string, long> integers = new() { ["common"] = (1L << 60) + 1, ["tail"] = (1L << 60) + 2, ["later"] = (1L << 60) + 3 };
        TypedSlot expected = default;
        foreach ((string kinds, string name) in ((string, string)[])[(common, "common"), (tail, "tail"), (later, "later")])
        {
            expected = kinds.Aggregate(expected, (slot, kind) => kind == 'i' ? new TypedSlot(integers[name], Text: null) : slot with { Text = name });
        }

        await using EngineHarness former = await EngineHarness.OpenAsync(_disk);
        await using EngineHarness now = await EngineHarness.OpenAsync(_disk, folder: "/now");
        await Task.WhenAll(WriteAsync(former, common, "common"), WriteAsync(now, common, "common"));
        (WalPosition[] divergence, WalPosition[] promotion) = ([.. former.Engine.Log.Ends], [.. now.Engine.Log.Ends]);
        await Task.WhenAll(WriteAsync(former, tail, "tail"), WriteAsync(now, later, "later"));

        for (int repetition = 0; repetition < 2; repetition++)
        {
            var returned = new ReturnedSamples(now.Engine.Stored.Appender, now.Engine.Stored.Series.Retained, () => [], promotion.Length)
            {
                FindLater = samples => new LaterWrites(now.Engine.Log, now.Engine.SyncAsync, promotion, samples),
            };
            await MergeAsync(ReadTail(former, divergence), returned);
            Assert.That(now.ReadValues().Single().Slot, Is.EqualTo(expected));
        }

        List<(long, byte[])> replayed = [];
        var decoder = new WalDecoder(promotion.Select(_ => new LabeledSampleVisitor((_, timeNs, _, encoded) => replayed.Add((timeNs, encoded.ToArray())))));
        ReadTail(now, promotion).ForEach(run => decoder.Read(run.Shard, run.Bytes));
        await former.WriteValuesAsync([.. replayed]);
        Assert.That(former.ReadValues(), Is.EqualTo(now.ReadValues()));

        Task WriteAsync(EngineHarness node, string kinds, string name) =>
            node.WriteValuesAsync([.. kinds.Select(kind => (1L, kind == 'i' ? FieldValues.Encode(integers[name]) : FieldValues.Encode(name)))]);
    }

    private static async Task MergeAsync(List<(int Shard, byte[] Bytes)> tail, ReturnedSamples returned)
    {
        tail.ForEach(run => returned.Preview(run.Shard, run.Bytes));
        while (!returned.IsComplete)
        {
            foreach ((int shard, byte[] bytes) in tail)
            {
                await returned.ApplyAsync(shard, bytes, CancellationToken.None);
            }

            await returned.FinishPassAsync(CancellationToken.None);
        }
    }

    private static List<(int Shard, byte[] Bytes)> ReadTail(EngineHarness node, WalPosition[]? from = null)
    {
        using WalFeed feed = node.Engine.Log.Read(from ?? [new WalPosition(1, 0), new WalPosition(1, 0)]);
        List<(int Shard, byte[] Bytes)> tail = [];
        while (feed.TryRead() is { } part)
        {
            tail.AddRange(part.Records.Select(records => (records.Shard, records.Bytes.ToArray())));
        }

        return tail;
    }

    private static byte[] CopyOf(LabelSet series) => SeriesNamespace.Of(TenantId.Default, isTyped: true).Stored(series.Canonical, []).ToArray();

    private static async Task WriteIntegersAsync(EngineHarness harness, LabelSet[] series, long value, params long[] timesNs)
    {
        IAppender appender = harness.Engine.Stored.Appender;
        var batch = new WriteBatch(appender.ShardCount);
        byte[] copy = FieldValues.Encode(value);
        foreach ((LabelSet labels, long timeNs) in series.SelectMany(_ => timesNs, ValueTuple.Create))
        {
            batch.Add(appender.Resolve(labels.Canonical), timeNs, value);
            batch.AddOpaque(appender.Resolve(CopyOf(labels)), timeNs, copy);
        }

        appender.Append(batch);
        await appender.WaitAsync(batch, Durability.Always, CancellationToken.None);
    }

    // As a query does: the copy if it rounds to the float, and else the float.
    private static long[][] ReadIntegers(EngineHarness harness, LabelSet[] series)
    {
        Dictionary<LabelSet, Sample[]> floats = harness.ReadAll();
        Dictionary<(LabelSet, long), FieldValue> copies = SamplesAt.Values(
            harness.Engine.Tenant(TenantId.Default).TypedSeries,
            [.. series.SelectMany(labels => floats[labels], (labels, sample) => (labels, sample.TimestampNs))],
            new SeriesSelection([], TimeRange.All),
            CancellationToken.None);
        return Array.ConvertAll(series, labels => Array.ConvertAll(floats[labels], sample =>
            copies.TryGetValue((labels, sample.TimestampNs), out FieldValue copy) && copy.AsDouble() == sample.Value ? copy.AsInt64() : (long)sample.Value));
    }

    private static async Task ReturnAsync(WalFeed feed, ReturnedSamples returned)
    {
        while (feed.TryRead() is { } part)
        {
            foreach (ShardRecords records in part.Records)
            {
                await returned.ApplyAsync(records.Shard, records.Bytes, CancellationToken.None);
            }
        }
    }
}
