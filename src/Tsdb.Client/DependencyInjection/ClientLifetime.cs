using Microsoft.Extensions.Hosting;
using Tsdb.Model.Errors;
using Tsdb.Model.Operations;

namespace Tsdb.Client.DependencyInjection;

/// <summary>Sends a client's last samples after the host's services have stopped, within the host's shutdown timeout.</summary>
internal sealed class ClientLifetime(TsdbClient client) : IHostedLifecycleService
{
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await client.CloseAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (TsdbException)
        {
            // The client has logged the loss, which may be days old. An exception would turn the shutdown into a crash.
            ExitSync.FailProcess();
        }
    }
}
