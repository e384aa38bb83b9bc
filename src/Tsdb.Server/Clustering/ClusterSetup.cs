using Tsdb.Server.Configuration;

namespace Tsdb.Server.Clustering;

/// <summary>Chooses the <see cref="IClusterHost"/>.</summary>
internal static class ClusterSetup
{
    /// <summary>Adds the services.</summary>
    public static void AddCluster(this IServiceCollection services, ServerOptions options)
    {
        if (options.Cluster.Listen is null)
        {
            services.AddSingleton<IClusterHost, SingleNodeHost>();
            return;
        }

        services.AddSingleton<NodeRuntime>();
        services.AddSingleton<ClusterWideSettings>();
        services.AddSingleton<RequestProxy>();
        services.AddSingleton<IClusterHost, ClusterHost>();
        services.AddHostedService(provider => provider.GetRequiredService<IClusterHost>());
    }
}
