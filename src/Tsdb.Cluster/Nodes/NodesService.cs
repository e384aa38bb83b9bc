using Grpc.Core;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Nodes;

/// <summary>Serves the status probes of other nodes.</summary>
internal sealed class NodesService(LocalNode local, PeerMonitor peers, SettingsSync settings) : Protocol.Nodes.NodesBase
{
    /// <inheritdoc/>
    public override async Task<Node> Greet(Node request, ServerCallContext context)
    {
        peers.Receive(request);
        if (request.AwaitSettings > settings.Version)
        {
            await settings.RefreshAsync(context.CancellationToken).ConfigureAwait(false);
        }

        return local.Describe();
    }
}
