using Microsoft.Net.Http.Headers;
using Tsdb.Cluster.Forwarding;
using Tsdb.Model.Errors;

namespace Tsdb.Server.Clustering.Forwarding;

/// <summary>Relays the primary's response to the client, unless it is a failover error and the request can be retried.</summary>
/// <param name="response">The response to the client.</param>
/// <param name="canRetry">Returns true if there is time for a retry, and the body can be replayed.</param>
internal sealed class ClientResponse(HttpResponse response, Func<bool> canRetry) : IResponseWriter
{
    private static readonly HashSet<string> ConnectionHeaders =
        new(StringComparer.OrdinalIgnoreCase) { "Transfer-Encoding", "Connection", "Keep-Alive", "Date", "Server" };

    /// <inheritdoc/>
    /// <exception cref="UnavailableException">The request must be retried.</exception>
    public void Start(ForwardedResponse head)
    {
        if (head.Status == StatusCodes.Status503ServiceUnavailable && head.IsFailover && canRetry())
        {
            throw new UnavailableException("The primary is unavailable. Retry the request.", TimeSpan.FromSeconds(1)) { IsFailover = true };
        }

        response.StatusCode = head.Status;
        response.Headers.Remove(HeaderNames.Warning); // it describes this node's data, not the primary's
        foreach ((string name, string value) in head.Headers.Where(header => !ConnectionHeaders.Contains(header.Key)))
        {
            response.Headers.Append(name, value);
        }
    }

    /// <inheritdoc/>
    public ValueTask WriteAsync(ReadOnlyMemory<byte> body, CancellationToken cancellationToken) =>
        body.IsEmpty ? ValueTask.CompletedTask : response.Body.WriteAsync(body, cancellationToken);
}
