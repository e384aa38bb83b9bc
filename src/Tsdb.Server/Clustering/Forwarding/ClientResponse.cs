using Microsoft.Net.Http.Headers;
using Tsdb.Cluster.Forwarding;
using Tsdb.Model.Errors;

namespace Tsdb.Server.Clustering.Forwarding;

/// <summary>Relays the primary's response to the client, unless it is the error of a failover and the request can be retried.</summary>
/// <param name="response">The client's.</param>
/// <param name="isWrite">True if any 503 of release 0.2.0, which does not mark failovers, is to be retried.</param>
/// <param name="canRetry">Returns true if there is time for a retry, and the body can be replayed.</param>
internal sealed class ClientResponse(HttpResponse response, bool isWrite, Func<bool> canRetry) : IResponseWriter
{
    private static readonly HashSet<string> ConnectionHeaders =
        new(StringComparer.OrdinalIgnoreCase) { "Transfer-Encoding", "Connection", "Keep-Alive", "Date", "Server" };

    /// <inheritdoc/>
    /// <exception cref="UnavailableException">The request is to be retried.</exception>
    public void Begin(ForwardedResponse head)
    {
        if (head.Status == StatusCodes.Status503ServiceUnavailable && (head.IsFailover ?? isWrite) && canRetry())
        {
            throw new UnavailableException("The primary is unavailable. Send the request again.", TimeSpan.FromSeconds(1)) { IsFailover = true };
        }

        response.StatusCode = head.Status;
        response.Headers.Remove(HeaderNames.Warning); // it is about this node's data
        foreach ((string name, string value) in head.Headers.Where(header => !ConnectionHeaders.Contains(header.Key)))
        {
            response.Headers.Append(name, value);
        }
    }

    /// <inheritdoc/>
    public ValueTask WriteAsync(ReadOnlyMemory<byte> body, CancellationToken cancellationToken) =>
        body.IsEmpty ? ValueTask.CompletedTask : response.Body.WriteAsync(body, cancellationToken);
}
