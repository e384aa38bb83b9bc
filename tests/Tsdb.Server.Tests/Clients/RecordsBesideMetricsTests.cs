using Tsdb.Embedded;
using Tsdb.Storage;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Clients;

/// <summary>In a directory of an earlier release, a metric that starts with the name of a measurement may be one of its fields.</summary>
public sealed class RecordsBesideMetricsTests
{
    [Test]
    public async Task Read_MetricIsNamedLikeAField_ReturnsTheRecords([Values] bool isUnified)
    {
        using var directory = new TemporaryDirectory();
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(
            directory.Path, new TimeSeriesDatabaseOptions { Storage = new StorageOptions { UnifiesDefaultWhenNew = isUnified } });
        var order = new Order("north", DateTimeOffset.UnixEpoch.AddDays(1), 19.5);
        db.WriteRecord(order);
        db.Write("order_placed_total", order.Time, 1);
        await db.SyncAsync();

        Dictionary<string, object?> row = await db.ReadRecordsAsync<Dictionary<string, object?>>(new TsdbFilter { Measurement = "order" }).SingleAsync();

        Assert.That(await db.ReadRecordsAsync<Order>().SingleAsync(), Is.EqualTo(order));
        Assert.That(await db.ReadLatestRecordAsync<Order>(), Is.EqualTo(order));
        Assert.That(row.Select(cell => cell.Key), Is.EquivalentTo((string[])["time", "shop", "total"]));
    }

    internal sealed record Order([property: TsdbTag] string Shop, DateTimeOffset Time, double Total);
}
