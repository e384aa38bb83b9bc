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
    public static IEqualityComparer<StateRecord> ByKey { get; } = new KeyComparer();

    /// <summary>The virtual shard with which it moves, the same in every record of its key; null if it stays in its shard group.</summary>
    public VirtualShard? Shard { get; init; } = default(VirtualShard);

    public StateRecord AsRemoval() => this with { Value = null };

    /// <summary>Returns true if it moves with one of some virtual shards.</summary>
    public bool IsIn(ShardSet shards) => Shard is { } shard && shards.Contains(shard);

    // EqualityComparer.Create would be compiled into the native executable for each of 2,000 reference types.
    private sealed class KeyComparer : IEqualityComparer<StateRecord>
    {
        public bool Equals(StateRecord? x, StateRecord? y) => (x!.Kind, x.Tenant) == (y!.Kind, y.Tenant) && BytesComparer.Instance.Equals(x.Key, y.Key);

        public int GetHashCode(StateRecord obj) => HashCode.Combine(obj.Tenant, BytesComparer.Instance.GetHashCode(obj.Key));
    }
}
