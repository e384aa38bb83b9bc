using Tsdb.AspNetCore.Tenants;
using Tsdb.Server.Clustering;
using Tsdb.Server.Tenants;

namespace Tsdb.Server.Hosting;

/// <summary>Records the tags of the rows that earlier releases wrote, before retention removes those rows. Ends once it has, as a primary.</summary>
internal sealed class TagLearningService(DatabaseHost host, TenantTable tenants, IClusterHost cluster, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await host.WhenReady.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        while (host.IsReady && !await TryLearnAsync(stoppingToken))
        {
            await Task.Delay(RetryDelay, time, stoppingToken);
        }
    }

    private async Task<bool> TryLearnAsync(CancellationToken stop)
    {
        try
        {
            foreach (Tenant tenant in tenants.All.Where(tenant => !tenant.IsBeingDeleted))
            {
                if (!cluster.AcceptsWrites || !await host.For(tenant).Open.TryLearnTagsAsync(stop))
                {
                    return false;
                }
            }

            return true;
        }
        catch (Exception error) when (error is Model.Errors.TsdbException or ObjectDisposedException)
        {
            return false; // a resync has replaced the database
        }
    }
}
