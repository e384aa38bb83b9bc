using InfluxDB.Client;
using InfluxDB.Client.Api.Domain;
using InfluxDB.Client.Core.Exceptions;
using InfluxDB.Client.Writes;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>Tests InfluxDB.Client, the .NET client package of InfluxDB 2.</summary>
public sealed class InfluxDbPackageTests
{
    private const string Organization = "home";
    private static readonly DateTime Time = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private InfluxDBClient _client = null!;

    [OneTimeSetUp]
    public void Connect() => _client = new InfluxDBClient(SharedServer.Address, "any token");

    [OneTimeTearDown]
    public void Disconnect() => _client.Dispose();

    [Test]
    public async Task PingAndReady_RunningServer_Succeed() =>
        Assert.That((await _client.PingAsync(), (await _client.ReadyAsync()).Status), Is.EqualTo((true, Ready.StatusEnum.Ready)));

    [Test]
    public async Task Write_BatchingWriter_FlushesOnDispose()
    {
        using (WriteApi writer = _client.GetWriteApi())
        {
            for (int i = 0; i < 2500; i++)
            {
                writer.WritePoint(Point("garden").Field("water", i).Timestamp(Time.AddSeconds(i), WritePrecision.Ns), "plants", Organization);
            }
        }

        Assert.That(await QueryAsync("sum_over_time(garden_water{bed=\"north\",db=\"plants\"}[1h])"), Is.EqualTo(2500 * 2499 / 2));
    }

    [Test]
    public async Task Write_Awaited_IsQueryable()
    {
        await _client.GetWriteApiAsync().WritePointAsync(Point("shed").Field("tools", 7L).Timestamp(Time, WritePrecision.S), "plants", Organization);
        Assert.That(await QueryAsync("last_over_time(shed_tools{db=\"plants\"}[1h])"), Is.EqualTo(7));
    }

    [Test]
    public void Write_InvalidLine_ThrowsWithReason() => Assert.That(
        () => _client.GetWriteApiAsync().WriteRecordAsync("pond depth=", WritePrecision.Ns, "plants", Organization),
        Throws.InstanceOf<HttpException>().With.Message.Contains("line 1: a field value must be"));

    [Test]
    public async Task Bucket_Created_IsFound()
    {
        Bucket created = await _client.GetBucketsApi().CreateBucketAsync("harvest", "0000000000000001");
        Assert.That((await _client.GetBucketsApi().FindBucketByNameAsync("harvest")).Id, Is.EqualTo(created.Id));
    }

    [Test]
    public async Task Delete_ByPredicate_DeletesOnlyMatchingSeries()
    {
        const string lines = "frost,bed=north cold=1 1767225600\nfrost,bed=south cold=2 1767225600";
        await _client.GetWriteApiAsync().WriteRecordAsync(lines, WritePrecision.S, "plants", Organization);
        await _client.GetDeleteApi().Delete(Time, Time.AddDays(1), "_measurement=\"frost\" AND _field=\"cold\" AND bed=\"north\"", "plants", Organization);
        Assert.That(await QueryAsync("sum(last_over_time(frost_cold[1h]))"), Is.EqualTo(2));
    }

    [Test]
    public void Query_Flux_ThrowsAndSuggestsPromql() => Assert.That(
        () => _client.GetQueryApi().QueryAsync("from(bucket: \"plants\") |> range(start: -1h)", Organization),
        Throws.InstanceOf<HttpException>().With.Message.Contains("PromQL"));

    private static PointData Point(string measurement) => PointData.Measurement(measurement).Tag("bed", "north");

    private static Task<double> QueryAsync(string query) =>
        SharedServer.Server.QueryNumberAsync(query, new DateTimeOffset(Time.AddMinutes(50)).ToUnixTimeSeconds());
}
