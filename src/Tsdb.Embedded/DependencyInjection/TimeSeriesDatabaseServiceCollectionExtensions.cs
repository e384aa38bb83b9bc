using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Tsdb;
using Tsdb.Embedded;
using Tsdb.Embedded.Configuration;
using Tsdb.Embedded.DependencyInjection;

#pragma warning disable IDE0130 // by convention, DI extension methods use the container's namespace
namespace Microsoft.Extensions.DependencyInjection;
#pragma warning restore IDE0130

/// <summary>Registers a database in a host's container.</summary>
public static class TimeSeriesDatabaseServiceCollectionExtensions
{
    /// <summary>
    /// Adds a <see cref="TimeSeriesDatabase"/>, which is also the <see cref="ITsdb"/>, and a health check "tsdb". It opens before the host starts its other
    /// services, or at its first use if that is earlier, and closes after they have stopped.
    /// </summary>
    /// <remarks>
    /// Logging and the clock come from the container, and settings from the section <c>Tsdb</c> of its configuration. A relative data directory is under the
    /// content root, unless it already exists in the working directory.
    /// </remarks>
    /// <param name="services">The container's services.</param>
    /// <returns>The same service collection, for chaining.</returns>
    public static IServiceCollection AddTimeSeriesDatabase(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        var common = ServiceDescriptor.Singleton<ITsdb>(provider => provider.GetRequiredService<TimeSeriesDatabase>());
        if (services.Any(service => service.ServiceType == typeof(DatabaseConfiguration)))
        {
            services.Add(common);
            return services;
        }

        services.AddOptions().AddSingleton<ConfigurationReader>().AddSingleton<DatabaseConfiguration>().Add(common);
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<TimeSeriesDatabaseOptions>>(
            provider => provider.GetRequiredService<DatabaseConfiguration>()));
        services.TryAddSingleton(CreateDatabase);
        services.AddSingleton<DatabaseHealthCheck>().AddHealthChecks().AddCheck<DatabaseHealthCheck>("tsdb", tags: ["tsdb"]);
        return services.AddSingleton<IHostedService>(provider =>
        {
            // A container disposes in reverse order of resolution, once per registration. Resolved later, ITsdb would close the database under its users.
            if (services.LastOrDefault(service => service.ServiceType == typeof(ITsdb) && !service.IsKeyedService) is { } last
                && last.ImplementationFactory == common.ImplementationFactory)
            {
                _ = provider.GetRequiredService<ITsdb>();
            }

            return new DatabaseLifetime(provider.GetRequiredService<TimeSeriesDatabase>(), provider.GetRequiredService<DatabaseConfiguration>());
        });
    }

    /// <summary>Like the other overload, with options that take precedence over the configuration.</summary>
    /// <remarks>Further calls, and later calls of <c>services.Configure&lt;TimeSeriesDatabaseOptions&gt;</c>, configure the same database, in order.</remarks>
    /// <param name="services">The container's services.</param>
    /// <param name="configure">Sets the options.</param>
    /// <returns>The same service collection, for chaining.</returns>
    public static IServiceCollection AddTimeSeriesDatabase(this IServiceCollection services, Action<TimeSeriesDatabaseOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return services.AddTimeSeriesDatabase().Configure(configure);
    }

    private static TimeSeriesDatabase CreateDatabase(IServiceProvider provider)
    {
        TimeSeriesDatabaseOptions options = provider.GetRequiredService<IOptions<TimeSeriesDatabaseOptions>>().Value;
        options = provider.GetRequiredService<DatabaseConfiguration>().Complete(options);
        if (options.Forward?.Url is not null && provider.GetService<IHostApplicationLifetime>() is { } lifetime)
        {
            options = options with { Forward = options.Forward with { Serving = Task.Delay(Timeout.Infinite, lifetime.ApplicationStarted) } };
        }

        return new TimeSeriesDatabase(options) { State = { OpensOnUse = true } };
    }
}
