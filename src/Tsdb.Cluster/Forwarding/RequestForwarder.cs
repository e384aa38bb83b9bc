using Tsdb.Cluster.Transport;
using Tsdb.Model.Errors;

namespace Tsdb.Cluster.Forwarding;

/// <summary>Has another node serve a client's request. Safe for concurrent use.</summary>
/// <param name="channels">Calls other nodes.</param>
/// <param name="time">The clock.</param>
public sealed class RequestForwarder(ClusterChannels channels, TimeProvider time)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Makes one attempt. An unresponsive node is waited for only until it is replaced.</summary>
    /// <param name="node">The primary.</param>
    /// <param name="request">The head of the request.</param>
    /// <param name="body">Its body; each part is valid until the next is read. What reading it throws is thrown here.</param>
    /// <param name="response">Receives the response. What it throws ends the call, and is thrown here.</param>
    /// <param name="isReplaced">Returns true if another node is the primary now.</param>
    /// <param name="cancellationToken">The client is gone.</param>
    /// <exception cref="UnavailableException">The call failed, which counts as a failover.</exception>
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
        while (!running.IsCompleted && !call.HasBegun)
        {
            await running.WaitAsync(CheckInterval, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!running.IsCompleted && !call.HasBegun && isReplaced())
            {
                await abandoned.CancelAsync().ConfigureAwait(false);
                break;
            }
        }

        await running.ConfigureAwait(false);
    }
}
