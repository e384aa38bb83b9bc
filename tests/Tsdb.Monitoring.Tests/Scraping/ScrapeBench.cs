using System.Diagnostics.Metrics;
using System.Globalization;
using Tsdb.Embedded;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Scraping;
using Tsdb.Monitoring.Sources;
using Tsdb.Query.Results;
using Tsdb.Rules.Yaml;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Monitoring.Tests.Scraping;

/// <summary>An in-memory database that scrapes are written to.</summary>
internal sealed class ScrapeBench(TimeSeriesDatabase database, TimeProvider time) : IScrapeHost, IAsyncDisposable
{
    private readonly TimeSeriesDatabase _root = database;

    public TimeSeriesDatabase Database { get; set; } = database;

    public ListLogger Log => ((ListLoggerFactory)Services.Logging).Logger;

    public MonitoringServices Services { get; } = new(PhysicalFileSystem.Instance, time, new ListLoggerFactory(), new Meter("test"), "test");

    public bool IsPrimary { get; set; } = true;

    public static async Task<ScrapeBench> OpenAsync(TimeProvider? time = null, long? heapLimit = null)
    {
        var storage = new Storage.StorageOptions { ShardCount = 1, NewSeriesHeapLimit = heapLimit };
        var database = new TimeSeriesDatabase(new() { DataDirectory = "/data", FileSystem = new InMemoryFileSystem(), Storage = storage });
        await database.StartAsync(CancellationToken.None);
        return new ScrapeBench(database, time ?? TimeProvider.System);
    }

    /// <summary>Reads a job from its YAML.</summary>
    public static ScrapeConfig JobOf(string yaml, ScrapeSettings? defaults = null) => PrometheusConfig.Read(
        YamlValue.Parse($"scrape_configs: [{yaml}]", "test.yml"), new ConfigSource(PhysicalFileSystem.Instance, Path.GetTempPath()), defaults).Jobs[0];

    public bool IsAssigned(ulong hash) => IsPrimary;

    public string? CheckWriteLimits() => null;

    /// <summary>Returns the value of each series of an instant query.</summary>
    public async Task<Dictionary<Model.Labels.LabelSet, double>> QueryAsync(string query, long timeMs)
    {
        using QueryResult result = await Database.QueryAsync(query, DateTimeOffset.FromUnixTimeMilliseconds(timeMs));
        return result.Series.ToDictionary(series => series.Labels, series => series.First().Value);
    }

    /// <summary>Formats the result of an instant query as name=value, sorted.</summary>
    public async Task<string> ShowAsync(string query, long timeMs) => string.Join(' ', (await QueryAsync(query, timeMs))
        .Select(series => string.Create(CultureInfo.InvariantCulture, $"{series.Key["__name__"]}={series.Value}")).Order(StringComparer.Ordinal));

    public async ValueTask DisposeAsync()
    {
        Services.Meter.Dispose();
        await _root.DisposeAsync();
    }
}
