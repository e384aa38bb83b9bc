using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tsdb.Model.Errors;

namespace Tsdb.Embedded.DependencyInjection;

/// <summary>
/// Reports healthy while the database is open and the WAL can be synced; degraded, with the WAL's error message, while writes are temporarily rejected (disk
/// full) but queries still work; unhealthy if the database is not open or needs a restart to accept writes. With
/// <see cref="TimeSeriesDatabaseOptions.RetryOpen"/> every failure is only degraded, so that the application keeps its traffic.
/// </summary>
internal sealed class DatabaseHealthCheck(TimeSeriesDatabase database) : IHealthCheck
{
    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        bool isOptional = database.Options.RetryOpen;
        if (!database.IsOpen)
        {
            UnavailableException error = database.State.Unavailable();
            return Failed(error, isDegraded: isOptional && error.InnerException is not null);
        }

        try
        {
            await database.Storage.SyncAsync(cancellationToken).ConfigureAwait(false);
            return database.Outage is { } outage ? Failed(outage, isOptional) : HealthCheckResult.Healthy("The database is open.");
        }
        catch (UnavailableException error)
        {
            return Failed(error, isDegraded: isOptional || !error.NeedsRestart);
        }
    }

    private static HealthCheckResult Failed(Exception error, bool isDegraded) =>
        new(isDegraded ? HealthStatus.Degraded : HealthStatus.Unhealthy, error.Message, error);
}
