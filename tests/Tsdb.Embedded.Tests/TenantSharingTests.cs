using Tsdb.Ingest.Otlp;
using Tsdb.Model.Errors;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Testing.Files;
using static Tsdb.Embedded.Tests.OtlpHarness;

namespace Tsdb.Embedded.Tests;

/// <summary>A busy tenant does not take what a quiet one needs of the engine's shared memory.</summary>
public sealed class TenantSharingTests
{
    private static readonly TenantId Quiet = new(9);
    private static readonly StorageOptions Small = new() { ShardCount = 1, WalSegmentBytes = 4 << 20 };

    [TestCase(0u)]
    [TestCase(1u)]
    public async Task NewSeries_OtherTenantsFilledTheHeap_AreAdmitted(uint busy)
    {
        await using TimeSeriesDatabase db = await OpenAsync(Small with { NewSeriesHeapLimit = 1 << 20 }); // no process is that small
        int[] admitted = [.. new[] { new TenantId(busy), new TenantId(2), Quiet }.Select(tenant => Enumerable.Range(0, 10_000).TakeWhile(i =>
        {
            try
            {
                return db.ForTenant(tenant).Tenant.Appender.TryResolve(LabelSet.OfMetric($"m{i}").Canonical, out _, out _);
            }
            catch (UnavailableException)
            {
                return false;
            }
        }).Count())];

        Assert.That(admitted, Is.Ordered.Descending.And.All.InRange(20, 2000));
    }

    [Test]
    public async Task Exemplars_FloodOfOtherTenants_EvictsTheirOwnOldest()
    {
        await using TimeSeriesDatabase db = await OpenAsync(Small with { MaxExemplars = 10 });
        IExemplarStore[] stores = [.. new[] { Quiet, TenantId.Default, new TenantId(1) }.Select(tenant => db.ForTenant(tenant).Tenant.Exemplars)];
        foreach ((IExemplarStore store, int count) in stores.Zip([2, 100, 50]))
        {
            for (int i = 0; i < count; i++)
            {
                store.Add(LabelSet.OfMetric("m").Canonical, LabelSet.Of(("trace_id", "1")).Canonical, i, i);
            }
        }

        Assert.That(
            stores.Select(store => string.Join(' ', store.Select([[]], TimeRange.All).SelectMany(series => series.Exemplars).Select(one => one.Value))),
            Is.EqualTo(["0 1", "96 97 98 99", "46 47 48 49"]));
    }

    [Test]
    public async Task OtlpDeltas_FloodOfAnotherTenant_SecondStreamStillAddsUp()
    {
        await using TimeSeriesDatabase db = await OpenAsync(Small);
        string bounds = string.Join(',', Enumerable.Range(1, 99));
        string counts = string.Join(',', Enumerable.Repeat(1, 100));

        await WriteAsync(Quiet, Resource("service.name=s,host.name=north", Deltas, Point(0, 60, "'asInt':7")));
        await WriteAsync(new TenantId(1), Resource("service.name=s", HistogramDeltas, string.Join(',', Enumerable.Range(0, 4100).Select(
            i => Point(i, i + 1, $"'count':100,'explicitBounds':[{bounds}],'bucketCounts':[{counts}]")))));
        await WriteAsync(Quiet, Resource("service.name=s,host.name=south", Deltas, Point(0, 60, "'asInt':5")));

        async Task WriteAsync(TenantId tenant, string resource) =>
            Assert.That((await db.ForTenant(tenant).WriteOtlpAsync(OtlpJson.ToProtobuf(Json(resource)))).Message, Is.Empty);
    }

    private static async Task<TimeSeriesDatabase> OpenAsync(StorageOptions storage) =>
        await TimeSeriesDatabase.OpenAsync("/data", new TimeSeriesDatabaseOptions { FileSystem = new InMemoryFileSystem(), Storage = storage });
}
