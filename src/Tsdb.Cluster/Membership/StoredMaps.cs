using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Security;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;

namespace Tsdb.Cluster.Membership;

/// <summary>The shard maps that a member stores outside the Raft log. Changes must not be concurrent.</summary>
/// <param name="folder">The cluster directory.</param>
/// <param name="files">The file system.</param>
internal sealed class StoredMaps(ClusterDirectory folder, IFileSystem files)
{
    private readonly string _peers = folder.PathOf("peers");
    private readonly string _recovery = folder.PathOf("recovery");
    private volatile ShardMap? _last;

    /// <summary>The map that a forced recovery starts a new Raft log with; null if none is pending.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    public ShardMap? Recovery => files.FileExists(_recovery) ? ShardMapFormat.Read(files.ReadWhole(_recovery), _recovery) : null;

    /// <summary>The last stored map, with which a member finds its cluster, or starts without a quorum. Release 0.3.0 stored no settings in it.</summary>
    public ShardMap Last => _last ??= ReadLast();

    /// <summary>Stores a committed map with its settings, if it is newer.</summary>
    public void Save(ShardMap map)
    {
        if (map.Version > Last.Version || (map.Version == Last.Version && map.Settings.Length > Last.Settings.Length))
        {
            files.Replace(_peers, ShardMapFormat.Write(map));
            _last = map;
        }
    }

    /// <summary>Stores the map of a forced recovery, which a start resumes; null once it is committed.</summary>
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

    private ShardMap ReadLast()
    {
        try
        {
            return files.FileExists(_peers) ? ShardMapFormat.Read(files.ReadWhole(_peers), _peers) : ShardMap.Empty;
        }
        catch (CorruptionException)
        {
            return ShardMap.Empty; // --cluster-join still names a member, and the file is rewritten after joining
        }
    }
}
