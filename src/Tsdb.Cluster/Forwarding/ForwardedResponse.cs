namespace Tsdb.Cluster.Forwarding;

/// <summary>The status and headers of the response to a forwarded request.</summary>
/// <param name="Status">The HTTP status.</param>
/// <param name="Headers">All headers.</param>
/// <param name="IsFailover">True if a failover caused the error.</param>
public sealed record ForwardedResponse(int Status, IReadOnlyList<KeyValuePair<string, string>> Headers, bool IsFailover);
