using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tsdb.Model.Errors;

namespace Tsdb.Embedded.DependencyInjection;

/// <summary>
/// Reports healthy while the database is open and the WAL can be synced; degraded, with the WAL's error message, while writes are temporarily rejected (disk
/// full) but queries still work; unhealthy if the database is not open or needs a restart to accept writes.
/// </summary>
internal sealed class DatabaseHealthCheck(TimeSeriesDatabase database) : IHealthCheck
{
    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        if (!database.IsOpen)
        {
            return HealthCheckResult.Unhealthy("The database is not open.");
        }

        try
        {
            await database.SyncAsync(cancellationToken).ConfigureAwait(false);
            return HealthCheckResult.Healthy("The database is open.");
        }
        catch (UnavailableException error)
        {
            return error.NeedsRestart ? HealthCheckResult.Unhealthy(error.Message, error) : HealthCheckResult.Degraded(error.Message, error);
        }
    }
}
