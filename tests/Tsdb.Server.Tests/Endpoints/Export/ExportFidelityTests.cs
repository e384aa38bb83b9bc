using Microsoft.Extensions.DependencyInjection;
using Tsdb.AspNetCore.Endpoints.Export;
using Tsdb.Embedded;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Server.Hosting;

namespace Tsdb.Server.Tests.Endpoints.Export;

public sealed class ExportFidelityTests
{
    private const long StartNs = 1_714_550_400_000_000_000;
    private const long SecondNs = 1_000_000_000;
    private const string Small = "match[]={size='small'}&match[]=gauge";

    private static readonly double[] Special =
    [
        0, -0.0, double.NaN, BitConverter.UInt64BitsToDouble(0x7ff8000000000001), StalenessMarker.Value, double.PositiveInfinity, double.NegativeInfinity,
        double.Epsilon, double.MaxValue, 0.1,
    ];

    private RunningServer _source = null!;

    [OneTimeSetUp]
    public async Task WriteAsync()
    {
        _source = await RunningServer.StartAsync();
        var batch = new SampleBatch();
        LabelSet gauge = LabelSet.OfMetric("gauge", ("size", "small"));
        batch.Add(gauge, StartNs, double.NaN);
        batch.Add(gauge, StartNs + SecondNs + 1, 2);
        batch.Add(gauge, StartNs + (2 * SecondNs) + 5_000_000, 3);
        batch.Add(gauge, StartNs + (3 * SecondNs), StalenessMarker.Value);
        batch.Add(LabelSet.OfMetric("länge", ("size", "small")), StartNs, new IntegerHistogram { Schema = 0, Count = 0 });
        batch.Add(LabelSet.OfMetric("länge", ("size", "small")), StartNs + SecondNs, new IntegerHistogram { Schema = 0, Count = 0 });
        AddRandom(batch, new Random(1));
        await DatabaseOf(_source).WriteAsync(batch);
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _source.DisposeAsync();

    [Test]
    public async Task Export_Lossless_RoundTripsBitForBit([Values] bool isCompacted)
    {
        if (isCompacted)
        {
            await DatabaseOf(_source).CompactAsync();
        }

        await using RunningServer target = await RunningServer.StartAsync();

        Response export = await _source.GetAsync("/api/v1/export?match[]={__name__!=''}&lossless=true&max_rows_per_line=70");
        Response import = await target.WriteAsync("/api/v1/import", export.Text);

        string[] expected = await ReadAsync(_source);
        Assert.That((import.Status, import.Text, export.Header("Warning")), Is.EqualTo((204, "", (string?)null)));
        Assert.That(expected, Has.Length.EqualTo(6 + (4 * 3 * 100)));
        Assert.That(await ReadAsync(target), Is.EqualTo(expected));
    }

    [Test]
    public async Task Export_LineProtocol_RoundTripsBitForBit()
    {
        await using RunningServer target = await RunningServer.StartAsync();

        Response import = await target.WriteAsync("/write?precision=ns", (await _source.GetAsync("/api/v1/export?format=lp")).Text);

        Assert.That((import.Status, import.Text), Is.EqualTo((204, "")));
        Assert.That(await ReadAsync(target), Is.EqualTo(await ReadAsync(_source)));
    }

    [TestCase("/write", "# TSDB-SAMPLES:{")]
    [TestCase("/api/v1/import", """{"metric":{"__name__":"m_f","__field__":"f"},"values":[],"timestamps":[],"typed":{"time":1,"integer":"1"}}""")]
    [TestCase("/api/v1/import", """{"metric":{"__name__":"m_f","__field__":"f","t":"\n"},"values":[],"timestamps":[],"typed":{"time":1,"string":""}}""")]
    public async Task Import_InvalidAddition_IsReportedByItsLine(string path, string line)
    {
        Response import = await _source.WriteAsync(path, $"\n\n{line}\n");

        Assert.That($"{import.Status} {import.Text}", Does.StartWith("400").And.Contain("\"line\":3"));
    }

    [TestCase("", "")]
    [TestCase("&stale=false", "")]
    [TestCase("&stale=true", ",\"stale\"")]
    [TestCase("&stale_as_null=true", ",null")]
    public async Task Export_StalenessMarkers_AreOptIn(string parameter, string marker)
    {
        Response export = await _source.GetAsync($"/api/v1/export?{Small}{parameter}");

        Assert.That(export.Text, Is.EqualTo(
            $$"""{"metric":{"__name__":"gauge","size":"small"},"values":["NaN",2,3{{marker}}],"""
            + $"\"timestamps\":[1714550400000,1714550401000,1714550402005{(marker.Length > 0 ? ",1714550403000" : "")}]}}\n"));
    }

    [TestCase("?", 1, 1)]
    [TestCase("?stale=true&", 1, 0)]
    [TestCase("/csv?", 1, 1)]
    [TestCase("/csv?format=__value__,__timestamp__:unix_s&", 2, 1)]
    [TestCase("/csv?format=__value__,__timestamp__:unix_ns&", 0, 1)]
    public async Task Export_LossyFormat_ReportsWhatItOmits(string format, int truncated, int markers)
    {
        Response export = await _source.GetAsync($"/api/v1/export{format}{Small}");

        Assert.That(export.Header(ExportLosses.HeaderName), Is.EqualTo(
            $$"""{"histograms":2,"histogramMetrics":["l\u00E4nge"],"truncatedTimestamps":{{truncated}},"stalenessMarkers":{{markers}},"exact":true}"""));
        Assert.That(export.Header("Warning"), Does.Contain("Native histogram samples omitted: 2; use /api/v1/export?lossless=true"));
        Assert.That(export.Header("Warning")!.Contains("Timestamps truncated", StringComparison.Ordinal), Is.EqualTo(truncated > 0));
    }

    [Test]
    public async Task Export_MoreSamplesThanChecked_ReportsLowerBoundUnlessCountOmittedIsSet()
    {
        const int count = ExportLosses.DefaultMaxChecked + 10_000;
        await using RunningServer server = await RunningServer.StartAsync();
        var batch = new SampleBatch();
        LabelSet labels = LabelSet.OfMetric("long");
        for (int i = 0; i < count; i++)
        {
            batch.Add(labels, StartNs + (i * SecondNs) + 1, 0);
        }

        batch.Add(labels, StartNs + (count * SecondNs), new IntegerHistogram { Schema = 0, Count = 0 });
        await DatabaseOf(server).WriteAsync(batch);

        Response bounded = await server.GetAsync("/api/v1/export?match[]=long");
        Response exact = await server.GetAsync("/api/v1/export?match[]=long&count_omitted=true");

        Assert.That(bounded.Header("Warning"), Does.Contain("omitted: at least 1;").And.Contain("count_omitted=true"));
        Assert.That(exact.Header("Warning"), Does.Contain($"Timestamps truncated: {count};").And.Not.Contain("at least"));
    }

    // Covers recent times, times before 1970, January 1970 (where milliseconds look like seconds), and times after 2100.
    private static void AddRandom(SampleBatch batch, Random random)
    {
        foreach (long firstNs in (long[])[StartNs, -StartNs, StartNs / 1000, 5 * StartNs])
        {
            for (int i = 0; i < 100; i++)
            {
                long timestampNs = firstNs + (i * SecondNs) + (i < 70 ? random.Next(1_000_000) : 0);
                (string, string) era = ("era", $"\"{firstNs}\"\n");
                batch.Add(LabelSet.OfMetric("floats", era), timestampNs, NextDouble(random));
                batch.Add(LabelSet.OfMetric("histograms", era), timestampNs, NextHistogram(random));
                if (i % 2 == 0)
                {
                    batch.Add(LabelSet.OfMetric("mixed", era), timestampNs, NextDouble(random));
                }
                else
                {
                    batch.Add(LabelSet.OfMetric("mixed", era), timestampNs, NextHistogram(random));
                }
            }
        }
    }

    private static double NextDouble(Random random) =>
        random.Next(2) == 0 ? Special[random.Next(Special.Length)] : BitConverter.Int64BitsToDouble(random.NextInt64(long.MinValue, long.MaxValue));

    private static NativeHistogram NextHistogram(Random random)
    {
        bool isCustom = random.Next(3) == 0;
        ulong NextCount() => ulong.MaxValue >> random.Next(64);
        var integers = new IntegerHistogram
        {
            Schema = isCustom ? NativeHistogram.CustomBucketsSchema : random.Next(-4, 9),
            ResetHint = (CounterResetHint)random.Next(4),
            Sum = NextDouble(random),
            Count = NextCount(),
            ZeroThreshold = isCustom ? 0 : random.NextDouble(),
            ZeroCount = isCustom ? 0 : NextCount(),
            CustomBounds = isCustom ? (double[])[double.NegativeInfinity, -0.0, 0.1, 1e300] : [],
            PositiveSpans = (HistogramSpan[])[new(isCustom ? 1 : -3, 2), new(0, 0), new(1, 1)],
            PositiveCounts = (ulong[])[NextCount(), 0, NextCount()],
            NegativeSpans = isCustom ? [] : (HistogramSpan[])[new(random.Next(-9, 9), 1)],
            NegativeCounts = isCustom ? [] : (ulong[])[NextCount()],
        };
        return random.Next(2) == 0 ? integers : integers.ToFloat();
    }

    private static TimeSeriesDatabase DatabaseOf(RunningServer server) => server.Services.GetRequiredService<DatabaseHost>().Database;

    private static async Task<string[]> ReadAsync(RunningServer server)
    {
        var lines = new List<string>();
        await foreach (Series series in DatabaseOf(server).SelectAsync([], DateTimeOffset.MinValue, DateTimeOffset.MaxValue))
        {
            lines.AddRange(series.Samples.Select(sample => $"{series.Labels} {sample.TimestampNs} {BitConverter.DoubleToInt64Bits(sample.Value):x16}"));
            lines.AddRange(series.Histograms.Select(sample =>
                $"{series.Labels} {sample.TimestampNs} {Convert.ToHexString(HistogramCodec.Encode(sample.Histogram))}"));
        }

        return [.. lines.Order(StringComparer.Ordinal)];
    }
}
