using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Tsdb.Embedded;
using Tsdb.Embedded.DependencyInjection;

#pragma warning disable IDE0130 // by convention, DI extension methods use the container's namespace
namespace Microsoft.Extensions.DependencyInjection;
#pragma warning restore IDE0130

/// <summary>Registers a database in a host's container.</summary>
public static class TimeSeriesDatabaseServiceCollectionExtensions
{
    /// <summary>
    /// Adds a <see cref="TimeSeriesDatabase"/> that the host opens before it starts its other services and closes after it stopped them, with a health
    /// check "tsdb". Logging and clock come from the container unless <paramref name="configure"/> sets them. It is also the <see cref="Tsdb.ITsdb"/>.
    /// </summary>
    /// <remarks>Further calls configure the same database, in order.</remarks>
    /// <param name="services">The container's services.</param>
    /// <param name="configure">Sets the options.</param>
    /// <returns>The same service collection, for chaining.</returns>
    public static IServiceCollection AddTimeSeriesDatabase(this IServiceCollection services, Action<TimeSeriesDatabaseOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        services.PostConfigure(configure);
        services.TryAddSingleton(provider => new TimeSeriesDatabase(CreateOptions(provider)));
        services.AddSingleton<Tsdb.ITsdb>(provider => provider.GetRequiredService<TimeSeriesDatabase>());
        if (!services.Any(service => service.ImplementationType == typeof(DatabaseLifetime)))
        {
            services.AddSingleton<IHostedService, DatabaseLifetime>();
            services.AddHealthChecks().AddCheck<DatabaseHealthCheck>("tsdb");
        }

        return services;
    }

    private static TimeSeriesDatabaseOptions CreateOptions(IServiceProvider provider)
    {
        var options = new TimeSeriesDatabaseOptions
        {
            TimeProvider = provider.GetService<TimeProvider>() ?? TimeProvider.System,
            LoggerFactory = provider.GetRequiredService<ILoggerFactory>(),
        };

        // The defaults of other registrations, which the application may override.
        foreach (IConfigureOptions<TimeSeriesDatabaseOptions> defaults in provider.GetServices<IConfigureOptions<TimeSeriesDatabaseOptions>>())
        {
            defaults.Configure(options);
        }

        foreach (IPostConfigureOptions<TimeSeriesDatabaseOptions> settings in provider.GetServices<IPostConfigureOptions<TimeSeriesDatabaseOptions>>())
        {
            settings.PostConfigure(Options.Options.DefaultName, options);
        }

        return options;
    }
}
