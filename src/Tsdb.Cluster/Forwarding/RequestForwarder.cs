using Tsdb.Cluster.Transport;
using Tsdb.Model.Errors;

namespace Tsdb.Cluster.Forwarding;

/// <summary>Forwards client requests to another node. Safe for concurrent use.</summary>
/// <param name="channels">The gRPC channels.</param>
/// <param name="time">The clock.</param>
public sealed class RequestForwarder(ClusterChannels channels, TimeProvider time)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Makes one attempt, which is abandoned if another node becomes the primary before the response starts.</summary>
    /// <param name="node">The primary.</param>
    /// <param name="request">The request line and headers.</param>
    /// <param name="body">The body; each part is valid until the next is read. Read errors propagate.</param>
    /// <param name="response">Receives the response. Its exceptions end the call and propagate.</param>
    /// <param name="isReplaced">Returns true if another node is the primary now.</param>
    /// <param name="cancellationToken">Canceled when the client disconnects.</param>
    /// <exception cref="UnavailableException">The call failed, which is reported as a failover.</exception>
    public async Task SendAsync(
        Uri node,
        ForwardedRequest request,
        IAsyncEnumerable<ReadOnlyMemory<byte>> body,
        IResponseWriter response,
        Func<bool> isReplaced,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(isReplaced);
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var call = new ForwardedCall(node, channels.To(node), response, time);
        Task running = call.RunAsync(request, body, abandoned.Token);
        while (!running.IsCompleted && !call.HasStarted)
        {
            await running.WaitAsync(CheckInterval, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!running.IsCompleted && !call.HasStarted && isReplaced())
            {
                await abandoned.CancelAsync().ConfigureAwait(false);
                break;
            }
        }

        await running.ConfigureAwait(false);
    }
}
