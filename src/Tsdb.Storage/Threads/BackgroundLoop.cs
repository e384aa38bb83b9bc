using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;

namespace Tsdb.Storage.Threads;

/// <summary>Repeats background work until canceled.</summary>
/// <remarks>Any exception, even a failure to start a thread, fails only the current round. Otherwise the loop would end silently.</remarks>
/// <param name="name">Names the loop in the metric and the log.</param>
/// <param name="pauseAfter">Returns the delay after a round, given the number of consecutive failures.</param>
/// <param name="time">The clock.</param>
internal sealed partial class BackgroundLoop(string name, Func<int, TimeSpan> pauseAfter, TimeProvider time)
{
    private static readonly TimeSpan MaxPause = TimeSpan.FromDays(49); // the limit of a timer
    private static readonly Counter<long> Failures =
        new Meter("Tsdb.Background").CreateCounter<long>("background_failures", "{round}", "Failed rounds of background work, which are retried.");

    /// <summary>Creates a loop that waits for an interval after each round, or for the backoff, if there is one, after a failed round.</summary>
    public BackgroundLoop(string name, TimeSpan interval, TimeProvider time, Backoff? retry = null)
        : this(name, failures => failures == 0 ? interval : retry?.After(failures) ?? interval, time)
    {
    }

    /// <summary>Runs rounds, and logs their failures.</summary>
    public Task RunAsync(Func<Task> round, ILogger log, CancellationToken stop) => RunAsync(round, failure => LogFailed(log, name, failure), stop);

    /// <summary>Runs at least one round. Completes after cancellation, once the last round has ended, and never faults.</summary>
    public async Task RunAsync(Func<Task> round, Action<Exception> onFailure, CancellationToken stop)
    {
        int failures = 0;
        KeyValuePair<string, object?> tag = new("loop", name);
        Failures.Add(0, tag);
        do
        {
            Exception? failure = await TryAsync(round).ConfigureAwait(false);
            failures = failure is null ? 0 : failures + 1;
            if (failure is not null && !stop.IsCancellationRequested)
            {
                Failures.Add(1, tag);
                await TryAsync(Round(() => onFailure(failure))).ConfigureAwait(false);
            }

            await TryAsync(() => Task.Delay(new TimeSpan(Math.Min(pauseAfter(failures).Ticks, MaxPause.Ticks)), time, stop)).ConfigureAwait(false);
        }
        while (!stop.IsCancellationRequested);
    }

    /// <summary>Makes a round of synchronous work.</summary>
    public static Func<Task> Round(Action work) => () =>
    {
        work();
        return Task.CompletedTask;
    };

    /// <summary>Makes each tick of a timer one round, for work that needs a fixed rate or reschedules itself.</summary>
    public static TimerCallback OnTick(string name, Action work, ILogger log)
    {
        KeyValuePair<string, object?> tag = new("loop", name);
        Failures.Add(0, tag);
        return state =>
        {
            try
            {
                work();
            }
            catch (Exception failure)
            {
                Failures.Add(1, tag);
                _ = TryAsync(Round(() => LogFailed(log, name, failure)));
            }
        };
    }

    private static async Task<Exception?> TryAsync(Func<Task> action)
    {
        try
        {
            await action().ConfigureAwait(false);
            return null;
        }
        catch (Exception failure)
        {
            return failure;
        }
    }

    [LoggerMessage(900, LogLevel.Error, "The background loop {Loop} failed, and will be retried")]
    private static partial void LogFailed(ILogger logger, string loop, Exception failure);
}
