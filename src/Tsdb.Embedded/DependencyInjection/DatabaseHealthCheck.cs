using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tsdb.Embedded.Forwarding;
using Tsdb.Model.Errors;
using Tsdb.Model.Time;

namespace Tsdb.Embedded.DependencyInjection;

/// <summary>
/// Reports healthy while the database is open and the WAL can be synced; degraded, with the WAL's error message, while writes are temporarily rejected (disk
/// full) but queries still work; unhealthy if the database is not open or needs a restart to accept writes. With
/// <see cref="TimeSeriesDatabaseOptions.RetryOpen"/> every failure is only degraded, so that the application keeps its traffic. So is one of forwarding.
/// </summary>
internal sealed class DatabaseHealthCheck(TimeSeriesDatabase database) : IHealthCheck
{
    private static readonly HealthCheckResult Open = HealthCheckResult.Healthy("The database is open.");

    private readonly BackgroundProbe<HealthCheckResult> _sync =
        new(stop => SyncAsync(database, stop), Open, HealthCheckResult.Degraded("The disk does not complete a sync of the WAL."));

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        if (database.IsOpen)
        {
            return database.ReadForwarding() is { } forwarding ? CheckAsync(forwarding, cancellationToken) : _sync.ReadAsync(cancellationToken);
        }

        UnavailableException error = database.State.Unavailable();
        return Task.FromResult(Failed(error, isDegraded: database.Options.RetryOpen && error.InnerException is not null));
    }

    private async Task<HealthCheckResult> CheckAsync(ForwardingStatus forwarding, CancellationToken cancellationToken)
    {
        HealthCheckResult local = await _sync.ReadAsync(cancellationToken).ConfigureAwait(false);
        var data = new Dictionary<string, object> { ["forwarding"] = forwarding };
        return local.Status == HealthStatus.Healthy && !forwarding.IsHealthy
            ? HealthCheckResult.Degraded($"Forwarding fails, with unsent writes since {forwarding.OldestUnsentWrite:u}: {forwarding.LastError}.", data: data)
            : new HealthCheckResult(local.Status, local.Description, local.Exception, data);
    }

    private static async Task<HealthCheckResult> SyncAsync(TimeSeriesDatabase database, CancellationToken cancellationToken)
    {
        bool isOptional = database.Options.RetryOpen;
        try
        {
            await database.Storage.SyncAsync(cancellationToken).ConfigureAwait(false);
            return database.Outage is { } outage ? Failed(outage, isOptional) : Open;
        }
        catch (UnavailableException error)
        {
            return Failed(error, isDegraded: isOptional || !error.NeedsRestart);
        }
    }

    private static HealthCheckResult Failed(Exception error, bool isDegraded) =>
        new(isDegraded ? HealthStatus.Degraded : HealthStatus.Unhealthy, error.Message, error);
}
