using Tsdb.AspNetCore.Configuration;

namespace Tsdb.AspNetCore.Transport;

/// <summary>Ends a response whose client has stopped reading. The time is for each piece, so a slow one may take hours. Safe for concurrent use.</summary>
internal sealed class SendTimeout(EndpointOptions options, TimeProvider time)
{
    /// <summary>Waits until a piece is sent. If the time or the token ends the wait, it aborts the request, so the response cannot look complete.</summary>
    /// <exception cref="OperationCanceledException">The request was aborted.</exception>
    public static Task WaitAsync(HttpContext context, Task sending, CancellationToken cancellationToken) =>
        !sending.IsCompleted && (context.Features.Get<SendTimeout>() ?? context.RequestServices?.GetService<SendTimeout>()) is { } timeout
            ? timeout.LimitAsync(context, sending, cancellationToken) // an application sets the feature
            : sending;

    private async Task LimitAsync(HttpContext context, Task sending, CancellationToken cancellationToken)
    {
        await sending.WaitAsync(options.Stream.SendTimeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!sending.IsCompleted)
        {
            context.Abort();
            await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // nothing else may use the response until then
            throw new OperationCanceledException("The client has stopped reading the response.");
        }

        await sending;
    }
}
