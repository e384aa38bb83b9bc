using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Cluster.Following;

/// <summary>Compares a node's newly opened data with its replication state, to detect data loss and recover the exact position.</summary>
/// <param name="files">The file system.</param>
/// <param name="directory">The data directory.</param>
/// <param name="node">This node.</param>
/// <param name="wal">Its WAL.</param>
internal sealed class StartupCheck(IFileSystem files, DataDirectory directory, NodeId node, WalSource wal)
{
    /// <summary>Returns the updated role. A member is never the primary after a start: it must be elected again.</summary>
    public NodeRole Run(NodeRole role) => Compare(role, mayLackEnd: false);

    /// <summary>
    /// Like <see cref="Run"/>, for a standby pair, whose primary continues in a new term. A primary that never had a standby ignores data loss, since no other
    /// copy exists.
    /// </summary>
    public NodeRole RunInPair(NodeRole role)
    {
        role = Compare(role, mayLackEnd: role.Follows is null); // the standby returns the records that its primary lacks
        return role.Follows is null ? role with { Source = null, Places = [], DataLoss = role.Followers.Count > 0 ? role.DataLoss : null } : role;
    }

    private NodeRole Compare(NodeRole role, bool mayLackEnd)
    {
        WalPosition[] ends = wal.Recovered.Ends;
        role = role with
        {
            DataLoss = role.DataLoss ?? FindLoss(role, ends, mayLackEnd),
            LostFiles = wal.Recovered.LostFiles.Now,
            DirectoryId = WriteId(role.DirectoryId),
            Synced = null,
        };
        role = role.OwnsSource(node) ? role.EndTerm(node, ends) : WithMarkedPosition(role);
        if (role.Trail.Count == 0)
        {
            // A full resync was just installed, so the local WAL holds nothing after the snapshot.
            // The current ends could straddle the markers that the startup is still syncing.
            return role with { Trail = [new WalMapping(role.Source!, role.Places, ends.Length == wal.Ends.Length ? ends : wal.Ends) { Term = role.Term }] };
        }

        return ends.Length == wal.Ends.Length
            ? role
            : role with { Trail = [.. role.Trail.TakeLast(1).Select(mapping => mapping with { Own = [], IsOwn = false })] }; // resharding discarded the WAL
    }

    private string? FindLoss(NodeRole role, WalPosition[] ends, bool mayLackEnd) =>
        role.DirectoryId is { } id && ReadId() != id ? $"the data in {directory.Path} was deleted or replaced"
        : role.DirectoryId is not null && wal.Recovered.LostFiles.Earlier > role.LostFiles ? "an interrupted start found a corrupt WAL segment or state file"
        : (mayLackEnd ? wal.Recovered.LossBeforeEnd : wal.Recovered.Loss)
            ?? (WalMapping.IsBeyond(role.Synced ?? [], ends) ? "the WAL is shorter than what was written to it" : null);

    private string? ReadId() => files.FileExists(directory.DirectoryIdFile) ? Text.UTF8.GetString(files.ReadWhole(directory.DirectoryIdFile)).Trim() : null;

    // Replaced data gets a new id, so that a crash before the role is written does not hide the loss.
    private string WriteId(string? expected)
    {
        if (expected is not null && ReadId() == expected)
        {
            return expected;
        }

        string id = NodeId.Create().ToString();
        files.Replace(directory.DirectoryIdFile, Text.UTF8.GetBytes(id + "\n"));
        return id;
    }

    // The role is saved once per second; the position markers in the WAL are as recent as the last acknowledgment.
    private NodeRole WithMarkedPosition(NodeRole role)
    {
        if (role.IsCatchingUp || role.Trail is not [.., var last] || last.Source != role.Source)
        {
            return role;
        }

        IReadOnlyList<WalPosition> places = PositionMarkers.Recover(wal.Recovered)
            .Select(bytes => Followed.Parser.ParseFrom(bytes))
            .Where(marked => marked.Log == role.Source)
            .Select(marked => Messages.ToPositions(marked.Places))
            .Aggregate(last.Theirs, (furthest, marked) => WalMapping.IsReached(furthest, marked) ? marked : furthest);
        return places.SequenceEqual(last.Theirs) ? role : role with { Places = places, Trail = WalMapping.Add(role.Trail, last with { Theirs = places }) };
    }
}
