using Microsoft.Extensions.Logging;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Tiering;

/// <summary>Runs one kind of work at a time, and remembers why it last failed.</summary>
internal sealed class TierDuty(ILogger log) : IAsyncDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private volatile string? _error;

    public string? Error => _error;

    public async Task RunAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await work(cancellationToken).ConfigureAwait(false);
            if (Interlocked.Exchange(ref _error, null) is not null)
            {
                TierLog.Resumed(log);
            }
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested && failure is not TierCommandException)
        {
            if (Interlocked.Exchange(ref _error, failure.Message) != failure.Message)
            {
                TierLog.Delayed(log, failure.Message);
            }

            throw;
        }
        finally
        {
            _turn.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _turn.WaitAsync().ConfigureAwait(false); // waits for requested work
        _turn.Dispose();
    }
}
