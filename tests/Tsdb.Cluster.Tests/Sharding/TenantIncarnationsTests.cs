using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Query.Results;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Tenants;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Sharding;

public sealed class TenantIncarnationsTests
{
    private static readonly TenantId Shop = TenantId.OfName("shop");

    private TimeSeriesDatabase _database;

    private TenantIncarnations Incarnations => _database.Storage.Stored.Incarnations;

    [SetUp]
    public async Task OpenAsync()
    {
        _database = await TimeSeriesDatabase.OpenAsync(Path.GetFullPath("/data"), new TimeSeriesDatabaseOptions { FileSystem = new InMemoryFileSystem() });
        Register(incarnation: 3, deletions: 3);
    }

    [TearDown]
    public async Task CloseAsync() => await _database.DisposeAsync();

    [TestCase(3, 9, false, false, Description = "other tenants were deleted")]
    [TestCase(4, 4, true, true, Description = "recreated")]
    [TestCase(null, 4, false, true, Description = "deleted")]
    [TestCase(null, 3, false, false, Description = "a registry from before its creation")]
    [TestCase(2, 2, true, false, Description = "a registry with its predecessor")]
    public void Register_AfterTheRecord_DeletesOnlyAfterADeletion(int? incarnation, int deletions, bool isBlocked, bool isDeleted)
    {
        Incarnations.Record(adoptsNewer: false);

        Register(incarnation, deletions);
        Incarnations.Record(adoptsNewer: false);

        Assert.That(() => Incarnations.ThrowIfForeign(Shop), isBlocked ? Throws.TypeOf<UnavailableException>() : Throws.Nothing);
        Assert.That(Incarnations.Deleted.Contains(Shop), Is.EqualTo(isDeleted));
    }

    [Test]
    public void Register_WithoutARecord_DeletesOnlyIfTheStartupRegistryIsTrusted()
    {
        Register(incarnation: 4, deletions: 4);
        Assert.That(Incarnations.Deleted, Is.Empty);

        Incarnations.TrustStartupRegistry();
        Assert.That(Incarnations.Deleted, Is.EqualTo([Shop]));
    }

    [Test]
    public async Task PurgeTenant_Recreated_LeavesItUsableAndEmpty()
    {
        Incarnations.Record(adoptsNewer: false);
        TimeSeriesDatabase shop = _database.ForTenant(Shop);
        var samples = new SampleBatch();
        samples.Add(LabelSet.OfMetric("m"), DateTimeOffset.UnixEpoch, 1);
        await shop.WriteAsync(samples);
        shop.Tenant.Metadata.Set("m"u8, MetricType.Gauge, "Secret."u8, []);
        Register(incarnation: 4, deletions: 4);

        await _database.Storage.PurgeTenantAsync(Shop, CancellationToken.None);

        Incarnations.ThrowIfForeign();
        using QueryResult result = await shop.QueryAsync("m", DateTimeOffset.UnixEpoch);
        Assert.That(result.Series, Is.Empty);
        Assert.That(shop.Tenant.Metadata.List(), Is.Empty);
    }

    // Through the text, in which Raft carries an entry.
    private void Register(int? incarnation, int deletions) => Incarnations.Register(
        incarnation is { } number ? [TenantFile.FromText(TenantFile.ToText(new TenantEntry("shop") { Incarnation = number }))] : [], deletions);
}
