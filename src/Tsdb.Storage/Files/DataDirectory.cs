using System.Globalization;

namespace Tsdb.Storage.Files;

/// <summary>The paths within a data directory; see docs/operating/data-directory.md for the layout.</summary>
/// <param name="Path">The data directory.</param>
internal sealed record DataDirectory(string Path)
{
    /// <summary>The name of the file that holds space for a node on each of its volumes.</summary>
    public const string ReserveName = "disk.reserve";

    /// <summary>The file that a process locks while it has the directory open.</summary>
    public string LockFile => System.IO.Path.Combine(Path, "LOCK");

    /// <summary>The marker of a restore in progress. The directory is not a valid data directory while it exists.</summary>
    public string RestoreMarker => System.IO.Path.Combine(Path, "RESTORE");

    /// <summary>The file that ties the data of a cluster member to its replication state. Backups and snapshots omit it.</summary>
    public string DirectoryIdFile => System.IO.Path.Combine(Path, "DIRECTORY_ID");

    /// <summary>The file that names the storage tier, and this directory's holder in it.</summary>
    public string TierFile => System.IO.Path.Combine(Path, "TIER");

    /// <summary>The cache of tiered chunks, which is deleted at every start.</summary>
    public string TierCache => System.IO.Path.Combine(Path, "TIER_CACHE");

    /// <summary>The directory of the files that make a server a cluster node.</summary>
    public string Cluster => System.IO.Path.Combine(Path, "cluster");

    /// <summary>The snapshot that a full resync is receiving.</summary>
    public string Incoming => System.IO.Path.Combine(Cluster, "incoming");

    /// <summary>The blocks of that snapshot, on the volume where they will stay.</summary>
    public string IncomingBlocks => System.IO.Path.Combine(Blocks, "tmp-incoming");

    /// <summary>The files of that snapshot that have yet to be moved into place.</summary>
    public string Installing => System.IO.Path.Combine(Cluster, "installing");

    /// <summary>The data that a full resync has replaced, if it is kept. It is a data directory.</summary>
    public string Former => System.IO.Path.Combine(Cluster, "former");

    /// <summary>The directory of published blocks.</summary>
    public string Blocks => System.IO.Path.Combine(Path, "blocks");

    /// <summary>The directory where blocks not listed in the MANIFEST are kept for inspection.</summary>
    public string Quarantine => System.IO.Path.Combine(Path, "quarantine");

    /// <summary>The directory of snapshots, each a complete data directory.</summary>
    public string Snapshots => System.IO.Path.Combine(Path, "snapshots");

    /// <summary>The parent directory of the shards' WALs.</summary>
    public string Wal => System.IO.Path.Combine(Path, "wal");

    /// <summary>Returns the name under which a shard's WAL has its check file. It is outside the WAL directory, whose loss it must reveal.</summary>
    public string WalEndOf(int shard) => System.IO.Path.Combine(Path, string.Create(CultureInfo.InvariantCulture, $"WAL-{shard:D4}"));

    /// <summary>Returns true for the name of a shard's WAL directory.</summary>
    public static bool IsWalShard(string name) => name.Length == 4 && name.StartsWith("00", StringComparison.Ordinal) && name.All(char.IsAsciiDigit);

    /// <summary>Returns the WAL directory of a shard.</summary>
    public string WalOf(int shard) => System.IO.Path.Combine(Wal, shard.ToString("D4", CultureInfo.InvariantCulture));
}
