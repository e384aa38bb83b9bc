namespace Tsdb.Storage.Threads;

/// <summary>Repeats background work until canceled. Stateless and safe for concurrent use.</summary>
/// <remarks>Any exception, even a failure to start a thread, fails only the current round. Otherwise the loop would end silently.</remarks>
internal static class BackgroundLoop
{
    /// <summary>Runs one round after another.</summary>
    /// <param name="round">The work, including the delay between rounds.</param>
    /// <param name="onFailure">Called with the exception of a failed round.</param>
    /// <param name="retryAfter">The delay after a failed round.</param>
    /// <param name="time">The clock.</param>
    /// <param name="stop">Ends the loop and cancels waits within a round.</param>
    /// <returns>Completes after cancellation, once the last round has ended. Never faults.</returns>
    public static async Task RunAsync(Func<Task> round, Action<Exception> onFailure, TimeSpan retryAfter, TimeProvider time, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await round().ConfigureAwait(false);
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                // Canceled.
            }
            catch (Exception failure)
            {
                await RecoverAsync(() => onFailure(failure)).ConfigureAwait(false);
                await RecoverAsync(() => Task.Delay(retryAfter, time, stop)).ConfigureAwait(false);
            }
        }
    }

    private static Task RecoverAsync(Action action) => RecoverAsync(() =>
    {
        action();
        return Task.CompletedTask;
    });

    private static async Task RecoverAsync(Func<Task> action)
    {
        try
        {
            await action().ConfigureAwait(false);
        }
        catch (Exception)
        {
            // Canceled, or reporting or the timer failed. Continue immediately.
        }
    }
}
