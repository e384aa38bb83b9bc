using System.Buffers;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Live;

namespace Tsdb.AspNetCore.Endpoints.Streaming;

/// <summary>Long polling: returns pending messages as a list in the Prometheus envelope. An empty list is the heartbeat.</summary>
internal sealed class PollDelivery(HttpContext context) : Delivery(context)
{
    private bool _hasStarted; // until then an error can have its own status

    /// <inheritdoc/>
    public override bool IsPoll => true;

    private static ReadOnlySpan<byte> Head => "{\"status\":\"success\",\"data\":["u8;

    /// <inheritdoc/>
    public override Task StartAsync(Action onDisconnect)
    {
        Context.Response.ContentType = "application/json";
        Context.Response.Headers.CacheControl = "no-store";
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public override ValueTask SendAsync(LiveMessage message, CancellationToken cancellationToken)
    {
        Context.Response.BodyWriter.Write(_hasStarted ? ","u8 : Head);
        _hasStarted = true;
        return WriteAsync(message.Json, cancellationToken);
    }

    /// <inheritdoc/>
    public override async Task EndAsync(Failure? reason, CancellationToken cancellationToken)
    {
        if (reason is not null && !_hasStarted)
        {
            await ErrorForm.Prometheus.WriteAsync(Context, reason);
            return;
        }

        byte[] end = [.. _hasStarted ? [] : Head, .. "]}"u8];
        await WriteAsync(end, cancellationToken);
    }
}
