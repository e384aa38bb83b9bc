using System.Net.WebSockets;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Live;

namespace Tsdb.AspNetCore.Endpoints.Streaming;

/// <summary>Sends messages to a watcher until it disconnects, stalls or loses read permission, or the server stops. Safe for concurrent use.</summary>
internal sealed class StreamPump(EndpointOptions options, IAccessPolicy access, IHostApplicationLifetime lifetime, TimeProvider time)
{
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LastSendTimeout = TimeSpan.FromSeconds(1); // at shutdown: canceling a send at once would abort a healthy connection

    private static readonly Failure Stopping = new(StatusCodes.Status503ServiceUnavailable, "canceled", "The server is stopping.", TimeSpan.FromSeconds(1));

    private static readonly Failure Unauthorized = new(
        StatusCodes.Status401Unauthorized, "unauthorized", "Stream closed: the access token is revoked, expired or missing, or the tenant was deleted.");

    /// <summary>Serves a request.</summary>
    public async Task RunAsync(HttpContext context, Watcher watcher, Delivery delivery)
    {
        var ended = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time); // not disposed: a WebSocket may cancel it later, and canceling stops its timer
        await using CancellationTokenRegistration onDisconnect = context.RequestAborted.Register(ended.Cancel);
        await using CancellationTokenRegistration stopping = lifetime.ApplicationStopping.Register(() => ended.CancelAfter(LastSendTimeout));
        try
        {
            await delivery.StartAsync(ended.Cancel);
            Failure? reason = await SendAllAsync(context, watcher, delivery, ended);
            using var closeTimeout = new CancellationTokenSource(CloseTimeout, time);
            await delivery.EndAsync(reason, closeTimeout.Token);
        }
        catch (Exception error) when (error is OperationCanceledException or WebSocketException or IOException or ObjectDisposedException)
        {
            context.Abort(); // the client is gone, or a message was partly sent
        }
        finally
        {
            await ended.CancelAsync();
        }
    }

    // Returns why the server ends the response; null for a normal end.
    private async Task<Failure?> SendAllAsync(HttpContext context, Watcher watcher, Delivery delivery, CancellationTokenSource ended)
    {
        int isHeartbeatDue = 0;
        using ITimer heartbeat = time.CreateTimer(_ => OnHeartbeat(), null, options.Stream.Heartbeat, Timeout.InfiniteTimeSpan);
        using CancellationTokenRegistration onEnded = ended.Token.Register(watcher.Wake);
        using CancellationTokenRegistration onStopping = lifetime.ApplicationStopping.Register(watcher.Wake);
        while (true)
        {
            if (ended.IsCancellationRequested || lifetime.ApplicationStopping.IsCancellationRequested)
            {
                return lifetime.ApplicationStopping.IsCancellationRequested ? Stopping : null;
            }

            LiveMessage? message = watcher.TryTake(ended.Token);
            if (Interlocked.Exchange(ref isHeartbeatDue, 0) == 0 && message is null)
            {
                await watcher.WaitAsync();
                continue;
            }

            if (!access.StillAllows(context))
            {
                return Unauthorized;
            }

            heartbeat.Change(options.Stream.Heartbeat, Timeout.InfiniteTimeSpan);
            await WithSendTimeoutAsync(message is null ? delivery.HeartbeatAsync(ended.Token) : delivery.SendAsync(message, ended.Token), ended);

            // A poll waits for a missed step however long that takes, because the next poll would only restart it.
            if (delivery.IsPoll && watcher.IsLive)
            {
                return null;
            }
        }

        void OnHeartbeat()
        {
            Volatile.Write(ref isHeartbeatDue, 1);
            watcher.Wake();
        }
    }

    private async ValueTask WithSendTimeoutAsync(ValueTask sending, CancellationTokenSource ended)
    {
        if (!sending.IsCompleted)
        {
            ended.CancelAfter(lifetime.ApplicationStopping.IsCancellationRequested ? LastSendTimeout : options.Stream.SendTimeout);
        }

        await sending;
        ended.CancelAfter(Timeout.InfiniteTimeSpan);
    }
}
