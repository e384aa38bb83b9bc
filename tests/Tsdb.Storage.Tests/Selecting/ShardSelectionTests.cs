using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Selecting;

/// <summary>A selection with a shard set returns the series of these virtual shards, wherever they are stored.</summary>
public sealed class ShardSelectionTests
{
    private static readonly LabelSet A = LabelSet.OfMetric("m", ("host", "a"));
    private static readonly LabelSet B = LabelSet.OfMetric("m", ("host", "b"), ("rack", "1"));

    [Test]
    public async Task Select_OneShard_ReturnsOnlyItsSeriesAndLabels([Values] bool isInBlock)
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        await harness.WriteAsync((A, 1, 1), (B, 1, 2));
        if (isInBlock)
        {
            await harness.Engine.CompactAsync(CancellationToken.None);
        }

        var selection = new SeriesSelection([], TimeRange.All) { Shards = ShardSet.Of([SeriesPlacement.VirtualShardOf(A.Canonical)]) };
        ISeriesSource source = harness.Engine.Series;

        using ISeriesCursor cursor = source.Select(selection, CancellationToken.None);
        Assert.That(cursor.MoveNext() && cursor.Labels.SequenceEqual(A.Canonical) && !cursor.MoveNext());
        Assert.That(source.LabelNames(selection, CancellationToken.None), Is.EqualTo(new[] { "__name__", "host" }));
        Assert.That(source.LabelValues("host", selection, CancellationToken.None), Is.EqualTo(new[] { "a" }));
    }

    [Test]
    public async Task LabelNames_WithShards_OmitsOtherTenants()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        await harness.WriteAsync((A, 1, 1));
        IAppender other = harness.Engine.Tenant(new TenantId(7)).Appender;
        var batch = new WriteBatch(other.ShardCount);
        batch.Add(other.Resolve(B.Canonical), 1, 2);
        other.Append(batch);

        IReadOnlyList<string> names = harness.Engine.Series.LabelNames(
            new SeriesSelection([], TimeRange.All) { Shards = ShardSet.All }, CancellationToken.None);

        Assert.That(names, Is.EqualTo(new[] { "__name__", "host" }));
    }
}
