using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using Tsdb.AspNetCore;
using Tsdb.Embedded;
using Tsdb.Query.Results;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Application;

public sealed class TsdbMetricsTests
{
    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(100);

    [Test]
    public async Task Export_EveryKindOfInstrumentAndTag_EqualsARealOtlpExport()
    {
        using var meter = new Meter("Shop.Compared", "1.2");
        await using TestApplication receiver = await TestApplication.StartAsync(
            _ => { }, app => app.MapTsdb("/tsdb", options => options.AllowWrites = true).AllowAnonymous());
        await using TestApplication app = await StartAsync(meter, options => options.ConfigureProvider = Configure);
        MeterProviderBuilder builder = Sdk.CreateMeterProviderBuilder().AddMeter(meter.Name).AddOtlpExporter(otlp =>
            (otlp.Endpoint, otlp.Protocol) = (new Uri(receiver.Client.BaseAddress!, "/tsdb/v1/metrics"), OtlpExportProtocol.HttpProtobuf));
        Configure(builder);
        using MeterProvider own = builder.Build();

        Record(meter);
        Assert.That(own.ForceFlush(), Is.True);
        string[] expected = await ReadAsync(receiver), stored = [];
        await Eventually.HoldsAsync(
            async () => (stored = await ReadAsync(app)).SequenceEqual(expected),
            TimeSpan.FromSeconds(30),
            () => $"Missing: {string.Join('\n', expected.Except(stored))}\nExtra: {string.Join('\n', stored.Except(expected))}");

        Assert.That(string.Join('\n', stored), Does.Contain("shop_orders_total").And.Contain("shop_wait_seconds_bucket").And.Contain("\"buckets\"")
            .And.Contain("trace_id").And.Contain("Orders placed.").And.Contain("target_info"));
        Assert.That(app.Messages, Is.Empty);

        static void Configure(MeterProviderBuilder provider) => provider
            .SetResourceBuilder(ResourceBuilder.CreateEmpty().AddService("shop", serviceVersion: "7", serviceInstanceId: "one"))
            .SetExemplarFilter(ExemplarFilterType.TraceBased)
            .AddView("shop.size", new Base2ExponentialBucketHistogramConfiguration());
    }

    [Test]
    public async Task Defaults_InAWebApplication_StoreRequestsRuntimeAndOwnMeters()
    {
        using var meter = new Meter("Shop.Defaults");
        await using TestApplication app = await TestApplication.StartAsync(
            builder => builder.Services.AddTsdbMetrics(options => options.Interval = Often),
            host =>
            {
                host.MapGet("/orders", () => "none");
                host.MapTsdb().AllowAnonymous();
            });
        meter.CreateCounter<int>("shop.visits").Add(1);
        await app.SendAsync("GET /tsdb/api/v1/labels");
        await app.SendAsync("GET /orders");

        string routes = "";
        await Eventually.HoldsAsync(
            async () => (routes = await app.SendAsync("GET /tsdb/api/v1/series?match[]=http_server_request_duration_seconds_count")).Contains("/orders"),
            Eventually.MaxWait,
            () => routes);
        Assert.That(routes, Does.Contain("\"job\":\"shop\"").And.Not.Contain("/tsdb/api/v1/labels"));
        Assert.That(await app.SendAsync("GET /tsdb/api/v1/label/__name__/values"), Does.Contain("shop_visits_total").And.Contain("dotnet_gc_collections_total")
            .And.Contain("http_client_request_duration_seconds_count").And.Not.Contain("aspnetcore_memory_pool").And.Not.Contain("query_waiting"));
    }

