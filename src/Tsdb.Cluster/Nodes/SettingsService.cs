using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Nodes;

/// <summary>Serves this node's settings and usage to other nodes. Safe for concurrent use.</summary>
internal sealed class SettingsService(SettingsSync settings, ISettingsHost host) : Board.BoardBase
{
    private readonly ConditionalWeakTable<IReadOnlyList<ClusterSetting>, ShownSettings> _shown = []; // cached, since a standby polls them

    /// <inheritdoc/>
    public override Task<ShownSettings> ShowSettings(KnownSettings request, ServerCallContext context)
    {
        if (!settings.AreIntact())
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "This node has lost data, or has not checked its data yet."));
        }

        ShownSettings shown = _shown.GetValue(host.Settings, Show);
        return Task.FromResult(shown.Digest == request.Digest ? new ShownSettings { Digest = shown.Digest } : shown);
    }

    /// <inheritdoc/>
    public override Task<Usage> ShowUsage(ShowUsageRequest request, ServerCallContext context) =>
        Task.FromResult(new Usage { File = ByteString.CopyFrom(host.ReadUsage()) });

    /// <inheritdoc/>
    public override Task<Usage> ShowTokenUse(ShowUsageRequest request, ServerCallContext context) =>
        Task.FromResult(new Usage { File = ByteString.CopyFrom(host.ReadTokenUse()) });

    private static ShownSettings Show(IReadOnlyList<ClusterSetting> settings)
    {
        var shown = new ShownSettings { Settings = { settings.ToDictionary(setting => setting.Name, setting => new Values { Texts = { setting.Values } }) } };
        shown.Digest = ByteString.CopyFrom(SHA256.HashData(shown.ToByteArray()));
        return shown;
    }
}
