using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Security;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Membership;

/// <summary>Fences a founder whose old cluster was down while <see cref="FoundingGuard"/> listened, and dials it later. Safe for concurrent use.</summary>
/// <remarks>Another cluster cannot be authenticated, so no caller can fence an established cluster, which has had three members, or is a week old.</remarks>
/// <param name="member">This member.</param>
/// <param name="files">The file system.</param>
internal sealed partial class FounderFence(MemberContext member, IFileSystem files)
{
    private const string FileName = "contested";
    private const int EstablishedMembers = 3;
    private const string ForeignCluster = "This node has created a new cluster (--cluster-init), but another cluster treats it as a member. "
        + "To replace that member, remove it there, and join this server with an empty data directory, --cluster-join and --cluster-token.";

    private static readonly TimeSpan EstablishedAge = TimeSpan.FromDays(7);
    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(10);

    private readonly ClusterDirectory _folder = new(files, member.Options.DataDirectory);
    private readonly Lock _gate = new(); // held while the file is written
    private volatile StrongBox<long>? _dialedAt;
    private volatile bool _isContested;
    private volatile bool _isFounding;

    /// <summary>True once a node of another cluster has dialed. Only the operator ends that: the other cluster may just be down again.</summary>
    public bool IsContested => _isContested;

    /// <summary>Why this node must not serve; null if it may.</summary>
    public string? Reason => _isContested
        ? $"{ForeignCluster} To keep the new cluster instead, stop the old one, delete {_folder.PathOf(FileName)}, and restart this server."
        : _dialedAt is { } dialed && member.Map.LastNumber.Value <= 1 && member.Time.GetElapsedTime(dialed.Value) < DialTimeout ? ForeignCluster : null;

    private bool IsNewFounder => (_isFounding || member.SelfIn(member.Map) is { Number.Value: 1 }) && member.Map.LastNumber.Value < EstablishedMembers
        && member.Time.GetUtcNow() - member.Node.Identity.Authority.Created < EstablishedAge;

    /// <summary>Checks that no earlier run was fenced.</summary>
    /// <param name="isFounding">True if this run founds the cluster.</param>
    /// <exception cref="ClusterException">One was.</exception>
    public void Open(bool isFounding)
    {
        _isFounding = isFounding;
        _isContested = files.FileExists(_folder.PathOf(FileName));
        if (Reason is { } reason)
        {
            throw new ClusterException(reason);
        }
    }

    /// <summary>Notes the start of a Raft peer's handshake, which a slow peer may not complete. A sole member expects none.</summary>
    public void NoteDialed()
    {
        if (member.Map.LastNumber.Value <= 1 && (_isFounding || IsNewFounder))
        {
            if (Reason is null)
            {
                LogFenced(member.Log, ForeignCluster);
            }

            _dialedAt = new StrongBox<long>(member.Time.GetTimestamp());
        }
    }

    /// <summary>Notes the certificate of a Raft peer.</summary>
    public void NoteCaller(X509Certificate? certificate)
    {
        lock (_gate)
        {
            if (_isContested || certificate is null || !IsNewFounder || !member.Node.Identity.Authority.IsOfAnotherCluster(certificate))
            {
                return;
            }

            try
            {
                _folder.Write(FileName, ForeignCluster + "\n");
            }
            catch (IOException)
            {
                // After a restart, the next call fences it again.
            }

            _isContested = true;
            LogFenced(member.Log, Reason!);
        }
    }

    [LoggerMessage(22, LogLevel.Error, "Writes are rejected. {Reason}")]
    private static partial void LogFenced(ILogger logger, string reason);
}