    [Test]
    public async Task Stop_BeforeTheFirstInterval_StoresTheLastValues()
    {
        using var meter = new Meter("Shop.Stopped");
        await using TestApplication app = await StartAsync(meter, options => options.Interval = TimeSpan.FromHours(1));
        meter.CreateCounter<int>("shop.orders").Add(3);
        await app.Host.StopAsync();

        await using TimeSeriesDatabase reopened = await TimeSeriesDatabase.OpenAsync(app.DataDirectory);
        using QueryResult result = await reopened.QueryAsync("shop_orders_total == 3", DateTimeOffset.UtcNow.AddSeconds(1));
        Assert.That(result.Series, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Export_RejectedPointThenClosedDatabase_LogsOnlyTheRejectionOnce()
    {
        using var meter = new Meter("Shop.Failing");
        await using TestApplication app = await StartAsync(meter, _ => { });
        meter.CreateCounter<int>("shop.orders").Add(1, new KeyValuePair<string, object?>("note", new string('x', 100_000)));
        await Eventually.HoldsAsync(() => Task.FromResult(!app.Messages.IsEmpty), Eventually.MaxWait, () => "Nothing was logged.");
        await app.Database.DisposeAsync();
        await app.Host.StopAsync();

        Assert.That(app.Messages, Has.Count.EqualTo(1).And.All.Contain("1 data points rejected"));
    }

    [Test]
    public async Task AddTsdbMetrics_Misconfigured_SaysWhy()
    {
        Assert.That(() => new ServiceCollection().AddTsdbMetrics(), Throws.InvalidOperationException.With.Message.Contain("AddTimeSeriesDatabase"));
        await Assert.ThatAsync(
            () => TestApplication.StartAsync(builder => builder.Services.AddTsdbMetrics(options => options.Interval = TimeSpan.Zero), _ => { }),
            Throws.InstanceOf<OptionsValidationException>().With.Message.Contain("between 10 ms and 1 day"));
    }

    private static Task<TestApplication> StartAsync(Meter meter, Action<TsdbMetricsOptions> configure) => TestApplication.StartAsync(
        builder => builder.Services.AddTsdbMetrics(options =>
        {
            (options.Interval, options.Meters[0]) = (Often, meter.Name);
            configure(options);
        }),
        app => app.MapTsdb().AllowAnonymous());

    private static void Record(Meter meter)
    {
        object?[] values =
        [
            "Zürich", "", null, true, 'c', -7, 7U, long.MinValue, ulong.MaxValue, 0.1f, 1e21, 1.50m, DayOfWeek.Monday, DateTimeOffset.UnixEpoch,
            (int[])[1, 2], (string?[])["a", null], (byte[])[1, 2], (double[])[0.5],
        ];
        meter.CreateCounter<long>("shop.orders", "{order}", "Orders placed.").Add(3, [.. values.Select((value, i) => KeyValuePair.Create($"tag.{i}", value))]);
        meter.CreateCounter<double>("shop.revenue", "EUR").Add(9.5);
        meter.CreateUpDownCounter<int>("shop.carts").Add(-2);
        meter.CreateUpDownCounter<double>("shop.balance").Add(-0.5);
        meter.CreateGauge<double>("shop.load", "1").Record(0.25);
        meter.CreateObservableGauge("shop.stock", () => 12, "By");
        meter.CreateObservableCounter("shop.uptime", () => 60.0, "s");
        Histogram<int> size = meter.CreateHistogram<int>("shop.size", "By");
        Array.ForEach([0, 1, 700, 700, 90_000], size.Record);

        using Activity activity = new Activity("order") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();
        meter.CreateHistogram<double>("shop.wait", "s", "Waiting time.", null, new() { HistogramBucketBoundaries = [0.1, 1] }).Record(0.3);
    }

    // All series with their values, all exemplars and all metadata, without timestamps.
    private static async Task<string[]> ReadAsync(TestApplication app)
    {
        JsonArray series = (await GetAsync("query?query={job='shop'}"))["result"]!.AsArray();
        JsonArray exemplars = (await GetAsync("query_exemplars?query={job='shop'}")).AsArray();
        IEnumerable<string> lines =
        [
            .. series.Select(one => $"{one!["metric"]} {(one["value"] ?? one["histogram"])![1]}"),
            .. exemplars.Select(one => $"{one!["seriesLabels"]} {one["exemplars"]![0]!["labels"]} {one["exemplars"]![0]!["value"]}"),
            .. (await GetAsync("metadata")).AsObject().Select(entry => $"{entry.Key} {entry.Value}"),
        ];
        return [.. lines.Order(StringComparer.Ordinal)];

        async Task<JsonNode> GetAsync(string route) => JsonNode.Parse(await app.Client.GetStringAsync($"/tsdb/api/v1/{route}"))!["data"]!;
    }
}
