using Microsoft.Extensions.Options;
using Tsdb.AspNetCore;
using Tsdb.AspNetCore.Metrics;
using Tsdb.Embedded;

#pragma warning disable IDE0130 // by convention, DI extension methods use the container's namespace
namespace Microsoft.Extensions.DependencyInjection;
#pragma warning restore IDE0130

/// <summary>Records the metrics of a process in its database.</summary>
public static class TsdbMetricsServiceCollectionExtensions
{
    /// <summary>
    /// Stores the <c>System.Diagnostics.Metrics</c> instruments of this process at each interval and at shutdown, under the names and labels that the OTLP
    /// receiver gives them. The application's own OpenTelemetry setup, if it has one, is not affected.
    /// </summary>
    /// <remarks>Turns on <see cref="TimeSeriesDatabaseOptions.RetryOpen"/>, so that the application also starts if the data directory is unusable.</remarks>
    /// <param name="services">The container's services.</param>
    /// <param name="configure">Sets the options.</param>
    /// <returns>The same service collection, for chaining.</returns>
    /// <exception cref="InvalidOperationException"><c>AddTimeSeriesDatabase</c> was not called before.</exception>
    public static IServiceCollection AddTsdbMetrics(this IServiceCollection services, Action<TsdbMetricsOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);

        // The host stops its services in reverse order, and the last export needs an open database.
        if (!services.Any(service => service.ServiceType == typeof(TimeSeriesDatabase)))
        {
            throw new InvalidOperationException("AddTsdbMetrics needs a database: call AddTimeSeriesDatabase first.");
        }

        // These are defaults, so they come before the application's own configuration.
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<TimeSeriesDatabaseOptions>>(new ConfigureOptions<TimeSeriesDatabaseOptions>(database =>
        {
            database.RetryOpen = true; // an application must not fail for the sake of its metrics

            // Without a zero at the start of each counter, rates would miss the requests before the first export.
            database.Otlp = database.Otlp with { KeepStartTimes = true, KeepCollidingAttributes = true };
        })));
        services.AddOptions<TsdbMetricsOptions>()
            .Configure(options => configure?.Invoke(options))
            .Validate(
                options => options.Interval >= TimeSpan.FromMilliseconds(10) && options.Interval <= TimeSpan.FromDays(1),
                "The Interval of AddTsdbMetrics must be between 10 ms and 1 day.");
        return services.AddHostedService<MetricsRecorder>();
    }
}
