namespace Tsdb.Cluster.Transport;

/// <summary>Removes request headers that nodes do not need. They are sent with every call, and are longer than a short message with its framing.</summary>
internal sealed class HeaderTrimmingHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    /// <inheritdoc/>
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Headers.Remove("User-Agent");
        request.Headers.Remove("grpc-accept-encoding"); // responses are not compressed
        return base.SendAsync(request, cancellationToken);
    }
}
