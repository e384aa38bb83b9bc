using Tsdb.Model.Placement;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.State;

/// <summary>Sets or removes one value of the state. The last record of a kind, tenant and key wins, so applying records again is harmless.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="Tenant">The tenant, with which it is deleted.</param>
/// <param name="Key">The key; never modified.</param>
/// <param name="Value">The value, never modified; null for a removal.</param>
internal sealed record StateRecord(StateKind Kind, TenantId Tenant, byte[] Key, byte[]? Value)
{
    /// <summary>Compares kind, tenant and key.</summary>
    public static IEqualityComparer<StateRecord> ByKey { get; } = EqualityComparer<StateRecord>.Create(
        (one, other) => (one!.Kind, one.Tenant) == (other!.Kind, other.Tenant) && BytesComparer.Instance.Equals(one.Key, other.Key),
        record => HashCode.Combine(record.Tenant, BytesComparer.Instance.GetHashCode(record.Key)));

    /// <summary>The virtual shard with which it moves, the same in every record of its key; null if it stays in its shard group.</summary>
    public VirtualShard? Shard { get; init; } = default(VirtualShard);

    public StateRecord AsRemoval() => this with { Value = null };

    /// <summary>Returns true if it moves with one of some virtual shards.</summary>
    public bool IsIn(ShardSet shards) => Shard is { } shard && shards.Contains(shard);
}
