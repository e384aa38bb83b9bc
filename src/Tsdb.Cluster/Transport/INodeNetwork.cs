using System.Net;
using Grpc.Core;
using Tsdb.Cluster.Security;

namespace Tsdb.Cluster.Transport;

/// <summary>A transport between nodes that replaces sockets, as in a simulation. Safe for concurrent use.</summary>
internal interface INodeNetwork
{
    /// <summary>Returns the call invoker from one node to another.</summary>
    /// <param name="caller">The calling node.</param>
    /// <param name="node">The address of the called node.</param>
    CallInvoker Connect(NodeIdentity caller, Uri node);

    /// <summary>Makes a node's services reachable.</summary>
    /// <param name="node">The listening node.</param>
    /// <param name="endpoint">Its endpoint.</param>
    /// <param name="services">Its gRPC services.</param>
    /// <returns>The node's address.</returns>
    Uri Listen(NodeIdentity node, IPEndPoint endpoint, IReadOnlyList<object> services);
}
