using static Tsdb.Server.Tests.Endpoints.Charts.ChartClient;

namespace Tsdb.Server.Tests.Endpoints.Charts;

public sealed class ChartCaseTests
{
    private const long HourMs = 3_600_000;
    private const long DayMs = 24 * HourMs;

    private static readonly long TodayMs = Ms("2025-12-20T00:00:00Z");
    private static readonly (string, string) Bars = ("form", "bars");

    private static readonly (int DaysAgo, double Amount)[] Orders =
        [(27, 10), (24, 20), (21, 100), (20, 300), (17, 30), (14, 40), (11, 500), (10, 50), (9, 50), (6, 60), (3, 70)];

    private RunningServer _server = null!;

    private ChartClient Month => new(_server, TodayMs - (30 * DayMs), TodayMs + (15 * HourMs));

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        await _server.WriteAsync("/write?db=tsdb&precision=ms", string.Join('\n', (string[])
        [
            .. Orders.Select(order => $"orders,id=a amount={order.Amount} {NoonOf(order.DaysAgo)}"),
            .. Enumerable.Range(0, 24 * 80).Select(hour => $"room,id=a temp={hour % 24} {Ms("2025-10-01T00:00:00Z") + (hour * HourMs)}"),
            .. Enumerable.Range(0, 5000).Select(second => $"fast,id=a v=1 {TodayMs + (second * 1000)}"),

            // The counter rises by 1 a minute, and today by 2.
            .. Enumerable.Range(-4 * 1440, (4 * 1440) + 901)
                .Select(minute => $"hits,id=a total={9000 + minute + Math.Max(0, minute)} {TodayMs + (minute * 60_000)}"),
        ]));
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("sql", "SELECT date_bin(INTERVAL '1 day', time) AS day, sum(amount) FROM orders WHERE $__timeFilter(time) GROUP BY 1")]
    [TestCase("sql", "SELECT date_trunc('day', time), sum(amount) FROM orders GROUP BY 1 ORDER BY 2")]
    [TestCase("influxql", "SELECT sum(amount) FROM orders WHERE $timeFilter GROUP BY time(1d) fill(none)")]
    public async Task Bars_OfFewDays_AreOneForEachRow(string language, string query)
    {
        DrawnSeries series = (await Month.SeriesAsync(language, query, Bars)).Single();
        Assert.That(series.Times.Zip(series.Ends, series.Values), Is.EqualTo(
            Orders.Select(order => (TodayMs - (order.DaysAgo * DayMs), TodayMs - ((order.DaysAgo - 1) * DayMs), order.Amount))));
        Assert.That(series.Figure("sum"), Is.EqualTo(1230));
    }

    [Test]
    public async Task Bars_OfAnIncrease_AreOnTheirDayAndIncludeToday()
    {
        ChartClient chart = Month with { StartMs = TodayMs - (2 * DayMs) };
        DrawnSeries series = (await chart.SeriesAsync("promql", "increase(hits_total[$__interval])", Bars, ("step", "1d"))).Single();
        Assert.That(series.Times, Is.EqualTo((long[])[TodayMs - (2 * DayMs), TodayMs - DayMs, TodayMs]));
        Assert.That(series.Values, Is.EqualTo((double[])[1440, 1440, 1800]).Within(2));
    }

    [Test]
    public async Task Increase_OverStepsShorterThanTheCadence_AddsUp([Values("bars", "figures")] string form)
    {
        var hour = new ChartClient(_server, TodayMs - HourMs, TodayMs);
        DrawnSeries series = (await hour.SeriesAsync("promql", "increase(hits_total[$__interval])", ("form", form), ("reduce", "sum"))).Single();
        Assert.That(series.Figure("sum"), Is.EqualTo(60).Within(1e-6));
    }

    [Test]
    public async Task Stat_OfAnExpression_ExcludesTheSampleAtTheEnd()
    {
        var hour = new ChartClient(_server, TodayMs - HourMs, TodayMs);
        Assert.That((await hour.SeriesAsync("promql", "sum(hits_total)", ("form", "figures"), ("reduce", "max"))).Single().Figure("max"), Is.EqualTo(8999));
    }

    [TestCase("promql", "sum_over_time(orders_amount[$__interval])")]
    [TestCase("influxql", "SELECT sum(amount) FROM orders WHERE $timeFilter GROUP BY time(1d)")]
    [TestCase("sql", "SELECT $__dateBin(time), sum(amount) FROM orders WHERE $__timeFilter(time) GROUP BY 1")]
    public async Task WholeBins_AfterTheLastRow_AreZero(string language, string query) => Assert.That(
        (await Month.SeriesAsync(language, query, Bars, ("step", "1d"), ("whole_bins", "true"))).Single().Values[^3..], Is.EqualTo((double[])[70, 0, 0]));

    [Test]
    public async Task Bars_OfMonths_CoverTheirMonth()
    {
        DrawnSeries series = (await Month.SeriesAsync("sql", "SELECT date_trunc('month', time), sum(amount) FROM orders GROUP BY 1", Bars)).Single();
        Assert.That(series.Times.Zip(series.Ends), Is.EqualTo(new[]
        {
            (Ms("2025-11-01T00:00:00Z"), Ms("2025-12-01T00:00:00Z")), (Ms("2025-12-01T00:00:00Z"), Ms("2026-01-01T00:00:00Z")),
        }));
    }

    [Test]
    public async Task Days_InAZone_AreWhole()
    {
        var chart = new ChartClient(_server, Ms("2025-10-25T00:00:00+02:00"), Ms("2025-10-28T00:00:00+01:00"), "Europe/Berlin");
        DrawnSeries series = (await chart.SeriesAsync("influxql", "SELECT count(temp) FROM room WHERE $timeFilter GROUP BY time(1d)", Bars)).Single();
        Assert.That(series.Values, Is.EqualTo((double[])[24, 25, 24]));
        Assert.That((series.Times[0], series.Ends[^1]), Is.EqualTo((chart.StartMs, chart.EndMs)));
    }

    [TestCase("mean(temp)", true, 23)]
    [TestCase("mean(\"temp\") /* a comment */ AS t", true, 23)]
    [TestCase("mean(temp) * 2", false, 23)]
    public async Task Figures_DescribeTheSamples_OnlyOfAPlainMean(string field, bool isOfSamples, double max)
    {
        ChartClient chart = Month with { EndMs = TodayMs - DayMs };
        string query = $"SELECT {field} FROM room WHERE $timeFilter GROUP BY time($__interval)";
        DrawnSeries series = (await chart.SeriesAsync("influxql", query, ("step", "1d"))).Single();
        Assert.That((series.Has("isOfSamples"), series.Figure("max")), Is.EqualTo((isOfSamples, max)));
    }

    [Test]
    public async Task Table_OfASeriesThatStopped_HasTheTimeOfItsSample()
    {
        ChartClient chart = Month with { EndMs = TodayMs + 4_999_000 + 85_000 };
        Assert.That((await chart.SeriesAsync("promql", "fast_v", ("form", "table"))).Single().Times, Is.EqualTo((long[])[TodayMs + 4_999_000]));
    }

    [TestCase("sql", "SELECT time, v FROM fast", "bars", "more than 4000 bars")]
    [TestCase("influxql", "SELECT v FROM fast", "bars", "more than 4000 bars")]
    [TestCase("influxql", "DROP MEASUREMENT fast", "table", "would change something")]
    [TestCase("influxql", "SELECT v INTO other FROM fast", "table", "would change something")]
    [TestCase("sql", "SELECT *\nFROM fast WHERE $__timeFilter(time) AND 1 = wrong", "lines", "2:45")]
    [TestCase("promql", "rate(fast_v[$__rate_interval]) +* 1", "lines", "1:33")]
    [TestCase("promql", "fast_v", "pie", "expected one of lines")]
    public async Task Mistake_IsNamed(string language, string query, string form, string cause)
    {
        Response response = await Month.SendAsync(language, query, ("form", form));
        Assert.That(response.Status, Is.InRange(400, 422));
        Assert.That(response.Text, Does.Contain(cause));
        Assert.That((await Month.SeriesAsync("promql", "fast_v")).Single().Figure("count"), Is.EqualTo(5000));
    }

    private static long NoonOf(int daysAgo) => TodayMs - (daysAgo * DayMs) + (12 * HourMs);
}
