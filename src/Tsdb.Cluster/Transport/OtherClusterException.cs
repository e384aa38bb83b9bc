using System.Security.Authentication;

namespace Tsdb.Cluster.Transport;

/// <summary>The peer's certificate is not valid in this node's cluster.</summary>
internal sealed class OtherClusterException() : AuthenticationException("The peer's certificate is not valid in this cluster.");
