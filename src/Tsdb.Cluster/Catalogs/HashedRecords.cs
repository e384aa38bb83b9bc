using Tsdb.Storage.State;

namespace Tsdb.Cluster.Catalogs;

/// <summary>The state records of one kind, with the hash that spares sending them again.</summary>
internal sealed record HashedRecords(ulong Hash, StateRecord[] Records)
{
    public static HashedRecords None { get; } = new(0, []);
}
