namespace Tsdb.Cluster.Forwarding;

/// <summary>Receives the response to a forwarded request.</summary>
public interface IResponseWriter
{
    /// <summary>Receives the status and headers. At least one call to <see cref="WriteAsync"/> follows.</summary>
    void Start(ForwardedResponse head);

    /// <summary>Receives a part of the body, which may be empty, and is valid until the call completes.</summary>
    ValueTask WriteAsync(ReadOnlyMemory<byte> body, CancellationToken cancellationToken);
}
