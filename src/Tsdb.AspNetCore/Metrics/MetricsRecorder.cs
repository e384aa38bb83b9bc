using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using Tsdb.Embedded;

namespace Tsdb.AspNetCore.Metrics;

/// <summary>Runs OpenTelemetry's SDK with a <see cref="DatabaseExporter"/>, from before the host's services start until after they have stopped.</summary>
/// <remarks>The provider is private, because all readers of a provider share its meters and views, and the application may have exporters of its own.</remarks>
internal sealed class MetricsRecorder(
    TimeSeriesDatabase database,
    IOptions<TsdbMetricsOptions> options,
    IHostEnvironment environment,
    ILogger<DatabaseExporter> logger,
    IMeterFactory? meters = null)
    : IHostedLifecycleService, IDisposable
{
    private MeterProvider? _provider;

    /// <inheritdoc/>
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        TsdbMetricsOptions settings = options.Value;
        ResourceBuilder resource = ResourceBuilder.CreateEmpty()
            .AddService(environment.ApplicationName, serviceInstanceId: Environment.MachineName) // a generated ID would create new series at each start
            .AddTelemetrySdk()
            .AddEnvironmentVariableDetector();
        var reader = new PeriodicExportingMetricReader(new DatabaseExporter(database, logger), (int)settings.Interval.TotalMilliseconds);
        GaugeTemporality.Apply(reader);
        MeterProviderBuilder builder = Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(resource)
            .AddMeter([.. settings.Meters])
            .AddReader(reader);
        new MetricViews([.. settings.Excluded], meters).AddTo(builder, settings.ConfigureProvider);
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
}
