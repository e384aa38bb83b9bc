using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Threads;

namespace Tsdb.Embedded.DependencyInjection;

/// <summary>Opens the database before the host's services start, or keeps trying while they run, and closes it after they stopped.</summary>
internal sealed partial class DatabaseLifetime(TimeSeriesDatabase database, DatabaseConfiguration configuration) : IHostedLifecycleService
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxLockedDelay = TimeSpan.FromSeconds(1); // such an attempt is cheap, and the former instance is about to exit
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(10);

    private readonly ILogger _log = database.Options.LoggerFactory.CreateLogger<DatabaseLifetime>();
    private readonly LogThrottle _failures = new(database.Options.TimeProvider, LogInterval);
    private Task _retrying = Task.CompletedTask; // ends when the database is open or disposed

    /// <inheritdoc/>
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        try
        {
            await database.StartAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (database.Options.RetryOpen && DatabaseState.MayPass(error))
        {
            _retrying = RetryAsync(error);
        }
        finally
        {
            database.State.OpensOnUse = false; // requests must not wait for attempts
        }
    }

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        configuration.ReportUnreadKeys();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        await database.DisposeAsync().ConfigureAwait(false);
        await _retrying.ConfigureAwait(false);
    }

    private async Task RetryAsync(Exception failure)
    {
        CancellationToken closing = database.State.Closing;
        for (int failures = 1; !closing.IsCancellationRequested; failures++)
        {
            if (_failures.IsDue())
            {
                LogNotOpen(_log, database.Options.DataDirectory, failure.Message);
            }

            try
            {
                var backoff = new Backoff(FirstDelay, failure is DataFolderException ? MaxLockedDelay : MaxDelay);
                await Task.Delay(backoff.After(failures), database.Options.TimeProvider, closing).ConfigureAwait(false);
                await database.StartAsync(closing).ConfigureAwait(false);
                LogOpened(_log, database.Options.DataDirectory);
                return;
            }
            catch (Exception error)
            {
                failure = error;
            }
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "Cannot open the data directory {Directory}; the application runs without it, and retries: {Reason}")]
    private static partial void LogNotOpen(ILogger logger, string directory, string reason);

    [LoggerMessage(2, LogLevel.Information, "The data directory {Directory} is open now")]
    private static partial void LogOpened(ILogger logger, string directory);
}
