namespace Tsdb.Server.Clustering.Forwarding;

/// <summary>The request feature of a request that another node forwarded. Such a request is never forwarded again, and never local.</summary>
internal sealed class ForwardedFeature
{
    /// <summary>True once a failover has caused it to fail, so that the other node retries it.</summary>
    public bool MetFailover { get; set; }
}
