using System.Text.Json;
using Row = (string Id, long Ms, double Value);

namespace Tsdb.Server.Tests.Endpoints.Charts;

/// <summary>Compares charts of seeded data with arithmetic on the written rows. The days include the end of summer time in Europe and America.</summary>
[TestFixture("dense")]
[TestFixture("sparse")]
[TestFixture("irregular")]
public sealed class ChartModelTests(string kind)
{
    private const long DayMs = 86_400_000;
    private const int Seeds = 12;

    private static readonly long FirstMs = ChartClient.Ms("2025-10-22T00:00:00Z");
    private static readonly string[] Languages = ["promql", "influxql", "sql"];
    private static readonly string[] Zones = ["UTC", "Europe/Berlin", "America/New_York", "Asia/Kolkata"];

    private readonly List<Row> _rows = [];
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        var random = new Random(kind.Length);
        foreach (string id in (string[])["a", "b"])
        {
            for (long ms = FirstMs; ms < FirstMs + (14 * DayMs); ms += NextGapMs(random))
            {
                _rows.Add((id, ms, random.Next(-50, 1000)));
            }
        }

        // The first week is in blocks, whose statistics stand for their rows.
        _server = await RunningServer.StartAsync();
        foreach (IGrouping<bool, Row> week in _rows.GroupBy(row => row.Ms < FirstMs + (7 * DayMs)))
        {
            await _server.WriteAsync("/write?db=tsdb&precision=ms", string.Concat(week.Select(row => $"m,id={row.Id} v={row.Value} {row.Ms}\n")));
            Assert.That(week.Key ? (await _server.PostFormAsync("/api/v1/admin/tsdb/compact")).Status : 204, Is.InRange(200, 204));
        }
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public Task Lines_AreRowsOrTheExtremesOfEachStep([ValueSource(nameof(Languages))] string language) => ForEachChartAsync(async (chart, steps, rows) =>
    {
        Response response = await chart.SendAsync(language, RowsIn(language), steps);
        long stepMs = response.Data.GetProperty("step").GetInt64();
        foreach (DrawnSeries series in Complete(await chart.SeriesAsync(language, RowsIn(language), steps), rows))
        {
            Row[] own = [.. rows[series.Id]];
            Row[] points = [.. series.Times.Zip(series.Values, (ms, value) => (series.Id, ms, value))];
            AssertFigures(series, own);
            Assert.That(ExtremesOf(points, stepMs), Is.EqualTo(ExtremesOf(own, stepMs)));
            Assert.That(series.Has("isThinned") || points.SequenceEqual(own), "a series that is not thinned has all its rows");
        }
    });

    [Test]
    public Task PlainMean_HasTheFiguresOfTheSamples([Values("influxql", "sql")] string language) => ForEachChartAsync(async (chart, steps, rows) =>
    {
        foreach (DrawnSeries series in Complete(await chart.SeriesAsync(language, BinsIn(language, "mean"), steps), rows))
        {
            Assert.That(series.Has("isOfSamples"));
            AssertFigures(series, [.. rows[series.Id]]);
        }
    });

    [Test]
    public Task Bars_CoverTheirBinsAndAddUp([ValueSource(nameof(Languages))] string language, [Values("1h", "1d")] string step) =>
        ForEachChartAsync(async (chart, _, rows) =>
        {
            TimeZoneInfo zone = TimeZoneInfo.FindSystemTimeZoneById(chart.Zone);
            foreach (DrawnSeries series in Complete(await chart.SeriesAsync(language, BinsIn(language, "sum"), ("form", "bars"), ("step", step)), rows))
            {
                ILookup<long, double> bins = rows[series.Id].ToLookup(row => BinOf(row.Ms, zone), row => row.Value);
                var drawn = from bar in series.Times.Zip(series.Ends, series.Values)
                            where !double.IsNaN(bar.Third)
                            select Visible(bar.First, bar.Second, bar.Third);
                Assert.That(drawn, Is.EqualTo(bins.Select(bin => Visible(bin.Key, BinOf(bin.Key + ((step == "1d" ? 26 : 1) * 3_600_000), zone), bin.Sum()))));
                Assert.That(series.Figure("sum"), Is.EqualTo(rows[series.Id].Sum(row => row.Value)));
            }

            (long, long, double) Visible(long startMs, long endMs, double value) => (Math.Max(startMs, chart.StartMs), Math.Min(endMs, chart.EndMs), value);

            long BinOf(long ms, TimeZoneInfo local) => step == "1h"
                ? ms - (ms % 3_600_000)
                : new DateTimeOffset(TimeZoneInfo.ConvertTimeToUtc(TimeZoneInfo.ConvertTime(DateTimeOffset.FromUnixTimeMilliseconds(ms), local).Date, local))
                    .ToUnixTimeMilliseconds();
        });

