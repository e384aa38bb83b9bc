using System.Net;

namespace Tsdb.Cluster.Forwarding;

/// <summary>The request line and headers of a client request that is forwarded to the primary.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Target">Path and query.</param>
/// <param name="Headers">The headers that describe the caller, the body or the expected response.</param>
public sealed record ForwardedRequest(string Method, string Target, IReadOnlyList<KeyValuePair<string, string>> Headers)
{
    /// <summary>The length of the body; null if it is unknown.</summary>
    public long? ContentLength { get; init; }

    /// <summary>The time at which the forwarding node received the request, in Unix nanoseconds.</summary>
    public long? ReceivedNs { get; init; }

    /// <summary>The client's address; null for a Unix socket.</summary>
    public IPAddress? Client { get; init; }
}
