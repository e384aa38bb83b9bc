using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Security;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;

namespace Tsdb.Cluster.Membership;

/// <summary>The shard maps that a member stores outside the Raft log. Not thread-safe.</summary>
/// <param name="folder">The cluster directory.</param>
/// <param name="files">The file system.</param>
internal sealed class StoredMaps(ClusterDirectory folder, IFileSystem files)
{
    private readonly string _peers = folder.PathOf("peers");
    private readonly string _recovery = folder.PathOf("recovery");
    private string[] _addresses = [];

    /// <summary>The map that a forced recovery starts a new Raft log with; null if none is pending.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    public ShardMap? Recovery => files.FileExists(_recovery) ? ShardMapFormat.Read(files.ReadWhole(_recovery), _recovery) : null;

    /// <summary>Reads the members known in the previous run, through which a node without a Raft log finds its cluster.</summary>
    public IReadOnlyList<Member> ReadPeers()
    {
        try
        {
            return files.FileExists(_peers) ? ShardMapFormat.Read(files.ReadWhole(_peers), _peers).Members : [];
        }
        catch (CorruptionException)
        {
            return []; // --cluster-join still names a member, and the file is rewritten after joining
        }
    }

    /// <summary>Stores the members of a map if their addresses have changed.</summary>
    public void SavePeers(ShardMap map)
    {
        string[] addresses = [.. map.Members.Select(member => member.Address)];
        if (!addresses.SequenceEqual(_addresses))
        {
            _addresses = addresses; // set first, so that a failing disk is not retried at every step
            files.Replace(_peers, ShardMapFormat.Write(map));
        }
    }

    /// <summary>Stores the map for a forced recovery at the next start; null once it is committed.</summary>
    public void SetRecovery(ShardMap? map)
    {
        if (map is null)
        {
            files.DeleteFile(_recovery);
            files.SyncDirectory(folder.Path);
        }
        else
        {
            files.Replace(_recovery, ShardMapFormat.Write(map));
        }
    }
}
