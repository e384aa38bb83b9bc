using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Replication;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Selecting;

public sealed class ReadPointTests
{
    private static readonly LabelSet[] Series = [.. Enumerable.Range(0, 16).Select(i => LabelSet.OfMetric("m", ("id", $"{i}")))];

    [Test]
    public async Task Select_AfterLaterWritesFlushesAndCompactions_ReturnsWhatEachPointSaw([Values(1, 8)] int shards)
    {
        await using EngineHarness bed = await EngineHarness.OpenAsync(new InMemoryFileSystem(), shards);
        var random = new Random(TestSize.Seed);
        long[] timesNs = [.. Enumerable.Range(0, 1500).Select(i => (long)i + (random.Next(3) * random.Next(400))).Distinct()]; // also late ones
        List<(IReadPoint Point, string Seen)> points = [];
        foreach ((int step, long[] batch) in timesNs.Chunk(10).Index())
        {
            await bed.WriteAsync([.. batch.SelectMany(timeNs => Series.Take(4 + (step / 10)).Select(series => (series, timeNs, (double)step)))]);
            if (step % 7 == 0)
            {
                points.Add((bed.Engine.Series.TakeReadPoint()!, Print(bed, point: null)));
            }

            if (step % 50 == 49)
            {
                await bed.Engine.FlushAsync(CancellationToken.None);
                await bed.Engine.CompactAsync(CancellationToken.None);
            }
        }

        foreach ((IReadPoint point, string seen) in points)
        {
            using (point)
            {
                Assert.That(Print(bed, point), Is.EqualTo(seen), $"TSDB_SEED={TestSize.Seed}");
            }
        }
    }

    [Test]
    public async Task Select_AfterACompactionOfAnEarlierDeletion_StillHidesItsSamples([Values(2, 3)] long lastDeletedNs)
    {
        await using EngineHarness bed = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        await bed.WriteAsync((Series[0], 1, 1), (Series[0], 2, 2), (Series[0], 3, 3));
        await bed.Engine.FlushAsync(CancellationToken.None);
        await bed.Engine.DeleteAsync([[LabelMatcher.OneOf("id", ["0"])]], new TimeRange(1, lastDeletedNs), CancellationToken.None);
        using IReadPoint point = bed.Engine.Series.TakeReadPoint()!;
        string before = Print(bed, point);

        await bed.Engine.FlushAsync(CancellationToken.None);
        await bed.Engine.CompactAsync(CancellationToken.None);

        Assert.That(Print(bed, point), Is.EqualTo(before));
    }

    [Test]
    public async Task Select_AfterAnOverwrite_KeepsTheFormerValue()
    {
        await using EngineHarness bed = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        await bed.WriteAsync((Series[0], 1, 1), (Series[0], 2, 2));
        string before = Print(bed, point: null);
        using IReadPoint point = bed.Engine.Series.TakeReadPoint()!;

        await bed.WriteAsync((Series[0], 2, 20), (Series[0], 3, 30));

        Assert.That(Print(bed, point), Is.EqualTo(before).And.Not.EqualTo(Print(bed, point: null)));
    }

    [Test]
    public async Task Replica_RowsWithStrings_GetsEachInOnePart()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness source = await EngineHarness.OpenAsync(disk, shards: 8);
        await using Follower replica = await Follower.CreateAsync(disk, source, shards: 2);
        Task writing = Task.WhenAll(Enumerable.Range(0, 3).Select(writer => Task.Run(() => WriteRowsAsync(source.Engine.Tenant(TenantId.Default), writer))));

        for (bool isLast = false; !isLast;)
        {
            isLast = writing.IsCompleted;
            await replica.CatchUpAsync(maxParts: isLast ? int.MaxValue : 1);
            Assert.That(CountSamples(replica.Bed).CountBy(series => (series.Id, series.Count)).Select(row => row.Value), Is.All.EqualTo(3));
        }

        await writing;
        Assert.That(CountSamples(replica.Bed).Select(series => series.Count), Is.EqualTo(Enumerable.Repeat(300, 9)));
    }

    private static async Task WriteRowsAsync(TenantStore tenant, int id)
    {
        var batch = new WriteBatch(tenant.Appender.ShardCount);
        for (long timeNs = 0; timeNs < 300; timeNs++)
        {
            batch.Add(tenant.Appender.Resolve(Series[id].Canonical), timeNs, 1);
            foreach (string field in (string[])["a", "b"])
            {
                batch.AddOpaque(tenant.TypedAppender.Resolve(SchemaNames.WithField(Series[id], field).Canonical), timeNs, [OpaqueValue.TextTag, 1]);
            }

            tenant.Appender.Append(batch);
            await tenant.Appender.WaitAsync(batch, Durability.Always, CancellationToken.None);
        }
    }

    private static List<(string Id, int Count)> CountSamples(EngineHarness bed)
    {
        List<(string, int)> counts = [.. bed.ReadAll().Select(series => (series.Key["id"], series.Value.Length))];
        using ISeriesCursor strings = bed.Engine.Tenant(TenantId.Default).TypedSeries.Select(new SeriesSelection([], TimeRange.All), CancellationToken.None);
        while (strings.MoveNext())
        {
            int count = 0;
            while (strings.Histograms.MoveNext())
            {
                count++;
            }

            counts.Add((LabelSet.FromTrusted(strings.Labels)["id"], count));
        }

        return counts;
    }

    private static string Print(EngineHarness bed, IReadPoint? point) => string.Join(
        '\n',
        from series in bed.Read(new SeriesSelection([], TimeRange.All) { ReadPoint = point })
        where series.Value.Length > 0
        orderby series.Key
        select $"{series.Key} {string.Join(' ', series.Value)}");
}
