using Tsdb.Embedded;

namespace Tsdb.Cluster.Following;

/// <summary>An open database that others may follow.</summary>
/// <param name="Database">The database.</param>
/// <param name="Followers">Who follows it.</param>
internal sealed record OpenSource(TimeSeriesDatabase Database, KnownFollowers Followers)
{
    /// <summary>Lets writes wait for followers; null when they wait for none.</summary>
    public InSyncReplicas? Copies { get; init; }
}
