using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Server.Hosting;

namespace Tsdb.Server.Tests.Endpoints.Status;

public sealed class CardinalityByDayTests
{
    private const long Today = 1_795_478_400_000_000_000; // 2026-11-24
    private const long Day = 86_400_000_000_000;

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        var clock = new FakeTimeProvider(new DateTimeOffset(2026, 11, 24, 12, 0, 0, TimeSpan.Zero));
        _server = await RunningServer.StartAsync(services => services.AddSingleton<TimeProvider>(clock));
        string[] lines =
        [
            $"gap,job=shop value=1 {Today - (2 * Day)}", $"late,job=shop value=1 {Today - 1}", $"gap,job=shop value=1 {Today}",
            $"carts,job=shop,session=1 value=1 {Today}", $"carts,job=shop,session=2 value=1 {Today}", $"queue,job=mail value=1 {Today}",
        ];
        await _server.Services.GetRequiredService<DatabaseHost>().WhenReady;
        Response written = await _server.WriteAsync("/write", string.Join('\n', lines));
        Assert.That(written.Status, Is.EqualTo(204), written.Text);
        await _server.WriteAsync("/write?db=home", $"power value=1 {Today - (3 * Day)}");
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("match[]={job='mail'}", 1, "queue=1")]
    [TestCase("match[]={job='shop'}", 3, "carts=2 gap=1")]
    [TestCase("match[]={job='shop'}&match[]=carts", 3, "carts=2 gap=1")]
    [TestCase("match[]={session=''}", 2, "gap=1 queue=1")]
    [TestCase("date=2026-11-24", 4, "carts=2 gap=1 queue=1")]
    [TestCase("date=2026-11-23", 1, "late=1")]
    [TestCase("date=2026-11-22&match[]={job='shop'}", 1, "gap=1")]
    [TestCase("date=0001-01-01", 0, "")]
    [TestCase("date=9999-12-31", 0, "")]
    [TestCase("date=0", 6, "carts=2 gap=1 late=1 power=1 queue=1")]
    [TestCase("date=0&db=home", 1, "power=1")]
    [TestCase("date=0&limit=1", 6, "carts=2")]
    [TestCase("topN=1", 4, "carts=2")]
    public async Task Tsdb_SelectorAndDay_CountsOnlyTheirSeries(string parameters, int total, string metrics)
    {
        Response response = await _server.GetAsync($"/api/v1/status/tsdb?{parameters}");

        Assert.That(response.Data.GetProperty("totalSeries").GetInt32(), Is.EqualTo(total));
        Assert.That(response.Data.GetProperty("headStats").GetProperty("numSeries").GetInt32(), Is.EqualTo(total));
        Assert.That(ListOf(response.Data, "seriesCountByMetricName"), Is.EqualTo(metrics));
        Assert.That(response.Header("Tsdb-Hint"), Is.Null);
    }

    [Test]
    public async Task Tsdb_FocusLabel_ReturnsTheListsOfVictoriaMetrics()
    {
        JsonElement data = (await _server.GetAsync("/api/v1/status/tsdb?match[]=carts&focusLabel=session")).Data;

        Assert.That(data.GetProperty("totalLabelValuePairs").GetInt32(), Is.EqualTo(6));
        Assert.That(ListOf(data, "seriesCountByLabelName"), Is.EqualTo("__name__=2 job=2 session=2"));
        Assert.That(ListOf(data, "seriesCountByFocusLabelValue"), Is.EqualTo("1=1 2=1"));
        Assert.That(ListOf(data, "seriesCountByLabelValuePair"), Is.EqualTo("__name__=carts=2 job=shop=2 session=1=1 session=2=1"));
        Assert.That(ListOf(data, "labelValueCountByLabelName"), Is.EqualTo("session=2 __name__=1 job=1"));
        Assert.That(ListOf(data, "memoryInBytesByLabelName"), Is.EqualTo("__name__=10 job=8 session=2"));
        Assert.That(ListOf(data.GetProperty("labels")[2], "seriesCountByValue"), Is.EqualTo("shop=2"));
    }

    [TestCase("date=yesterday", "date")]
    [TestCase("date=2026-02-30", "date")]
    [TestCase("topN=10001", "topN must not exceed 10000")]
    [TestCase("match[]=sum(carts)", "is not a series selector")]
    [TestCase("extra_label=job=mail", "does not support it")]
    public async Task Tsdb_BadParameter_IsRejectedByName(string parameters, string reason)
    {
        Response response = await _server.GetAsync($"/api/v1/status/tsdb?{parameters}");

        Assert.That(response.Status, Is.EqualTo(400));
        Assert.That(response.Json.GetProperty("error").GetString(), Does.Contain(reason));
    }

    private static string ListOf(JsonElement parent, string list) =>
        string.Join(' ', parent.GetProperty(list).EnumerateArray().Select(entry => $"{entry.GetProperty("name")}={entry.GetProperty("value")}"));
}
