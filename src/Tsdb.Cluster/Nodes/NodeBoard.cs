using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster.Nodes;

/// <summary>
/// Brings settings that change while servers run, such as tokens, to the other servers at once, and asks them what was used. Safe for concurrent use.
/// </summary>
/// <param name="host">This server; null for a node that is no server.</param>
/// <param name="channels">Calls the others.</param>
/// <param name="time">The clock.</param>
internal sealed class NodeBoard(IBoardHost? host, ClusterChannels channels, TimeProvider time)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5); // whoever is silent for longer asks for the settings when it is back

    private readonly Lock _gate = new(); // held while settings are adopted
    private long _version; // of the map whose settings were adopted last
    private ByteString _digest = ByteString.Empty; // of those that the followed server showed last

    /// <summary>Lets the settings of a decided map hold here, unless later ones do.</summary>
    public void Hear(ShardMap map)
    {
        lock (_gate)
        {
            if (map.Version > _version)
            {
                host?.Adopt(map.Settings);
                _version = map.Version;
            }
        }
    }

    /// <summary>Completes when the settings of a decided map hold at each of some nodes that answers.</summary>
    public Task PostAsync(ShardMap map, IEnumerable<Uri> nodes, CancellationToken cancellationToken)
    {
        var notice = new Notice { Map = ByteString.CopyFrom(ShardMapFormat.Write(map)) };
        return Task.WhenAll(nodes.Select(node => TryCallAsync(node, (board, options) => board.PostAsync(notice, options), cancellationToken)));
    }

    /// <summary>Takes over the settings of the followed node, if that answers. One caller at a time.</summary>
    public async Task FollowAsync(Uri node, CancellationToken cancellationToken)
    {
        var known = new KnownSettings { Digest = _digest };
        ShownSettings? shown = await TryCallAsync(node, (board, options) => board.ShowSettingsAsync(known, options), cancellationToken).ConfigureAwait(false);
        if (shown is not null && shown.Digest != _digest)
        {
            host?.Adopt([.. shown.Settings.Select(setting => new ClusterSetting(setting.Key, setting.Value.Texts))]);
            _digest = shown.Digest;
        }
    }

    /// <summary>What was used of a node; null when it does not answer.</summary>
    public async Task<byte[]?> ReadUsageAsync(Uri node, CancellationToken cancellationToken) =>
        (await TryCallAsync(node, (board, options) => board.ShowUsageAsync(new(), options), cancellationToken).ConfigureAwait(false))?.File.ToByteArray();

    private async Task<T?> TryCallAsync<T>(Uri node, Func<Board.BoardClient, CallOptions, AsyncUnaryCall<T>> call, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            var options = new CallOptions(deadline: (time.GetUtcNow() + Patience).UtcDateTime, cancellationToken: cancellationToken);
            return await call(new Board.BoardClient(channels.To(node)), options).ConfigureAwait(false);
        }
        catch (RpcException)
        {
            return null;
        }
    }
}
