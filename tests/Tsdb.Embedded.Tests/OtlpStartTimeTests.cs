using System.Globalization;
using Tsdb.Ingest.Otlp;
using Tsdb.Model.Histograms;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

/// <summary>OTLP start times become zero samples, without overwriting existing samples.</summary>
public sealed class OtlpStartTimeTests
{
    private const int First = 1_700_000_000;
    private const string Counter = "'sum':{'isMonotonic':true,'aggregationTemporality':2,";
    private const string Deltas = "'sum':{'isMonotonic':true,'aggregationTemporality':1,";

    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [TestCase(Counter, "'asInt':5", "m_total: 0=0 60=5")]
    [TestCase(Deltas, "'asInt':5", "m_total: 0.001=0 60=5")]
    [TestCase("'gauge':{", "'asInt':5", "m: 60=5")]
    [TestCase("'sum':{'aggregationTemporality':2,", "'asInt':5", "m: 60=5")]
    [TestCase("'histogram':{'aggregationTemporality':2,", "'count':5,'sum':7", "m_bucket{le='+Inf'}: 0=0 60=5; m_count: 0=0 60=5; m_sum: 0=0 60=7")]
    [TestCase("'summary':{", "'count':5,'sum':7,'quantileValues':[{'quantile':1,'value':3}]", "m_count: 0=0 60=5; m_sum: 0=0 60=7; m{quantile='1'}: 60=3")]
    [TestCase("'exponentialHistogram':{'aggregationTemporality':2,", "'count':5,'zeroCount':5", "m: 0=0 60=5")]
    [TestCase("'exponentialHistogram':{'aggregationTemporality':1,", "'count':5,'zeroCount':5", "m: 0.001=0 60=5")]
    public async Task Write_FirstPoint_IsPrecededByZeroForMonotonicMetrics(string kind, string value, string expected)
    {
        await using TimeSeriesDatabase db = await OpenAsync();
        await db.WriteOtlpAsync(Request(kind, (0, 60, value)));
        Assert.That(await ReadAsync(db), Is.EqualTo(expected));
    }

    [Test]
    public async Task Write_ClientRestartedWithHigherCount_ShowsReset()
    {
        await using TimeSeriesDatabase db = await OpenAsync();
        await db.WriteOtlpAsync(Request(Counter, (0, 60, "'asInt':5")));
        await db.WriteOtlpAsync(Request(Counter, (70, 130, "'asInt':8"), (70, 190, "'asInt':9")));
        Assert.That(await ReadAsync(db), Is.EqualTo("m_total: 0=0 60=5 70=0 130=8 190=9"));
    }

    [Test]
    public async Task Write_StartThatIsTheFirstPoint_KeepsThatPointAlsoAfterARestart()
    {
        await using (TimeSeriesDatabase before = await OpenAsync())
        {
            await before.WriteOtlpAsync(Request(Counter, (0, 0, "'asInt':500"), (0, 60, "'asInt':501")));
        }

        await using TimeSeriesDatabase db = await OpenAsync();
        await db.WriteOtlpAsync(Request(Counter, (0, 120, "'asInt':502")));
        Assert.That(await ReadAsync(db), Is.EqualTo("m_total: 0=500 60=501 120=502"));
    }

    [Test]
    public async Task Write_StartLongAgo_HasNoZero()
    {
        await using TimeSeriesDatabase db = await OpenAsync();
        await db.WriteOtlpAsync(Request(Counter, (0, 601, "'asInt':5")));
        Assert.That(await ReadAsync(db), Is.EqualTo("m_total: 601=5"));
    }

    // The first two requests have only another metric.
    [TestCase(30, 90, 150, "m_total: 0=0 150=5 210=6")]
    [TestCase(3000, 3060, 3120, "m_total: 3120=5 3180=6")]
    public async Task Write_SeriesThatEarlierExportsLacked_HasNoZeroAtThem(int first, int second, int third, string expected)
    {
        await using TimeSeriesDatabase db = await OpenAsync();
        await db.WriteOtlpAsync(Request("'gauge':{", (0, first, "'asInt':1")));
        await db.WriteOtlpAsync(Request("'gauge':{", (0, second, "'asInt':1")));
        await db.WriteOtlpAsync(Request(Counter, (0, third, "'asInt':5")));
        await db.WriteOtlpAsync(Request(Counter, (0, third + 60, "'asInt':6")));
        Assert.That(await ReadAsync(db), Does.EndWith($"; {expected}"));
    }

    [Test]
    public async Task Write_OldSeriesThatTheLastExportsLacked_GetsNoZeroAfterARestart()
    {
        await using (TimeSeriesDatabase before = await OpenAsync())
        {
            await before.WriteOtlpAsync(Request(Counter, (0, 2000, "'asInt':500")));
        }

        await using TimeSeriesDatabase db = await OpenAsync();
        await db.WriteOtlpAsync(Request("'gauge':{", (0, 3000, "'asInt':1")));
        await db.WriteOtlpAsync(Request("'gauge':{", (0, 3060, "'asInt':1")));
        await db.WriteOtlpAsync(Request(Counter, (0, 3120, "'asInt':501")));
        Assert.That(await ReadAsync(db), Does.EndWith("; m_total: 2000=500 3120=501"));
    }

    [Test]
    public async Task Write_OutOfOrderDelta_IsCounted()
    {
        await using TimeSeriesDatabase db = await OpenAsync();
        await db.WriteOtlpAsync(Request(Deltas, (60, 120, "'asInt':2")));
        await db.WriteOtlpAsync(Request(Deltas, (0, 60, "'asInt':5"), (120, 180, "'asInt':1")));
        Assert.That(await ReadAsync(db), Is.EqualTo("m_total: 0.001=0 60=5 60.001=5 120=7 180=8"));
    }

    private static byte[] Request(string kind, params (int Start, int End, string Value)[] points)
    {
        IEnumerable<string> texts = points.Select(point =>
            $"{{'startTimeUnixNano':'{First + point.Start}000000000','timeUnixNano':'{First + point.End}000000000',{point.Value}}}");
        string json = "{'resourceMetrics':[{'scopeMetrics':[{'metrics':[{'name':'m'," + kind + "'dataPoints':[" + string.Join(',', texts) + "]}}]}]}]}";
        return OtlpJson.ToProtobuf(System.Text.Encoding.UTF8.GetBytes(json.Replace('\'', '"')));
    }

    // A native histogram is shown by its count.
    private static async Task<string> ReadAsync(TimeSeriesDatabase db)
    {
        List<string> found = [];
        await foreach (Series series in db.SelectAsync([], DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue))
        {
            IEnumerable<string> samples = series.Samples.Select(sample => Text(sample.TimestampNs, sample.Value))
                .Concat(series.Histograms.Select(sample => Text(sample.TimestampNs, ((IntegerHistogram)sample.Histogram).Count)));
            found.Add($"{series.Labels}: {string.Join(' ', samples)}".Replace('"', '\''));
        }

        return string.Join("; ", found.Order(StringComparer.Ordinal));

        static string Text(long timeNs, double value) => string.Create(CultureInfo.InvariantCulture, $"{(timeNs / 1_000_000_000m) - First}={value}");
    }

    private async Task<TimeSeriesDatabase> OpenAsync() =>
        await TimeSeriesDatabase.OpenAsync(_directory.Path, new TimeSeriesDatabaseOptions { Otlp = new OtlpOptions { KeepStartTimes = true } });
}
