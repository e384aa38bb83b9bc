using Microsoft.AspNetCore.Hosting.Server;
using Tsdb.AspNetCore.Queries;
using Tsdb.Cluster.Groups;
using Tsdb.Server.Clustering.Forwarding;
using Tsdb.Server.Configuration;
using Tsdb.Server.Tenants;

namespace Tsdb.Server.Clustering;

/// <summary>Chooses the <see cref="IClusterHost"/>.</summary>
internal static class ClusterSetup
{
    public static void AddCluster(this IServiceCollection services, ServerOptions options)
    {
        if (options.Cluster.Listen is null)
        {
            services.AddSingleton<IClusterHost, SingleNodeHost>();
        }
        else
        {
            AddNode(services);
        }
    }

    // A separate method, because JIT-compiling it loads Tsdb.Cluster.
    private static void AddNode(IServiceCollection services)
    {
        Type kestrel = services.Last(service => service.ServiceType == typeof(IServer)).ImplementationType!;
        services.AddSingleton(kestrel);
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<RequestDispatcher>(provider, provider.GetRequiredService(kestrel)));
        services.AddSingleton<IServer>(provider => provider.GetRequiredService<RequestDispatcher>());
        services.AddSingleton<RunQueryPart>(provider => (tenant, text, shape, work, sendPage, stop) => provider.GetRequiredService<QueryGate>().RunPartAsync(
            new QueryDescription(text) { Tenant = provider.GetRequiredService<TenantTable>().Find(tenant), Client = "coordinator", Shape = shape },
            part => work(part.CreateGiveWay(), part.Stop),
            sendPage,
            stop));
        services.AddSingleton<NodeRuntime>();
        services.AddSingleton<ClusterWideSettings>();
        services.AddSingleton<RequestProxy>();
        services.AddSingleton<PrimaryRequests>();
        services.AddSingleton<IClusterHost, ClusterHost>();
        services.AddHostedService(provider => provider.GetRequiredService<IClusterHost>());
    }
}
