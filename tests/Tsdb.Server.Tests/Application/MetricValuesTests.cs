using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;
using Tsdb.AspNetCore;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Application;

/// <summary>What <c>AddTsdbMetrics</c> stores, against what the application recorded.</summary>
public sealed class MetricValuesTests
{
    [TestCase("s", "_seconds", 0.02)]
    [TestCase("s", "_seconds", 0.00003)]
    [TestCase("ms", "_milliseconds", 0.3)]
    [TestCase("ms", "_milliseconds", 90_000)]
    [TestCase("By", "_bytes", 3e9)]
    public async Task Histogram_OfAnyUnit_HasItsQuantileNearTheValue(string unit, string suffix, double value)
    {
        await using TestApplication app = await StartAsync("Shop.Units");
        using var meter = new Meter("Shop.Units");
        meter.CreateHistogram<double>("pay", unit).Record(value);

        await ExpectAsync(app, $"histogram_quantile(0.95, pay{suffix}_bucket)", value, 1.7 * value);
        await ExpectAsync(app, $"histogram_quantile(0.95, pay_native{suffix})", 0.95 * value, 1.05 * value);
        await ExpectAsync(app, $"count(pay{suffix}_bucket{{le=~'0|75|500|7500'}})", 4, 4);
    }

    [Test]
    public async Task Histogram_WithAViewOfTheApplication_HasOnlyThatView()
    {
        await using TestApplication app = await StartAsync("Shop.Views", options => options.ConfigureProvider = sdk => sdk
            .AddView("dropped", MetricStreamConfiguration.Drop)
            .AddView("own", new ExplicitBucketHistogramConfiguration { Boundaries = [3] }));
        using var meter = new Meter("Shop.Views");
        Array.ForEach(["dropped", "own", "other"], name => meter.CreateHistogram<double>(name).Record(0.02));

        await ExpectAsync(app, "histogram_quantile(0.95, other_bucket)", 0.01, 0.025);
        await ExpectAsync(app, "count({__name__=~'(own|dropped)_bucket'})", 2, 2);
    }

    [Test]
    public async Task Counters_WithCollidingTagsAndNames_StayDistinct()
    {
        await using TestApplication app = await StartAsync("Shop.Collisions.*");
        using Meter orders = new("Shop.Collisions.Orders"), billing = new("Shop.Collisions.Billing");
        Counter<int> runs = orders.CreateCounter<int>("shop.runs");
        runs.Add(1, KeyValuePair.Create("job", (object?)"mail"));
        runs.Add(10, KeyValuePair.Create("job", (object?)"backup"));
        runs.Add(100, KeyValuePair.Create("instance", (object?)"a"));
        runs.Add(1000);
        billing.CreateCounter<int>("shop.runs").Add(10_000);
        billing.CreateCounter<int>("shop_runs").Add(100_000);

        await ExpectAsync(app, "sum(shop_runs_total{job='shop'})", 111_111, 111_111);
        await ExpectAsync(app, "shop_runs_total{exported_job='backup'}", 10, 10);
        await ExpectAsync(app, "sum(shop_runs_total{otel_scope_name='Shop.Collisions.Billing'})", 110_000, 110_000);
        Assert.That(app.Messages, Is.Empty);
    }

    [Test]
    public async Task Counter_WithTagSetsOfEqualLabels_LosesNothing()
    {
        await using TestApplication app = await StartAsync("Shop.TagSets");
        using var meter = new Meter("Shop.TagSets");
        Counter<int> runs = meter.CreateCounter<int>("runs");
        runs.Add(1);
        foreach ((int count, string name, object? value) in ((int, string, object?)[])[(2, "k", ""), (4, "k", null), (8, "a.b", 1), (16, "a.b", "1")])
        {
            runs.Add(count, KeyValuePair.Create(name, value));
        }

        runs.Add(32, KeyValuePair.Create("a_b", (object?)1));

        await ExpectAsync(app, "sum(runs_total)", 63, 63);
        Assert.That(app.Messages, Is.Empty);
    }

    [Test]
    public async Task Gauge_ThatLosesATagSetOrItsMeter_GoesStale()
    {
        await using TestApplication app = await StartAsync("Shop.Gauges");
        string queue = "old";
        using (var meter = new Meter("Shop.Gauges"))
        {
            meter.CreateObservableGauge("depth", () => new Measurement<int>(5, KeyValuePair.Create("queue", (object?)Volatile.Read(ref queue))));
            await ExpectAsync(app, "depth{queue='old'}", 5, 5);
            Volatile.Write(ref queue, "new");
            await ExpectAsync(app, "sum(depth) and on () depth{queue='new'}", 5, 5);
        }

        await ExpectAsync(app, "absent(depth)", 1, 1);
    }

    [Test]
    public async Task TagSets_BeyondTheLimitOverTime_AreReleasedByAGaugeAndLoggedForACounter()
    {
        await using TestApplication app = await StartAsync(
            "Shop.Jobs", options => options.ConfigureProvider = sdk => sdk.AddView("*", new MetricStreamConfiguration { CardinalityLimit = 20 }));
        using var meter = new Meter("Shop.Jobs");
        int calls = 0;
        meter.CreateObservableCounter("started", () => Jobs(0, 21));
        meter.CreateObservableGauge("running", () => Jobs(Math.Min(calls++, 8) * 5, 5));

        await ExpectAsync(app, "sum(running) and on () running{id='44'}", 5, 5);
        Assert.That(app.Messages.Where(message => message.Contains("limit of tag sets", StringComparison.Ordinal)), Has.One.Items.And.All.Contain("started"));

        static IEnumerable<Measurement<int>> Jobs(int first, int count) =>
            Enumerable.Range(first, count).Select(id => new Measurement<int>(1, KeyValuePair.Create("id", (object?)id)));
    }

    [Test]
    public async Task Requests_OfAnotherHostInTheProcess_AreNotRecorded()
    {
        await using TestApplication app = await StartAsync("Microsoft.AspNetCore.Hosting"), other = await StartAsync("Microsoft.AspNetCore.Hosting");
        await other.SendAsync("GET /");
        await other.SendAsync("GET /");
        await ExpectAsync(other, "sum(http_server_request_duration_seconds_count)", 2, 2);
        await app.SendAsync("GET /");

        await ExpectAsync(app, "sum(http_server_request_duration_seconds_count)", 1, 1);
    }

    private static Task<TestApplication> StartAsync(string meter, Action<TsdbMetricsOptions>? configure = null) => TestApplication.StartAsync(
        builder => builder.Services.AddTsdbMetrics(options =>
        {
            (options.Interval, options.Meters[0]) = (TimeSpan.FromMilliseconds(50), meter);
            configure?.Invoke(options);
        }),
        app => app.MapGet("/", () => ""));

    private static Task ExpectAsync(TestApplication app, string query, double min, double max)
    {
        TsdbResult? last = null;
        return Eventually.HoldsAsync(
            async () => (last = await ((ITsdb)app.Database).QueryAsync(query)).Series is [var only] && only.Value >= min && only.Value <= max,
            TimeSpan.FromSeconds(30),
            () => $"{query}: {last}");
    }
}
