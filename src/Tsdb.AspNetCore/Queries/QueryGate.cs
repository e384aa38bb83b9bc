using System.Diagnostics.CodeAnalysis;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Query.Errors;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Queries;

/// <summary>
/// Admission control for queries: limits concurrency and queue length, enforces the timeout, cancels on disconnect, and records active and finished queries. A
/// query runs on a dedicated thread, or inline if it was fast last time. Safe for concurrent use.
/// </summary>
internal sealed class QueryGate(
    QueryOptions options, ActiveQueries active, QueryRecorder recorder, TimeProvider time, CpuClock clock, IClusterView? cluster = null)
    : IDisposable
{
    private const string CanceledByAdmin = "The query was canceled by an administrator.";

    private static readonly TimeSpan RequestCost = TimeSpan.FromMicroseconds(200); // of the transport, which no clock of a query sees

    private readonly QuerySlots _slots = new(
        options.MaxConcurrency,
        options.QueueLength,
        $"Too many queries: {options.MaxConcurrency} are running and {options.QueueLength} are queued " +
        $"(settings {QuerySettings.MaxConcurrency.Key} and {QuerySettings.QueueLength.Key}).");

    private readonly QuerySlots _partSlots = new(options.MaxConcurrency, queueLength: 0, rejection: "");
    private readonly QueryThreads _threads = new(clock);
    private readonly QuickQueries _quick = new();

    /// <summary>Waits for a concurrency slot, evaluates a query and sends its response.</summary>
    /// <param name="description">Describes the query in logs.</param>
    /// <param name="evaluate">Evaluates the query, on a dedicated thread or inline. Must observe <see cref="RunningQuery.Stop"/>.</param>
    /// <param name="respond">Sends the response. It owns the result, so it is called even if <see cref="RunningQuery.Stop"/> is already canceled.</param>
    /// <param name="timeout">The client's timeout, which can only shorten the configured one.</param>
    /// <param name="clientDisconnected">Canceled when the client disconnects.</param>
    /// <exception cref="UnavailableException">The queue is full.</exception>
    /// <exception cref="TimeoutException">The query timed out while queued, running or sending its response.</exception>
    /// <exception cref="OperationCanceledException">The client disconnected.</exception>
    public async Task RunAsync<T>(
        QueryDescription description,
        Func<RunningQuery, T> evaluate,
        Func<T, RunningQuery, Task> respond,
        TimeSpan? timeout,
        CancellationToken clientDisconnected)
    {
        long start = time.GetTimestamp();
        TimeSpan allowed = timeout < options.Engine.Timeout ? timeout.Value : options.Engine.Timeout;
        using var stop = new CancellationTokenSource(description.HasOwnTimeouts ? Timeout.InfiniteTimeSpan : allowed, time);
        using CancellationTokenRegistration onDisconnect = clientDisconnected.UnsafeRegister(Cancel, stop);
        using RunningQuery query = active.Add(description);
        using CancellationTokenRegistration onAdminCancel = query.AdminCancellation.Token.UnsafeRegister(Cancel, stop);
        query.Stop = stop.Token;
        recorder.Metrics.Queued();
        Exception? failure = null;
        try
        {
            await await StartResponseAsync(query, evaluate, respond, start);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested && !clientDisconnected.IsCancellationRequested)
        {
            failure = query.AdminCancellation.IsCancellationRequested
                ? new RequestException(StatusCodes.Status422UnprocessableEntity, CanceledByAdmin)
                : TimedOut(query.State, allowed);
            throw failure;
        }
        catch (Exception error)
        {
            failure = error;
            throw;
        }
        finally
        {
            active.Remove(query);
            recorder.Record(EndOf(query, time.GetElapsedTime(start), failure, clientDisconnected.IsCancellationRequested));
        }
    }

    /// <summary>Computes the next piece of a streamed response. It waits for a slot, but is never rejected.</summary>
    public async Task<T> ContinueAsync<T>(RunningQuery query, Func<RunningQuery, T> evaluate)
    {
        QueryLimiter? tenantSlots = query.Description.Tenant?.QueryLimiter;
        using IDisposable? tenantSlot = tenantSlots is null ? null : await tenantSlots.AcquireAsync(isNeverRejected: true, query.Stop);
        using QuerySlots.Slot slot = await AcquireAsync(_slots, query, isNeverRejected: true, isUrgent: false);
        long started = time.GetTimestamp();
        try
        {
            T result = await RunOnThreadAsync(query, evaluate);
            query.State = QueryState.Responding;
            return result;
        }
        finally
        {
            TimeSpan elapsed = time.GetElapsedTime(started);
            query.EvaluationTime += elapsed;
            query.Description.Tenant?.Count(new Usage(Samples: 0, Queries: 0, elapsed));
        }
    }

    /// <summary>Evaluates a part of a sharded query. Parts have their own slots, because coordinators hold theirs while they wait for each other.</summary>
    /// <remarks>The coordinator has admitted the query, which bounds this queue, so a part is never rejected. It also times and records the query.</remarks>
    /// <param name="description">Describes the part to administrators.</param>
    /// <param name="evaluate">Computes the result, or its next page.</param>
    /// <param name="sendPage">Sends a page, and returns true if another follows; null for a result without pages.</param>
    /// <param name="callEnded">Canceled when the coordinator's call ends.</param>
    public async Task<T> RunPartAsync<T>(
        QueryDescription description, Func<RunningQuery, T> evaluate, Func<T, Task<bool>>? sendPage, CancellationToken callEnded)
    {
        using RunningQuery part = active.Add(description);
        using CancellationTokenRegistration onCallEnded = callEnded.UnsafeRegister(Cancel, part.AdminCancellation);
        part.Stop = part.AdminCancellation.Token;
        try
        {
            T result;
            do
            {
                result = await RunInSlotAsync(_partSlots, part, isNeverRejected: true, RunAsync, onRequeued: null);
                part.State = QueryState.Responding;
            }
            while (sendPage is not null && await sendPage(result)); // without a slot: the coordinator may wait for another part before it takes this page

            return result;
        }
        catch (OperationCanceledException) when (part.Stop.IsCancellationRequested && !callEnded.IsCancellationRequested)
        {
            throw new QueryExecutionException(CanceledByAdmin);
        }
        finally
        {
            active.Remove(part);
        }

        async Task<T> RunAsync()
        {
            Func<RunningQuery, T> timed = Timed(evaluate);
            return _quick.Contains(description) && TryInline(part, timed, out T? result) ? result : await RunOnThreadAsync(part, timed);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _threads.Dispose();

    private static void Cancel(object? stop) => ((CancellationTokenSource)stop!).Cancel();

    private static TimeoutException TimedOut(QueryState state, TimeSpan allowed)
    {
        string phase = state switch
        {
            QueryState.Waiting => "the query queue",
            QueryState.Running => "expression evaluation",
            _ => "response transmission",
        };
        return new TimeoutException(
            $"query timed out in {phase}: it took longer than {PrometheusDuration.Format(allowed)} (setting {QuerySettings.Timeout.Key}).");
    }

    private static QueryEnd EndOf(RunningQuery query, TimeSpan elapsed, Exception? failure, bool clientDisconnected)
    {
        var response = failure is null ? null : Failure.Of(failure, clientDisconnected);
        return response is null && query.StatementError is { } error
            ? new QueryEnd(query, elapsed, "execution", Failure.Translated(error))
            : new QueryEnd(query, elapsed, response?.ErrorType ?? "ok", response?.Message);
    }

    // A tenant's excess queries wait in its own queue, and come last for CPU time. Nearly all of a cached query's work is its response, so that counts
    // too, up to the point at which it waits for the client.
    private async Task<Task> StartResponseAsync<T>(RunningQuery query, Func<RunningQuery, T> evaluate, Func<T, RunningQuery, Task> respond, long start)
    {
        QueryLimiter? tenantSlots = query.Description.Tenant?.QueryLimiter;
        using IDisposable? tenantSlot = tenantSlots is null ? null : await tenantSlots.AcquireAsync(query.Description.IsNeverRejected, query.Stop);
        bool isExcess = tenantSlots is { IsOverrun: true };
        query.Cpu.Priority = isExcess ? QueryPriority.Background : query.Description.Priority;
        if (isExcess)
        {
            await Task.Delay(_threads.Charge(QueryPriority.Background, RequestCost), query.Stop);
        }

        T result = await EvaluateAsync(query, evaluate, start);
        long evaluated = time.GetTimestamp();
        Task response = respond(result, query);
        TimeSpan elapsed = time.GetElapsedTime(evaluated);
        query.Description.Tenant?.Count(new Usage(Samples: 0, Queries: 0, elapsed));
        if (isExcess)
        {
            _threads.Charge(QueryPriority.Background, elapsed);
        }
        else if (query.Cpu is { IsLong: false, Priority: QueryPriority.Normal })
        {
            TimeSpan evaluation = query.Cpu.Used > TimeSpan.Zero ? query.Cpu.Used : query.EvaluationTime; // an inline query has no thread that counts
            tenantSlots?.Charge(evaluation + elapsed + RequestCost);
        }

        return response;
    }

    private async Task<T> EvaluateAsync<T>(RunningQuery query, Func<RunningQuery, T> evaluate, long start)
    {
        bool isCounted = false;
        return await RunInSlotAsync(_slots, query, query.Description.IsNeverRejected, RunAsync, recorder.Metrics.Requeued);

        async Task<T> RunAsync()
        {
            query.QueueTime = time.GetElapsedTime(start);
            try
            {
                recorder.Metrics.Started(query.QueueTime);
                long started = time.GetTimestamp();
                query.IsLong = () =>
                    query.Cpu.IsLong || (query.State == QueryState.Responding && time.GetElapsedTime(started) - query.EvaluationTime > CpuAccount.LongAfter);
                query.CallHelper = work => _threads.RunHelper(work, query.Cpu);
                Func<RunningQuery, T> timed = Timed(evaluate);

                // In a sharded cluster a query blocks for responses, and the inline time limit cannot interrupt that.
                if (query.Cpu.IsLong || cluster is { IsSharded: true } || !_quick.Contains(query.Description) || !TryInline(query, timed, out T? result))
                {
                    result = await RunOnThreadAsync(query, timed);
                }

                query.EvaluationTime = time.GetElapsedTime(started);
                recorder.Metrics.Evaluated();
                query.State = QueryState.Responding;
                return result;
            }
            finally
            {
                query.Description.Tenant?.Count(new Usage(Samples: 0, Queries: isCounted ? 0 : 1, time.GetElapsedTime(start) - query.QueueTime));
                isCounted = true;
            }
        }
    }

    // Only running a query shows whether it is short. So one that can be restarted passes the queue of long queries, and joins it if it turns out to be long.
    private static async Task<T> RunInSlotAsync<T>(QuerySlots slots, RunningQuery query, bool isNeverRejected, Func<Task<T>> run, Action? onRequeued)
    {
        bool isRule = query.Cpu.Priority == QueryPriority.Rule;
        using (QuerySlots.Slot slot = await AcquireAsync(slots, query, isNeverRejected, isUrgent: isRule || query.Description.IsRestartable))
        {
            query.IsOnTrial = slot.IsAheadOfQueue && !isRule;
            try
            {
                return await run();
            }
            catch (QueryTimeoutException) when (query.IsOnTrial && query.Cpu.IsLong)
            {
                query.ResetMemory();
                query.State = QueryState.Waiting;
                onRequeued?.Invoke();
            }
            finally
            {
                query.IsOnTrial = false;
            }
        }

        using (await AcquireAsync(slots, query, isNeverRejected, isUrgent: false))
        {
            return await run();
        }
    }

    private static async ValueTask<QuerySlots.Slot> AcquireAsync(QuerySlots slots, RunningQuery query, bool isNeverRejected, bool isUrgent) =>
        query.Cpu.Slot = await slots.AcquireAsync(query.Description.Tenant?.Id ?? TenantId.Default, isNeverRejected, isUrgent && !query.Cpu.IsLong, query.Stop);

    private Task<T> RunOnThreadAsync<T>(RunningQuery query, Func<RunningQuery, T> evaluate) => _threads.RunAsync(
        () =>
        {
            QueryThread.GiveWay(query.Stop);
            return active.RunJournaled(query, evaluate);
        },
        query.Cpu);

    // Without the handoff to a thread, which would keep a quick query from ever running inline.
    private Func<RunningQuery, T> Timed<T>(Func<RunningQuery, T> evaluate) => running =>
    {
        long begun = time.GetTimestamp();
        T value = evaluate(running);
        _quick.Record(running.Description, time.GetElapsedTime(begun));
        return value;
    };

    private static bool TryInline<T>(RunningQuery query, Func<RunningQuery, T> evaluate, [MaybeNullWhen(false)] out T result)
    {
        query.State = QueryState.Running;
        query.InlineTimeout = QuickQueries.InlineTimeout;
        try
        {
            result = evaluate(query); // not journaled: it succeeded last time and has a short time limit
            return true;
        }
        catch (QueryTimeoutException error) when (error.Timeout == QuickQueries.InlineTimeout)
        {
            query.ResetMemory();
            result = default;
            return false;
        }
        finally
        {
            query.InlineTimeout = null;
        }
    }
}
