using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Query;
using Tsdb.Query.Results;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Changes;

/// <summary>What the query engine's result cache reuses over a storage engine.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ResultCacheTests
{
    private const long StepMs = 10_000;
    private const long StepNs = StepMs * 1_000_000;
    private const int Steps = 1_000;
    private static readonly LabelSet[] Series = [.. Enumerable.Range(0, 4).Select(host => LabelSet.OfMetric("m", ("host", $"{host}")))];

    private readonly InMemoryFileSystem _disk = new();
    private EngineHarness _harness = null!;

    [SetUp]
    public async Task WriteAsync()
    {
        _harness = await EngineHarness.OpenAsync(_disk);
        await _harness.WriteAsync([.. Enumerable.Range(0, Steps + 1).SelectMany(SamplesAt)]);
    }

    [TearDown]
    public async Task CloseAsync() => await _harness.DisposeAsync();

    [TestCase("m")]
    [TestCase("sum(rate(m[1m]))")] // with an annotation
    [TestCase("topk(2, m)")]
    [TestCase("max_over_time(sum(m)[1m:10s] offset 20s)")]
    public async Task Range_RefreshesDuringIngestion_ReadLittle(string query)
    {
        var queries = new CachedQueries(_harness.Engine);
        long first = SamplesRead(queries, query, shift: 0);
        for (int shift = 1; shift <= 100; shift++)
        {
            await _harness.WriteAsync([.. SamplesAt(Steps + shift)]);
            Assert.That(SamplesRead(queries, query, shift), Is.LessThan(first / 10));
        }

        Assert.That((queries.Engine.CacheStatistics.Hits, queries.Engine.CacheStatistics.Misses), Is.EqualTo((100L, 1L)));
    }

    [TestCase("max_over_time(sum(m)[2h:10s])")]
    [TestCase("avg_over_time((sum(rate(m[1m])) / count(m))[2h:10s] offset 1m)")] // with an annotation
    public async Task Instant_SubqueryOfAggregates_EvaluatesOnlyNewSteps(string query)
    {
        var queries = new CachedQueries(_harness.Engine);
        long first = Evaluate(shift: 0, QueryParameters.Default).SamplesRead;
        for (int shift = 1; shift <= 30; shift++)
        {
            await _harness.WriteAsync([.. SamplesAt(Steps + shift)]);
            (string text, long samplesRead) = Evaluate(shift, QueryParameters.Default);
            Assert.That(samplesRead, Is.LessThan(first / 10));
            Assert.That(text, Is.EqualTo(Evaluate(shift, new QueryParameters { BypassCache = true }).Text));
        }

        string before = Evaluate(shift: 30, QueryParameters.Default).Text;
        await _harness.WriteAsync((Series[0], 700 * StepNs, 1e6));
        Assert.That(
            Evaluate(shift: 30, QueryParameters.Default).Text,
            Is.Not.EqualTo(before).And.EqualTo(Evaluate(shift: 30, new QueryParameters { BypassCache = true }).Text));

        (string Text, long SamplesRead) Evaluate(int shift, QueryParameters parameters)
        {
            using QueryResult result = queries.Engine.Instant(query, StepsOf(shift).EndMs, parameters);
            return (string.Join('\n', [$"{result.Series.Single().Single().Value:R}", .. result.Infos]), result.Statistics.SamplesRead);
        }
    }

    [Test]
    public void Instant_SubqueryNearTheSampleLimit_SucceedsWheneverItDoesUncached()
    {
        var outcomes = new HashSet<bool>();
        for (long maxSamples = 500; maxSamples < 200_000; maxSamples += maxSamples / 4)
        {
            var queries = new CachedQueries(_harness.Engine, maxSamples: maxSamples);
            string? uncached = Evaluate(queries, new QueryParameters { BypassCache = true });
            outcomes.Add(uncached is null);
            if (uncached is not null)
            {
                Assert.That(Evaluate(queries, QueryParameters.Default), Is.EqualTo(uncached), $"at a limit of {maxSamples}");
            }
        }

        Assert.That(outcomes, Has.Count.EqualTo(2), "the limits include the query's need");

        static string? Evaluate(CachedQueries queries, QueryParameters parameters)
        {
            try
            {
                using QueryResult result = queries.Engine.Instant("max(max_over_time(sum by (host) (m)[2h:10s]))", Steps * StepMs, parameters);
                return $"{result.Series.Single().Single().Value:R}";
            }
            catch (LimitExceededException)
            {
                return null;
            }
        }
    }

    [TestCase("max_over_time(m[2h:10s])")] // not aggregated
    [TestCase("max_over_time((sum(m) + on () group_right m)[2h:10s])")]
    [TestCase("max_over_time(sum(m @ end())[2h:10s])")]
    [TestCase("max_over_time(sum(m + step())[2h:10s])")]
    [TestCase("max_over_time(sum(max_over_time(m[step() + 1m]))[2h:10s])")]
    [TestCase("topk(1, max_over_time(count by (host) (m)[2h:10s]))")]
    public void Instant_OtherSubqueries_AreNotCached(string query)
    {
        var queries = new CachedQueries(_harness.Engine);
        using QueryResult result = queries.Engine.Instant(query, Steps * StepMs);

        Assert.That(result.Series, Is.Not.Empty);
        Assert.That(queries.Engine.CacheStatistics.HeldBytes, Is.Zero);
    }

    [TestCase("m @ 5000 + m")]
    [TestCase("m - end()")]
    [TestCase("sum_over_time(m[range()])")]
    [TestCase("limitk(2, m)")]
    [TestCase("topk(2, m * 0)")]
    [TestCase("info(m)")]
    [TestCase("quantile_over_time(time() / 5000, m[1m])")]
    [TestCase("m{host=\"0\"}")] // too small
    public void Range_StepsThatDependOnTheRange_AreNotCached(string query)
    {
        var queries = new CachedQueries(_harness.Engine);
        SamplesRead(queries, query, shift: 0);

        Assert.That(queries.Engine.CacheStatistics.HeldBytes, Is.Zero);
    }

    [Test]
    public void Range_AnnotatedStepsLeaveTheRange_DropsTheAnnotation()
    {
        const string query = "m or rate((m < 100)[1m:10s])";
        var queries = new CachedQueries(_harness.Engine);
        SamplesRead(queries, query, shift: 0);

        Assert.That(queries.Difference(query, StepsOf(shift: 200)), Is.Null);
    }

    [Test]
    public void Range_MoreResultsThanFit_EvictsTheLeastRecentlyUsed()
    {
        var queries = new CachedQueries(_harness.Engine, cacheBytes: 80_000);
        Array.ForEach(["m + 1", "m + 2", "m + 1", "m + 3"], query => SamplesRead(queries, query, shift: 0));

        Assert.That(queries.Engine.CacheStatistics.HeldBytes, Is.InRange(60_000, 80_000));
        Assert.That(SamplesRead(queries, "m + 1", shift: 0), Is.Zero);
        Assert.That(SamplesRead(queries, "m + 2", shift: 0), Is.Positive);
    }

    [Test]
    public async Task Range_SplicedResultBeyondTheSampleLimit_Fails()
    {
        var queries = new CachedQueries(_harness.Engine, maxSamples: 12_000);
        SamplesRead(queries, "m", shift: 0);
        await _harness.WriteAsync(
        [
            .. from host in Enumerable.Range(0, 90) // the evaluated steps alone are within the limit
               from step in Enumerable.Range(Steps - 98, 100)
               select (LabelSet.OfMetric("m", ("new", $"{host}")), step * StepNs, 1.0),
        ]);

        Assert.That(() => SamplesRead(queries, "m", shift: 1), Throws.TypeOf<LimitExceededException>());
    }

    [Test]
    public async Task Range_BlockExcludedAfterCaching_FailsOrWarns()
    {
        await _harness.Engine.CompactAsync(CancellationToken.None);
        var queries = new CachedQueries(_harness.Engine);
        var partial = new CachedQueries(_harness.Engine, allowsPartial: true);
        SamplesRead(queries, "m", shift: 0);
        SamplesRead(partial, "m", shift: 0);
        string block = _disk.List("/data/blocks").Single();
        _disk.DeleteFile(Path.Combine("/data/blocks", block, "parity.dat"));
        _disk.DeleteFile(Path.Combine("/data/blocks", block, "meta.json"));
        await _harness.Engine.Repair.Detector.ScrubAsync(CancellationToken.None);

        using QueryResult result = partial.Engine.Range("m", 0, Steps * StepMs, StepMs);

        Assert.That(() => queries.Engine.Range("m", 0, Steps * StepMs, StepMs), Throws.TypeOf<CorruptionException>());
        Assert.That(result.Warnings, Is.Not.Empty);
        Assert.That(partial.Engine.CacheStatistics.HeldBytes, Is.Zero);
    }

    [Test]
    public async Task Range_BlocksRemovedForSize_OmitsTheirSamples()
    {
        await using EngineHarness small = await EngineHarness.OpenAsync(_disk, options: new StorageOptions { RetentionBytes = 1 << 20 }, folder: "/small");
        var random = new Random(1);
        await small.WriteAsync([.. Enumerable.Range(0, 200_000).Select(i => (Series[0], i * StepNs / 200, random.NextDouble()))]);
        var queries = new CachedQueries(small.Engine);
        SamplesRead(queries, "max_over_time(m[10s])", shift: 0);
        Assert.That(queries.Engine.CacheStatistics.HeldBytes, Is.Positive);

        await small.Engine.CompactAsync(CancellationToken.None);

        Assert.That(small.ReadAll(), Is.Empty);
        Assert.That(queries.Difference("max_over_time(m[10s])", StepsOf(shift: 0)), Is.Null);
    }

    [Test]
    public async Task Range_ConcurrentOverwrites_ShowEveryCompletedOne()
    {
        const int overwrites = 400;
        var queries = new CachedQueries(_harness.Engine);
        int completed = 0;
        Task writer = Task.Run(async () =>
        {
            for (int value = 1; value <= overwrites; value++)
            {
                await _harness.WriteAsync((Series[0], 100 * StepNs, 1000 + value));
                Volatile.Write(ref completed, 1000 + value);
                Assert.That(ValueAt100(), Is.EqualTo(1000 + value));
            }
        });
        while (!writer.IsCompleted)
        {
            int atLeast = Volatile.Read(ref completed);
            Assert.That(ValueAt100(), Is.AtLeast(atLeast));
        }

        await writer;

        double ValueAt100()
        {
            using QueryResult result = queries.Engine.Range("m", 0, Steps * StepMs, StepMs);
            return result.Series[0].ElementAt(100).Value;
        }
    }

    private static IEnumerable<(LabelSet, long, double)> SamplesAt(int step) =>
        Series.Select((labels, host) => (labels, step * StepNs, (step * 4.0) + host));

    private static (long StartMs, long EndMs, long StepMs) StepsOf(int shift) => (shift * StepMs, (Steps + shift) * StepMs, StepMs);

    private static long SamplesRead(CachedQueries queries, string query, int shift)
    {
        using QueryResult result = queries.Engine.Range(query, StepsOf(shift).StartMs, StepsOf(shift).EndMs, StepMs, QueryParameters.Default);
        return result.Statistics.SamplesRead;
    }
}
