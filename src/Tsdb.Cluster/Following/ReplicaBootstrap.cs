using Grpc.Core;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;

namespace Tsdb.Cluster.Following;

/// <summary>Sets a node's role before its data directory is opened, and runs a full resync if needed. Single use.</summary>
/// <param name="roles">The role.</param>
/// <param name="directory">The data directory.</param>
/// <param name="channels">The gRPC channels.</param>
/// <param name="files">The file system.</param>
/// <param name="time">The clock.</param>
/// <param name="log">The server log.</param>
internal sealed partial class ReplicaBootstrap(
    RoleStore roles, DataDirectory directory, ClusterChannels channels, IFileSystem files, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly SnapshotInstaller _installer = new(files, directory);
    private readonly ResyncSpace _space = new(files, directory, time);

    /// <summary>Raised when <see cref="Obstacle"/> may have changed.</summary>
    public event Action? ObstacleChanged;

    /// <summary>The disk space that a full resync waits for, and the remedy; null if it waits for none.</summary>
    public string? Obstacle { get; private set; }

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
        stored = stored is { IsInstalling: true } ? await InstallAsync(stored, cancellationToken).ConfigureAwait(false) : stored;
        roles.Set(await chooseRole(stored).ConfigureAwait(false));
        IsResyncing = roles.Value is { NeedsResync: true } or { Follows: not null, Source: null };
        for (string? logged = null; IsResyncing;)
        {
            if (await TryResyncAsync(findPrimary(), cancellationToken).ConfigureAwait(false) is not { } failure)
            {
                IsResyncing = false;
                return;
            }

            if (failure != logged && failure != Obstacle)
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

            _installer.Discard();
            Report(obstacle: null);
            roles.Change(role => role with { NeedsResync = false });
            return null;
        }

        try
        {
            if (await TryReceiveAsync(primary, cancellationToken).ConfigureAwait(false) is not { } received)
            {
                return Obstacle;
            }

            roles.Set(received);
        }
        catch (Exception failure) when (failure is RpcException or IOException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            _installer.Discard();
            Report(obstacle: null);
            return failure is RpcException call ? CallFailure.Describe(primary, call) : failure.Message;
        }

        await InstallAsync(roles.Value, cancellationToken).ConfigureAwait(false);
        return null;
    }

    // Returns null if there is an obstacle.
    private async Task<NodeRole?> TryReceiveAsync(Uri primary, CancellationToken cancellationToken)
    {
        var client = new Protocol.Following.FollowingClient(channels.To(primary));
        RoleReply source = await client.ShowRoleAsync(new ShowRoleRequest { WantsSize = true }, cancellationToken: cancellationToken).ConfigureAwait(false);
        _installer.Discard(); // of an earlier run
        if (Report(_space.FindObstacle(source.StoredBytes)))
        {
            return null;
        }

        LogStarted(log, primary.Authority);
        CopyPart copy = await CopyAsync(client, source.StoredBytes, cancellationToken).ConfigureAwait(false);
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

    private async Task<CopyPart> CopyAsync(Protocol.Following.FollowingClient client, long sourceBytes, CancellationToken cancellationToken)
    {
        var request = new CopyRequest { NewestManifest = (uint)ManifestFile.Newest };
        using AsyncServerStreamingCall<CopyPart> call = client.Copy(request, cancellationToken: cancellationToken);
        var receiver = new SnapshotReceiver(files, directory);
        try
        {
            using (receiver)
            {
                return await receiver.RunAsync(call.ResponseStream, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (IOException failure) when (files.IsDiskFull(failure))
        {
            _installer.Discard();
            _space.RecordFailure(sourceBytes, receiver.WrittenBytes, failure.Message);
            throw;
        }
    }

    // Returns true if there is an obstacle. It is logged once, although its figures change.
    private bool Report(string? obstacle)
    {
        if (obstacle is not null && Obstacle is null)
        {
            LogObstacle(log, obstacle);
        }

        Obstacle = obstacle;
        ObstacleChanged?.Invoke();
        return obstacle is not null;
    }

    private async Task<NodeRole> InstallAsync(NodeRole role, CancellationToken cancellationToken)
    {
        long keptBytes = role.KeepsFormer ? _installer.BytesToKeep : 0;
        while (Report(_space.FindObstacleToKeeping(keptBytes)))
        {
            await Task.Delay(RetryDelay, time, cancellationToken).ConfigureAwait(false);
        }

        _installer.Install(role.KeepsFormer);
        if (role.KeepsFormer)
        {
            LogKept(log, _installer.Former);
        }

        roles.Set(role with { IsInstalling = false, KeepsFormer = false });
        return roles.Value;
    }

    [LoggerMessage(1, LogLevel.Information, "Full resync: copying the data of {Address}")]
    private static partial void LogStarted(ILogger logger, string address);

    [LoggerMessage(2, LogLevel.Warning, "The full resync failed and will be retried. {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);

    [LoggerMessage(3, LogLevel.Warning, "The data that this node held before the full resync is kept in the data directory {Folder}")]
    private static partial void LogKept(ILogger logger, string folder);

    [LoggerMessage(5, LogLevel.Error, "The full resync does not fit: {Obstacle}")]
    private static partial void LogObstacle(ILogger logger, string obstacle);
}
