using System.Globalization;
using Tsdb.Ingest.Otlp;
using Tsdb.Storage;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

/// <summary>An in-memory database, with builders for OTLP requests in single-quoted JSON. Times are seconds after <see cref="First"/>.</summary>
internal sealed class OtlpHarness : IAsyncDisposable
{
    public const int First = 1_700_000_000;
    public const string Gauge = "'gauge':{";
    public const string Counter = "'sum':{'isMonotonic':true,'aggregationTemporality':2,";
    public const string Deltas = "'sum':{'isMonotonic':true,'aggregationTemporality':1,";
    public const string Histogram = "'histogram':{'aggregationTemporality':2,";
    public const string HistogramDeltas = "'histogram':{'aggregationTemporality':1,";
    public const string Exponential = "'exponentialHistogram':{'aggregationTemporality':2,";
    public const string ExponentialDeltas = "'exponentialHistogram':{'aggregationTemporality':1,";
    public const string Summary = "'summary':{";

    private readonly TimeSeriesDatabaseOptions _options;

    private OtlpHarness(TimeSeriesDatabaseOptions options, TimeSeriesDatabase database) => (_options, Database) = (options, database);

    public TimeSeriesDatabase Database { get; private set; }

    public static async Task<OtlpHarness> OpenAsync(OtlpOptions? otlp = null)
    {
        var options = new TimeSeriesDatabaseOptions
        {
            FileSystem = new InMemoryFileSystem(),
            Storage = new StorageOptions { ShardCount = 2, WalSegmentBytes = 4 << 20 },
            Otlp = otlp ?? new OtlpOptions(),
        };
        return new OtlpHarness(options, await TimeSeriesDatabase.OpenAsync("/data", options));
    }

    /// <summary>Attributes from pairs such as <c>a=1,b=2</c>.</summary>
    public static string Attributes(string pairs) => "'attributes':[" + string.Join(',', pairs.Split(',', StringSplitOptions.RemoveEmptyEntries)
        .Select(pair => pair.Split('=')).Select(pair => $"{{'key':'{pair[0]}','value':{{'stringValue':'{pair[1]}'}}}}")) + "]";

    public static string Point(int? start, int end, string fields) =>
        $"{{'startTimeUnixNano':'{(start is null ? 0 : First + start)}000000000','timeUnixNano':'{First + end}000000000',{fields}}}";

    public static string Resource(string attributes, string kind, string points, string scope = "", string name = "m") =>
        $"{{'resource':{{{Attributes(attributes)}}},'scopeMetrics':[{{'scope':{{{scope}}},'metrics':[{{'name':'{name}',{kind}'dataPoints':[{points}]}}}}]}}]}}";

    public static byte[] Json(params IEnumerable<string> resources) =>
        System.Text.Encoding.UTF8.GetBytes($"{{'resourceMetrics':[{string.Join(',', resources)}]}}".Replace('\'', '"'));

    public async Task<OtlpReport> WriteAsync(params IEnumerable<string> resources) => await Database.WriteOtlpAsync(OtlpJson.ToProtobuf(Json(resources)));

    public async Task RestartAsync()
    {
        await Database.DisposeAsync();
        Database = await TimeSeriesDatabase.OpenAsync("/data", _options);
    }

    /// <summary>Returns all series except <c>target_info</c>; a native histogram is shown by its count.</summary>
    public async Task<string> ReadAsync()
    {
        List<string> found = [];
        await foreach (Series series in Database.SelectAsync([], DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue))
        {
            IEnumerable<string> samples = series.Samples.Select(sample => Text(sample.TimestampNs, sample.Value))
                .Concat(series.Histograms.Select(sample => Text(sample.TimestampNs, sample.Histogram.TotalCount)));
            found.Add($"{series.Labels}: {string.Join(' ', samples)}".Replace('"', '\''));
        }

        return string.Join("; ", found.Where(series => !series.StartsWith("target_info", StringComparison.Ordinal)).Order(StringComparer.Ordinal));

        static string Text(long timeNs, double value) => string.Create(CultureInfo.InvariantCulture, $"{(timeNs / 1_000_000_000m) - First}={value}");
    }

    public ValueTask DisposeAsync() => Database.DisposeAsync();
}
