namespace Tsdb.Storage.Flushing;

/// <summary>Lets callers wait for the rounds of the flush loop. Safe for concurrent use.</summary>
/// <remarks>
/// Each round links to its successor, so a waiter sees every round however late it is scheduled. One that skipped a failed round would wait for the retry.
/// </remarks>
/// <param name="requestRound">Wakes the loop.</param>
internal sealed class FlushRounds(Action requestRound)
{
    private readonly Lock _gate = new();
    private TaskCompletionSource<Round> _next = New(); // replaced under _gate after each round, except the last

    /// <summary>Requests rounds until a condition holds or a round fails.</summary>
    /// <param name="condition">Evaluated immediately, and after each successful round.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Null once the condition holds; otherwise the failure of the first round that failed after this call began.</returns>
    public async Task<Exception?> WaitUntilAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        Task<Round> next;
        lock (_gate)
        {
            next = _next.Task;
        }

        while (!condition())
        {
            requestRound();
            (Exception? failure, next) = await next.WaitAsync(cancellationToken).ConfigureAwait(false);
            if (failure is not null)
            {
                return failure;
            }
        }

        return null;
    }

    /// <summary>Completes a round.</summary>
    /// <param name="failure">The round's failure; null on success.</param>
    public void Finish(Exception? failure)
    {
        lock (_gate)
        {
            TaskCompletionSource<Round> done = _next;
            _next = New();
            done.SetResult(new Round(failure, _next.Task));
        }
    }

    /// <summary>Ends the last round: present and future waiters get the reason as their failure.</summary>
    public void Close(Exception reason)
    {
        lock (_gate)
        {
            _next.SetResult(new Round(reason, _next.Task));
        }
    }

    private static TaskCompletionSource<Round> New() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private sealed record Round(Exception? Failure, Task<Round> Next);
}
