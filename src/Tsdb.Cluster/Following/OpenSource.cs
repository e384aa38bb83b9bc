using Tsdb.Embedded;
using Tsdb.Storage.Replication;

namespace Tsdb.Cluster.Following;

/// <summary>An open database that others may follow.</summary>
/// <param name="Database">The database.</param>
/// <param name="Followers">Who follows it.</param>
internal sealed record OpenSource(TimeSeriesDatabase Database, KnownFollowers Followers)
{
    /// <summary>Its WAL.</summary>
    public WalSource Wal { get; } = Database.Storage.Log;

    /// <summary>Lets writes wait for followers; null when they wait for none.</summary>
    public InSyncReplicas? Copies { get; init; }
}
