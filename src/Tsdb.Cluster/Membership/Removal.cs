using Grpc.Core;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Membership;

/// <summary>Finds out and remembers that this node was removed from its cluster. Safe for concurrent use.</summary>
/// <remarks>
/// The members send a removed node no more maps, so its own map still lists it, and their silence looks like a lost quorum. A forced recovery would then
/// create a second cluster. The file is <c>cluster/removed</c> (authoritative: docs/formats/cluster.md#cluster-directory).
/// </remarks>
/// <param name="member">This member.</param>
/// <param name="files">The file system.</param>
internal sealed partial class Removal(MemberContext member, IFileSystem files)
{
    /// <summary>What a removed node reports.</summary>
    public const string Reason = "This server was taken out of the cluster. A removed node cannot return with its data directory: "
        + "stop it, or start it with an empty one, --cluster-join and a new join token.";

    private const string FileName = "removed";

    private readonly ClusterDirectory _folder = new(files, member.Options.DataDirectory);
    private readonly Lock _gate = new(); // held while the file is written
    private bool _isLogged;

    /// <summary>True if this node's own map records its removal, as it does if this node requested it.</summary>
    public bool IsInMap => member.Map.Removed.Contains(member.Node.Identity.Id.Value);

    /// <summary>True if this run has learned of the removal.</summary>
    public bool IsKnown => IsInMap || member.Node.Channels.IsRevoked;

    private bool IsRecorded => files.FileExists(_folder.PathOf(FileName));

    /// <summary>Calls all members, each of which rejects a removed node. Takes 2.5 s if one is unreachable.</summary>
    public Task AskMembersAsync() => Task.WhenAll(
        member.Map.Members.Where(other => other.Id != member.Node.Identity.Id.Value).Select(other => AskAsync(other.Url)));

    /// <summary>Stops the startup of a removed node.</summary>
    /// <exception cref="ClusterException">This run or an earlier one has learned of the removal.</exception>
    public void ThrowIfRemoved()
    {
        RecordIfKnown();
        if (IsKnown || IsRecorded)
        {
            throw new ClusterException(Reason);
        }
    }

    /// <summary>Logs and stores a removal, so that the next start knows of it even if no member responds.</summary>
    public void RecordIfKnown()
    {
        lock (_gate)
        {
            if (!IsKnown || IsRecorded)
            {
                return;
            }

            if (!_isLogged && !IsInMap) // a node that leaves has its removal in its map, and keeps its data directory
            {
                _isLogged = true;
                LogRemoved(member.Log, Reason);
            }

            try
            {
                _folder.Write(FileName, "This server was removed from its cluster, and does not start with this data directory.\n");
            }
            catch (IOException)
            {
                // The next call retries, and the next start asks the members again.
            }
        }
    }

    // Any call would be rejected. This one has no effect, whereas a probe would report a primary that is still starting, and cause a failover.
    private async Task AskAsync(Uri address)
    {
        try
        {
            var client = new Protocol.Joining.JoiningClient(member.Node.Channels.To(address));
            DateTime deadline = (member.Time.GetUtcNow() + PeerMonitor.Timeout).UtcDateTime;
            await client.ShowAuthorityAsync(new ShowAuthorityRequest(), deadline: deadline).ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            member.Node.Channels.NoteFailure(failure);
        }
    }

    [LoggerMessage(23, LogLevel.Warning, "{Reason}")]
    private static partial void LogRemoved(ILogger logger, string reason);
}
