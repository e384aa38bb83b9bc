using System.Diagnostics.Metrics;
using System.IO.Enumeration;
using Microsoft.Extensions.Options;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using Tsdb.Embedded;

namespace Tsdb.AspNetCore.Metrics;

/// <summary>Runs OpenTelemetry's SDK with a <see cref="DatabaseExporter"/>, from before the host's services start until after they have stopped.</summary>
/// <remarks>The provider is private, because all readers of a provider share its meters and views, and the application may have exporters of its own.</remarks>
internal sealed class MetricsRecorder(
    TimeSeriesDatabase database, IOptions<TsdbMetricsOptions> options, IHostEnvironment environment, ILogger<DatabaseExporter> logger)
    : IHostedLifecycleService, IDisposable
{
    private MeterProvider? _provider;

    /// <inheritdoc/>
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        TsdbMetricsOptions settings = options.Value;
        string[] excluded = [.. settings.Excluded];
        ResourceBuilder resource = ResourceBuilder.CreateEmpty()
            .AddService(environment.ApplicationName, serviceInstanceId: Environment.MachineName) // a generated ID would create new series at each start
            .AddTelemetrySdk()
            .AddEnvironmentVariableDetector();
        MeterProviderBuilder builder = Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(resource)
            .AddMeter([.. settings.Meters])
            .AddView(instrument => ViewOf(instrument, excluded))
            .AddReader(new PeriodicExportingMetricReader(new DatabaseExporter(database, logger), (int)settings.Interval.TotalMilliseconds));
        settings.ConfigureProvider?.Invoke(builder);
        _provider = builder.Build();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StoppedAsync(CancellationToken cancellationToken)
    {
        Dispose(); // synchronously, because a host that stops its services concurrently closes the database next
        return Task.CompletedTask;
    }

    /// <summary>Exports once more, and stops listening.</summary>
    public void Dispose() => Interlocked.Exchange(ref _provider, null)?.Dispose();

    // The SDK preallocates 2,000 tag sets (150 KB) per instrument, and the GC's budget grows with the live heap. The runtime's gauges have at most 5.
    private static MetricStreamConfiguration? ViewOf(Instrument instrument, string[] excluded) =>
        excluded.Any(pattern => Matches(pattern, instrument)) ? MetricStreamConfiguration.Drop
        : instrument is { IsObservable: true, Meter.Name: "System.Runtime" } ? new MetricStreamConfiguration { CardinalityLimit = 32 }
        : null;

    private static bool Matches(string pattern, Instrument instrument) =>
        FileSystemName.MatchesSimpleExpression(pattern, instrument.Meter.Name) || FileSystemName.MatchesSimpleExpression(pattern, instrument.Name);
}