    [Test]
    public Task Stats_AreTheFiguresOfAllRows([ValueSource(nameof(Languages))] string language) => ForEachChartAsync(async (chart, steps, rows) =>
    {
        foreach (string reduce in (string[])["last", "first", "mean", "min", "max", "sum", "difference", "range"])
        {
            foreach (DrawnSeries series in Complete(await chart.SeriesAsync(language, RowsIn(language), steps, ("form", "figures"), ("reduce", reduce)), rows))
            {
                Assert.That(series.Figure("reduced"), Is.EqualTo(Reduce([.. rows[series.Id]], reduce)).Within(1e-9), reduce);
            }
        }
    });

    [Test]
    public Task Exports_HaveEachRow([Values("influxql", "sql")] string language) => ForEachChartAsync(async (chart, _, rows) =>
    {
        JsonElement tables = (await chart.SendAsync(language, RowsIn(language), ("form", "export"))).Data.GetProperty("tables");
        IEnumerable<(long, double)> found =
            from table in tables.EnumerateArray()
            from row in table.GetProperty("rows").EnumerateArray()
            select (ChartClient.Ms(row[0].GetString()!), row[row.GetArrayLength() - 1].GetDouble());
        Assert.That(found.Order().SequenceEqual(rows.SelectMany(own => own).Select(row => (row.Ms, row.Value)).Order()));
    });

    private static string RowsIn(string language) => language switch
    {
        "promql" => "m_v",
        "influxql" => "SELECT v FROM m WHERE $timeFilter GROUP BY id",
        _ => "SELECT time, id, v FROM m WHERE $__timeFilter(time)",
    };

    private static string BinsIn(string language, string function) => language switch
    {
        "promql" => $"{function}_over_time(m_v[$__interval])",
        "influxql" => $"SELECT {function}(v) FROM m WHERE $timeFilter GROUP BY time($__interval), id",
        _ => $"SELECT $__dateBin(time), id, {function}(v) FROM m WHERE $__timeFilter(time) GROUP BY 1, 2",
    };

    private static DrawnSeries[] Complete(DrawnSeries[] found, ILookup<string, Row> rows)
    {
        Assert.That(found.Select(series => series.Id), Is.EquivalentTo(rows.Select(own => own.Key)));
        return found;
    }

    private static (long Step, double First, double Last, double Min, double Max)[] ExtremesOf(Row[] rows, long stepMs) =>
    [
        .. from row in rows
           group row.Value by row.Ms / stepMs into values
           select (values.Key, values.First(), values.Last(), values.Min(), values.Max()),
    ];

    private static double Reduce(Row[] rows, string figure) => figure switch
    {
        "count" => rows.Length,
        "first" => rows[0].Value,
        "last" => rows[^1].Value,
        "mean" => rows.Average(row => row.Value),
        "min" => rows.Min(row => row.Value),
        "max" => rows.Max(row => row.Value),
        "sum" => rows.Sum(row => row.Value),
        "difference" => Reduce(rows, "last") - Reduce(rows, "first"),
        _ => Reduce(rows, "max") - Reduce(rows, "min"),
    };

    private static void AssertFigures(DrawnSeries series, Row[] rows)
    {
        foreach (string figure in (string[])["count", "first", "last", "mean", "min", "max", "sum"])
        {
            Assert.That(series.Figure(figure), Is.EqualTo(Reduce(rows, figure)).Within(1e-6), figure);
        }
    }

    private long NextGapMs(Random random) => kind switch
    {
        "dense" => 30_000,
        "sparse" => DayMs / 2 * random.Next(1, 5),
        _ => (long)Math.Pow(10, 1 + (random.NextDouble() * 6.3)),
    };

    // Ranges start and end at rows, at whole days, and anywhere.
    private async Task ForEachChartAsync(Func<ChartClient, (string, string), ILookup<string, Row>, Task> check)
    {
        for (int seed = 0; seed < Seeds; seed++)
        {
            var random = new Random(seed);
            long[] bounds = [.. Enumerable.Range(0, 2).Select(_ => Bound(random)).Order()];
            var chart = new ChartClient(_server, bounds[0], Math.Max(bounds[1], bounds[0] + 1000), Zones[seed % Zones.Length]);
            await TestContext.Out.WriteLineAsync($"Seed {seed}: {chart.StartMs} to {chart.EndMs} in {chart.Zone}");
            ILookup<string, Row> rows = _rows.Where(row => row.Ms >= chart.StartMs && row.Ms < chart.EndMs).ToLookup(row => row.Id);
            await check(chart, ("steps", $"{random.Next(40, 900)}"), rows);
        }

        long Bound(Random random) => random.Next(3) switch
        {
            0 => _rows[random.Next(_rows.Count)].Ms,
            1 => FirstMs + (random.Next(-1, 16) * DayMs),
            _ => FirstMs + random.NextInt64(14 * DayMs),
        };
    }
}
