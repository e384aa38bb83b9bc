using System.Globalization;
using System.Text.Json;
using Tsdb.Ingest.Otlp;
using Tsdb.Model.Histograms;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

/// <summary>OTLP deltas accumulate into totals, across client and server restarts.</summary>
public sealed class OtlpDeltaTests
{
    private const int First = 1_700_000_000;

    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Write_Deltas_AddUpOverRestarts()
    {
        await using (TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(_directory.Path))
        {
            await db.WriteOtlpAsync(Counter((0, 10, 5), (10, 20, 2)));
        }

        await using TimeSeriesDatabase again = await TimeSeriesDatabase.OpenAsync(_directory.Path);
        await again.WriteOtlpAsync(Counter((20, 30, 4)));
        await again.CompactAsync();
        await again.WriteOtlpAsync(Counter((100_000, 100_010, 1))); // after a gap of 1 day
        Assert.That(await ReadAsync(again), Is.EqualTo(new[] { "calls_total: 10=5 20=7 30=11 100000=11 100010=12" }));
    }

    [Test]
    public async Task Write_DeltaSentAgain_CountsOnce()
    {
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(_directory.Path);
        foreach ((int, int, int) delta in new[] { (0, 10, 5), (10, 20, 2), (10, 20, 2), (0, 10, 5), (20, 30, 4) })
        {
            await db.WriteOtlpAsync(Counter(delta));
        }

        Assert.That(await ReadAsync(db), Is.EqualTo(new[] { "calls_total: 10=5 20=7 30=11" }));
    }

    [Test]
    public async Task Write_LateDelta_IsIncludedInAllLaterTotals()
    {
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(_directory.Path);
        await db.WriteOtlpAsync(Counter((0, 10, 5)));
        await db.WriteOtlpAsync(Counter((20, 30, 4), (30, 40, 1)));
        await db.WriteOtlpAsync(Counter((10, 20, 2)));
        Assert.That(await ReadAsync(db), Is.EqualTo(new[] { "calls_total: 10=5 20=7 30=11 40=12" }));
    }

    [Test]
    public async Task Write_ConcurrentDeltas_AreAllCounted()
    {
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(_directory.Path);
        await Parallel.ForAsync(0, 50, async (i, cancellationToken) =>
            await db.WriteOtlpAsync(Counter((i * 10, (i * 10) + 10, 1)), cancellationToken: cancellationToken));
        string series = (await ReadAsync(db)).Single();
        Assert.That(series, Does.StartWith("calls_total: 10=1 ").And.Contain(" 250=25 ").And.EndsWith(" 500=50"));
    }

    [Test]
    public async Task Write_DeltasOfExponentialHistograms_AddUpInTheCoarserScale()
    {
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(_directory.Path);
        await db.WriteOtlpAsync(Exponential(end: 10, scale: 1, "\"offset\":0,\"bucketCounts\":[1,2,0,0,0,0,3]", count: 6));
        await db.WriteOtlpAsync(Exponential(end: 20, scale: 0, "\"offset\":0,\"bucketCounts\":[4]", count: 4));
        await db.WriteOtlpAsync(Exponential(end: 20, scale: 0, "\"offset\":0,\"bucketCounts\":[4]", count: 4));
        Series series = await SelectAsync(db).SingleAsync();
        var total = (IntegerHistogram)series.Histograms[^1].Histogram;
        Assert.That((series.Histograms.Count, total.Schema, total.Count, total.Sum), Is.EqualTo((2, 0, 10UL, 3.0)));
        Assert.That(total.PositiveCounts.ToArray(), Is.EqualTo(new ulong[] { 7, 0, 0, 3 }));
        Assert.That(total.PositiveSpans.ToArray(), Is.EqualTo(new HistogramSpan[] { new(1, 4) }));
    }

    [Test]
    public async Task Write_EveryCaseOfTheConformanceData_GivesItsTotals()
    {
        string directory = RepositoryPaths.Recorded;
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(_directory.Path);
        List<string> expected = [];
        foreach (string line in await File.ReadAllLinesAsync(Path.Combine(directory, "otlp", "delta.jsonl")))
        {
            JsonElement written = JsonElement.Parse(line);
            IEnumerable<JsonElement> before = written.TryGetProperty("before", out JsonElement requests) ? requests.EnumerateArray() : [];
            foreach (JsonElement request in before.Append(written))
            {
                await db.WriteOtlpAsync(request.GetProperty("body_base64").GetBytesFromBase64());
            }

            expected.AddRange(written.GetProperty("series").EnumerateArray().Select(series =>
                $"{Text(series.GetProperty("labels").EnumerateObject().Select(label => (label.Name, label.Value.GetString()!)))}: "
                + string.Join(' ', series.GetProperty("samples").EnumerateArray().Select(sample => $"{sample[0].GetInt64()}={sample[1].GetString()}"))));
        }

        List<string> actual = [];
        await foreach (Series series in SelectAsync(db))
        {
            actual.Add($"{Text(series.Labels.Select(label => (label.Name, label.Value)))}: "
                + string.Join(' ', series.Samples.Select(sample =>
                    string.Create(CultureInfo.InvariantCulture, $"{sample.TimestampNs / 1_000_000}={sample.Value}"))));
        }

        Assert.That(actual, Is.EquivalentTo(expected));

        static string Text(IEnumerable<(string Name, string Value)> labels) =>
            string.Join(',', labels.OrderBy(label => label.Name, StringComparer.Ordinal).Select(label => $"{label.Name}={label.Value}"));
    }

    private static byte[] Counter(params (int Start, int End, int Count)[] deltas) => Request(
        $$$"""{"name":"calls","sum":{"isMonotonic":true,"aggregationTemporality":1,"dataPoints":[{{{string.Join(',', deltas.Select(Point))}}}]}}""");

    private static string Point((int Start, int End, int Count) delta) =>
        $$"""{"startTimeUnixNano":"{{First + delta.Start}}000000000","timeUnixNano":"{{First + delta.End}}000000000","asInt":"{{delta.Count}}"}""";

    private static byte[] Exponential(int end, int scale, string buckets, int count) => Request(
        $$$"""
        {"name":"wait","exponentialHistogram":{"aggregationTemporality":1,"dataPoints":[
        {"timeUnixNano":"{{{First + end}}}000000000","scale":{{{scale}}},"count":"{{{count}}}","sum":1.5,"positive":{ {{{buckets}}} } }]}}
        """);

    private static byte[] Request(string metric) =>
        OtlpJson.ToProtobuf(System.Text.Encoding.UTF8.GetBytes($$"""{"resourceMetrics":[{"scopeMetrics":[{"metrics":[{{metric}}]}]}]}"""));

    private static SelectedSeries SelectAsync(TimeSeriesDatabase db) => db.SelectAsync([], DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue);

    private static async Task<IReadOnlyList<string>> ReadAsync(TimeSeriesDatabase db)
    {
        List<string> found = [];
        await foreach (Series series in SelectAsync(db))
        {
            IEnumerable<string> samples = series.Samples.Select(sample =>
                string.Create(CultureInfo.InvariantCulture, $"{(sample.TimestampNs / 1_000_000_000) - First}={sample.Value}"));
            found.Add($"{series.Labels}: {string.Join(' ', samples)}");
        }

        return found;
    }
}
