using System.Net;

namespace Tsdb.Cluster.Forwarding;

/// <summary>The head of a client's request on its way to the primary.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Target">Path and query.</param>
/// <param name="Headers">Those that describe the caller, the body or the wanted response.</param>
public sealed record ForwardedRequest(string Method, string Target, IReadOnlyList<KeyValuePair<string, string>> Headers)
{
    /// <summary>The length of the body; null if it is unknown.</summary>
    public long? ContentLength { get; init; }

    /// <summary>When the forwarding node received the request, in nanoseconds since 1970; null from release 0.2.0.</summary>
    public long? ReceivedNs { get; init; }

    /// <summary>The client's address; null for a Unix socket, and from release 0.2.0.</summary>
    public IPAddress? Client { get; init; }
}
