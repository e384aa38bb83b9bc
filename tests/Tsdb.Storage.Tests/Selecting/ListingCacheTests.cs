using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Selecting;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Tiering;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Selecting;

public sealed class ListingCacheTests
{
    private const int PeriodDays = 100; // so that compaction leaves several blocks
    private const long PeriodNs = PeriodDays * 86_400 * Timestamps.NsPerSecond;
    private const int Periods = 8;

    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task LabelValues_Repeated_SearchesNoBlock()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        for (int period = 0; period < Periods; period++)
        {
            Write(harness.Engine.Tenant(TenantId.Default), period, Enumerable.Range(0, 100));
        }

        await harness.Engine.CompactAsync(None);
        int polls = 0; // a search polls every few values
        var selection = new SeriesSelection([], new TimeRange(0, Periods * PeriodNs)) { AsWritten = true, GiveWay = _ => polls++ };
        IReadOnlyList<string> first = harness.Engine.Series.LabelValues("host", selection, None);
        Assert.That(polls, Is.Positive);
        polls = 0;

        Assert.That(harness.Engine.Series.LabelValues("host", selection, None), Is.EqualTo(first));
        Assert.That(polls, Is.Zero);
    }

    [Test]
    public async Task List_WritesDeletionsAndRetentionOfTwoTenants_EqualsTheUncachedListing([Range(1, 3)] int seed)
    {
        var random = new Random(seed);
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(Periods * PeriodDays));
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), time: time);
        TenantStore[] tenants = [harness.Engine.Tenant(TenantId.Default), harness.Engine.Tenant(new TenantId(5))];
        for (int step = 0; step < 20; step++)
        {
            TenantStore tenant = tenants[random.Next(2)];
            Write(tenant, random.Next(Periods), [step, random.Next(step)]);
            AssertSame(tenants);
            await (step % 5 == 4 ? harness.Engine.CompactAsync(None) : harness.Engine.FlushAsync(None));
            AssertSame(tenants);
            if (step % 3 == 2)
            {
                await tenant.DeleteAsync([[TieredEngine.Host(step - random.Next(3))]], TimeRange.All, None);
            }

            tenant.Retention = step < 15 ? null : TimeSpan.FromDays((21 - step) * PeriodDays);
        }
    }

    [TestCase(10, 1, true)]
    [TestCase(10, 100, false)]
    [TestCase(10_000, 1, false)]
    public void Remember_BeyondTheLimit_DropsListings(int textBytes, int listings, bool isFirstKept)
    {
        var cache = new ListingCache(limitBytes: 10_000);
        var found = new Utf8StringSet(memory: null);
        found.Add(new byte[textBytes]);
        BlockId[] blocks = [default];
        for (int i = 0; i < listings; i++)
        {
            cache.Remember(KeyOf(i), blocks, found);
        }

        Assert.That(cache.Recall(KeyOf(0), blocks, found) > 0, Is.EqualTo(isFirstKept));

        ListingCache.Key KeyOf(int label) => ListingCache.Key.Of($"{label}", new SeriesSelection([], TimeRange.All), blocks[0]);
    }

    private static void Write(TenantStore tenant, int period, IEnumerable<int> hosts)
    {
        var batch = new WriteBatch(tenant.Appender.ShardCount);
        foreach (int host in hosts)
        {
            batch.Add(tenant.Appender.Resolve(LabelSet.OfMetric("m", ("host", $"{host}"), ($"tag{host}", "x")).Canonical), period * PeriodNs, 1);
        }

        tenant.Appender.Append(batch);
    }

    private static void AssertSame(TenantStore[] tenants)
    {
        IEnumerable<SeriesSelection> selections =
            from matchers in (LabelMatcher[][])[[], [TieredEngine.Host(1)], [TieredEngine.Host(2)]]
            from range in (TimeRange[])[TimeRange.All, new(2 * PeriodNs, 5 * PeriodNs), TimeRange.All]
            from limit in (int[])[2, int.MaxValue]
            select new SeriesSelection(matchers, range) { Limit = limit };
        foreach (SeriesSelection selection in selections)
        {
            foreach (ISeriesSource source in tenants.SelectMany(tenant => new[] { tenant.Series, tenant.TypedSeries }))
            {
                SeriesSelection cached = selection with { AsWritten = true };
                Assert.That(source.LabelValues("host", cached, None), Is.EqualTo(source.LabelValues("host", selection, None)));
                Assert.That(source.LabelNames(cached, None), Is.EqualTo(source.LabelNames(selection, None)));
            }
        }
    }
}
