using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Read;
using Tsdb.Model.Files;
using Tsdb.Monitoring.Sources;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Monitoring;

/// <summary>Registers scraping, rules and alerts. Without their flags the services are absent, and the endpoints return empty lists.</summary>
internal static class MonitoringSetup
{
    /// <summary>The meter of the series that have the names of Prometheus.</summary>
    public const string MeterName = "Tsdb.Monitoring";

    public static void AddMonitoring(this IServiceCollection services, ServerOptions options)
    {
        if (options.Monitoring.IsEnabled || options.Monitoring.Webhooks.Count > 0 || (options.Cluster.IsMember && options.Monitoring.Alertmanagers.Count > 0))
        {
            AddParts(services, options.Cluster.IsMember);
        }
    }

    // A separate method, because JIT-compiling it loads Tsdb.Monitoring.
    private static void AddParts(IServiceCollection services, bool isMember)
    {
        services.AddSingleton(provider => new MonitoringServices(
            provider.GetRequiredService<IFileSystem>(), provider.GetRequiredService<TimeProvider>(), provider.GetRequiredService<ILoggerFactory>(),
            provider.GetRequiredService<IMeterFactory>().Create(MeterName), $"TsdbServer/{ProductVersion.Text}")
        {
            Environment = Environment.GetEnvironmentVariable,
        });
        services.AddSingleton<WorkAssignment>();
        services.AddSingleton<TenantDatabases>();
        services.AddSingleton<ExternalUrl>();

        // They start in this order and stop in reverse, so each may use those before it.
        AddPart<ReloadedSettings>(services);
        AddPart<RemoteWriteService>(services);
        AddPart<SilenceService>(services);
        AddPart<AlertingService>(services);
        AddPart<ScrapeService>(services);
        AddPart<RuleService>(services);
        services.AddSingleton<FiringAlertListing>().AddSingleton<WebhookListing>();
        services.AddSingleton<MonitoringHost>();
        services.AddSingleton<ExternalLabels.Source>(provider => provider.GetRequiredService<MonitoringHost>().ExternalLabelsOf);
        services.AddSingleton<RouteProbes.RemoteWrite>(provider => provider.GetRequiredService<RemoteWriteService>().PassOnAsync);
        services.AddHostedService(provider => provider.GetRequiredService<MonitoringHost>());
        if (isMember)
        {
            services.AddHostedService<GroupDownAlerts>();
        }
    }

    private static void AddPart<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(IServiceCollection services)
        where T : class, IMonitoringPart => services.AddSingleton<T>().AddSingleton<IMonitoringPart>(provider => provider.GetRequiredService<T>());
}
