using Tsdb.Model.Errors;

namespace Tsdb.Cluster.Forwarding;

/// <summary>Serves the requests that other nodes forward to this one.</summary>
public interface IRequestDispatcher
{
    /// <summary>Serves a request.</summary>
    /// <param name="request">The request line and headers.</param>
    /// <param name="body">The body; each part is valid until the next is read.</param>
    /// <param name="response">Receives the response.</param>
    /// <param name="cancellationToken">Canceled when the forwarding node cancels the request.</param>
    /// <exception cref="UnavailableException">The server is starting or stopping, or it aborted the response.</exception>
    Task DispatchAsync(ForwardedRequest request, IAsyncEnumerable<ReadOnlyMemory<byte>> body, IResponseWriter response, CancellationToken cancellationToken);
}
