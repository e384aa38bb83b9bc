using Tsdb.Embedded;
using Tsdb.Storage.Replication;

namespace Tsdb.Cluster.Following;

/// <summary>An open database that can serve as a replication source.</summary>
/// <param name="Database">The database.</param>
/// <param name="Retention">The WAL retained for its replicas.</param>
internal sealed record ReplicationSource(TimeSeriesDatabase Database, WalRetention Retention)
{
    public WalSource Wal { get; } = Database.Storage.Log;

    /// <summary>The replicas that writes wait for; null if writes wait for none.</summary>
    public InSyncReplicas? InSync { get; init; }
}
