namespace Tsdb.AspNetCore.Transport;

/// <summary>Marks a request that another node forwarded. Such a request is never forwarded again, and never treated as local.</summary>
internal sealed class ForwardedFeature
{
    /// <summary>True if the request failed because of a failover, so that the forwarding node retries it.</summary>
    public bool IsFailover { get; set; }
}
