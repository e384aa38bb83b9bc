using Microsoft.Extensions.Hosting;
using Tsdb.Embedded;

namespace Tsdb.Rules.DependencyInjection;

/// <summary>Runs the rules while the host's services run and the database is open.</summary>
internal sealed class RuleLifetime(RuleRunner runner, TimeSeriesDatabase database) : IHostedService
{
    private readonly TaskCompletionSource _stopping = new();
    private Task _starting = Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        _starting = StartWhenOpenAsync();
        return _starting.IsCompleted ? _starting : Task.CompletedTask; // the host does not wait for a database that it retries to open
    }

    /// <inheritdoc/>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        _stopping.TrySetResult();
        await _starting.ConfigureAwait(false);
        await runner.DisposeAsync().ConfigureAwait(false);
    }

    private async Task StartWhenOpenAsync()
    {
        if (!database.Options.RetryOpen || await Task.WhenAny(_stopping.Task, database.State.Opened).ConfigureAwait(false) != _stopping.Task)
        {
            runner.Start();
        }
    }
}
