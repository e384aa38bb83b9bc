using Grpc.Core;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Following;

/// <summary>Sets a node's role before its data directory is opened, and runs a full resync if needed. Single use.</summary>
/// <param name="roles">The role.</param>
/// <param name="installer">Installs the snapshot.</param>
/// <param name="channels">The gRPC channels.</param>
/// <param name="files">The file system.</param>
/// <param name="time">The clock.</param>
/// <param name="log">The server log.</param>
internal sealed partial class ReplicaBootstrap(
    RoleStore roles, SnapshotInstaller installer, ClusterChannels channels, IFileSystem files, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>True during a full resync.</summary>
    public bool IsResyncing { get; private set; }

    /// <summary>Prepares the data directory.</summary>
    /// <param name="chooseRole">Maps the stored role to the new one.</param>
    /// <param name="findPrimary">Returns the current primary before each attempt; null if the node should open its existing data.</param>
    /// <param name="cancellationToken">Cancels the resync; the old data is kept.</param>
    /// <exception cref="Model.Errors.DataFolderException">The role file is corrupt.</exception>
    public async Task RunAsync(Func<NodeRole?, Task<NodeRole>> chooseRole, Func<Uri?> findPrimary, CancellationToken cancellationToken)
    {
        NodeRole? stored = roles.ReadStored();
        roles.Set(await chooseRole(stored is { IsInstalling: true } ? Install(stored) : stored).ConfigureAwait(false));
        IsResyncing = roles.Value is { NeedsResync: true } or { Follows: not null, Source: null };
        for (string? logged = null; IsResyncing;)
        {
            if (await TryResyncAsync(findPrimary(), cancellationToken).ConfigureAwait(false) is not { } failure)
            {
                IsResyncing = false;
                return;
            }

            if (failure != logged)
            {
                LogFailed(log, logged = failure);
            }

            await Task.Delay(RetryDelay, time, cancellationToken).ConfigureAwait(false);
        }
    }

    // Returns null when done, or the reason to retry.
    private async Task<string?> TryResyncAsync(Uri? primary, CancellationToken cancellationToken)
    {
        if (primary is null)
        {
            if (roles.Value.Source is null)
            {
                return "No primary is known.";
            }

            files.DeleteDirectory(installer.Incoming);
            roles.Change(role => role with { NeedsResync = false });
            return null;
        }

        try
        {
            roles.Set(await ReceiveAsync(primary, cancellationToken).ConfigureAwait(false));
        }
        catch (Exception failure) when (failure is RpcException or IOException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            files.DeleteDirectory(installer.Incoming); // it may have filled the disk
            return failure is RpcException call ? CallFailure.Describe(primary, call) : failure.Message;
        }

        Install(roles.Value);
        return null;
    }

    private async Task<NodeRole> ReceiveAsync(Uri primary, CancellationToken cancellationToken)
    {
        var client = new Protocol.Following.FollowingClient(channels.To(primary));
        RoleReply source = await client.ShowRoleAsync(new ShowRoleRequest(), cancellationToken: cancellationToken).ConfigureAwait(false);
        if (!source.LogsState)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, PeerRelease.Describe(primary.Authority)));
        }

        LogStarted(log, primary.Authority);
        using AsyncServerStreamingCall<CopyPart> call = client.Copy(new CopyRequest { LogsState = true }, cancellationToken: cancellationToken);
        using var receiver = new SnapshotReceiver(files, installer.Incoming);
        CopyPart copy = await receiver.RunAsync(call.ResponseStream, cancellationToken).ConfigureAwait(false);
        NodeRole former = roles.Value;
        return new NodeRole
        {
            Term = Math.Max(former.Term, source.Term),
            Log = NodeId.Create().ToString(),
            Follows = primary.ToString(),
            Source = copy.Log.Length > 0 ? copy.Log : source.Log,
            Places = Messages.ToPositions(copy.Ends),
            CompleteThrough = Messages.ToTime(copy.CompleteThroughNs),
            Followers = former.Followers,
            IsCatchingUp = true,
            IsInstalling = true,
            KeepsFormer = former.KeepsFormer || (copy.IsCorrupt && former.Source is not null),
        };
    }

    private NodeRole Install(NodeRole role)
    {
        installer.Install();
        if (role.KeepsFormer)
        {
            LogKept(log, installer.Former);
        }
        else
        {
            files.DeleteDirectory(installer.Former);
        }

        roles.Set(role with { IsInstalling = false, KeepsFormer = false });
        return roles.Value;
    }

    [LoggerMessage(1, LogLevel.Information, "Full resync: copying the data of {Address}")]
    private static partial void LogStarted(ILogger logger, string address);

    [LoggerMessage(2, LogLevel.Warning, "The full resync failed and is retried every second. {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);

    [LoggerMessage(3, LogLevel.Warning, "The data that this node held before the full resync is kept in the data directory {Folder}")]
    private static partial void LogKept(ILogger logger, string folder);
}
