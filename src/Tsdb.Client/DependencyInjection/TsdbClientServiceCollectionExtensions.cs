using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tsdb;
using Tsdb.Client;
using Tsdb.Client.DependencyInjection;

#pragma warning disable IDE0130 // by convention, DI extension methods use the container's namespace
namespace Microsoft.Extensions.DependencyInjection;
#pragma warning restore IDE0130

/// <summary>Registers a client as the singleton <see cref="TsdbClient"/> and <see cref="ITsdb"/>. Of several registrations, the last one is used.</summary>
/// <remarks>Logging and clock come from the container unless the options set them. The host sends the last samples when it stops, and logs any loss.</remarks>
public static class TsdbClientServiceCollectionExtensions
{
    /// <summary>Adds a client for the connection string <c>ConnectionStrings:NAME</c>. It is also a keyed service, with the name as its key.</summary>
    /// <param name="services">The container's services.</param>
    /// <param name="connectionName">The name of a connection string: a URL, or <c>Endpoint=URL[,URL];Token=...;Tenant=...</c>.</param>
    /// <param name="configure">Sets further options.</param>
    public static IServiceCollection AddTsdbClient(this IServiceCollection services, string connectionName, Action<TsdbClientOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(connectionName);
        if (connectionName.Contains("://", StringComparison.Ordinal))
        {
            throw new ArgumentException("Expected the name of a connection string. To specify a URL, pass a Uri.", nameof(connectionName));
        }

        return Add(
            services,
            connectionName,
            provider => TsdbClientOptions.Parse(provider.GetService<IConfiguration>()?.GetConnectionString(connectionName)
                ?? throw new InvalidOperationException($"The configuration has no ConnectionStrings:{connectionName}.")),
            configure);
    }

    /// <summary>Adds a client for the connection string <c>ConnectionStrings:NAME</c>, as Aspire provides it; see the overload for services.</summary>
    public static IHostApplicationBuilder AddTsdbClient(
        this IHostApplicationBuilder builder, string connectionName, Action<TsdbClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddTsdbClient(connectionName, configure);
        return builder;
    }

    /// <summary>Adds a client of one server.</summary>
    public static IServiceCollection AddTsdbClient(this IServiceCollection services, Uri endpoint, Action<TsdbClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        return Add(services, new object(), _ => new TsdbClientOptions { Endpoints = [endpoint] }, configure);
    }

    /// <summary>Adds a client whose options, including its endpoints, are set by a callback.</summary>
    public static IServiceCollection AddTsdbClient(this IServiceCollection services, Action<TsdbClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return Add(services, new object(), _ => new TsdbClientOptions(), configure);
    }

    private static IServiceCollection Add(
        IServiceCollection services, object key, Func<IServiceProvider, TsdbClientOptions> create, Action<TsdbClientOptions>? configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddKeyedSingleton(key, (provider, _) =>
        {
            TsdbClientOptions options = create(provider);
            options.TimeProvider = provider.GetService<TimeProvider>() ?? options.TimeProvider;
            options.LoggerFactory = provider.GetService<ILoggerFactory>() ?? options.LoggerFactory;
            configure?.Invoke(options);
            return new TsdbClient(options);
        });
        services.AddKeyedSingleton<ITsdb>(key, (provider, _) => ClientOf(provider));
        services.AddSingleton(ClientOf);
        services.AddSingleton<ITsdb>(ClientOf);
        services.AddKeyedSingleton(key, (provider, _) => new ClientHealthCheck(ClientOf(provider)));
        services.Configure<HealthCheckServiceOptions>(checks => ClientHealthCheck.Register(
            checks, key is string name ? $"tsdb-client-{name}" : "tsdb-client", provider => provider.GetRequiredKeyedService<ClientHealthCheck>(key)));
        return services.AddSingleton<IHostedService>(provider => new ClientLifetime(ClientOf(provider)));

        TsdbClient ClientOf(IServiceProvider provider) => provider.GetRequiredKeyedService<TsdbClient>(key);
    }
}
