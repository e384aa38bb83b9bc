using System.IO.Enumeration;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using Tsdb.AspNetCore;

namespace Tsdb.Overhead;

/// <summary>The measured application. Its one route does almost nothing, which is the worst case for a relative overhead.</summary>
internal static class Application
{
    /// <summary>Prints the application's URL, and serves until standard input is closed.</summary>
    public static async Task RunAsync(Variant variant, string dataDirectory)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(new WebApplicationOptions { ContentRootPath = dataDirectory });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        using MeterProvider? sdk = variant == Variant.Tsdb ? null : CreateSdk(hasReader: variant == Variant.Discarding);
        await using WebApplication app = variant == Variant.Tsdb ? BuildWithDatabase(builder, dataDirectory) : builder.Build();
        app.MapGet("/orders/{id:int}", (int id) => new { Id = id, Status = "shipped" });
        await app.StartAsync();
        Console.WriteLine(app.Urls.Single());
        await Console.In.ReadToEndAsync();
        await app.StopAsync();
    }

    // A method of its own, so that the other variants do not load the engine.
    private static WebApplication BuildWithDatabase(WebApplicationBuilder builder, string dataDirectory)
    {
        builder.Services.AddTimeSeriesDatabase(options => options.DataDirectory = Path.Combine(dataDirectory, "data")).AddTsdbMetrics();
        WebApplication app = builder.Build();
        app.MapTsdb().AllowAnonymous();
        return app;
    }

    private static MeterProvider CreateSdk(bool hasReader)
    {
        var defaults = new TsdbMetricsOptions();
        MeterProviderBuilder sdk = Sdk.CreateMeterProviderBuilder().AddMeter([.. defaults.Meters]).AddView(instrument =>
            IsExcluded(instrument.Name) || IsExcluded(instrument.Meter.Name) ? MetricStreamConfiguration.Drop : null);
        return (hasReader ? sdk.AddReader(new PeriodicExportingMetricReader(new DiscardingExporter(), (int)defaults.Interval.TotalMilliseconds)) : sdk).Build();

        bool IsExcluded(string name) => defaults.Excluded.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name));
    }

    private sealed class DiscardingExporter : BaseExporter<Metric>
    {
        public override ExportResult Export(in Batch<Metric> batch) => ExportResult.Success;
    }
}
