using System.Buffers.Binary;
using System.IO.Hashing;
using Tsdb.Model.Placement;
using Tsdb.Storage.Schema;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Retention;

/// <summary>Notices that the retention policies of a sharded cluster went back in time, because their group was restored or reverted.</summary>
/// <remarks>A revision is a count of changes and a hash of the policies, both u64 BE. The catalog has one, and each group records the last seen.</remarks>
internal static class PolicyRevisions
{
    private static readonly StateRecord Current = new(StateKind.PolicyRevision, TenantId.Default, "current"u8.ToArray(), null);
    private static readonly StateRecord Seen = Current with { Key = "seen"u8.ToArray(), Shard = null };

    /// <summary>Returns the catalog's revision at the last <see cref="Advance"/>.</summary>
    public static byte[] Of(StateLog state) => state.Find(Current.Kind, Current.Tenant, Current.Key) ?? new byte[16];

    /// <summary>On the primary that keeps the catalog, under the state log's lock: brings its revision up to date, and returns it.</summary>
    public static byte[] Advance(StateLog state, SchemaState schema)
    {
        ulong hash = PolicyRetention.FiniteIn(schema).Aggregate(
            0UL, (sum, limit) => sum + XxHash3.HashToUInt64(RetentionFile.KeyOf(limit.Scope), seed: limit.Policy.DurationNs ^ (long)limit.Policy.Data));
        byte[] revision = [.. Of(state)];
        if (BinaryPrimitives.ReadUInt64BigEndian(revision.AsSpan(8)) != hash || CountOf(revision) == 0)
        {
            BinaryPrimitives.WriteUInt128BigEndian(revision, new UInt128(CountOf(revision) + 1, hash));
            state.Write(Current with { Value = revision });
        }

        return revision;
    }

    /// <summary>Returns the last revision that this group saw; empty while the policies await confirmation; null if there is none.</summary>
    public static byte[]? LastSeen(StateLog state) => state.Find(Seen.Kind, Seen.Tenant, Seen.Key);

    /// <summary>Returns true if a revision is the one last seen, or a later one.</summary>
    public static bool Follows(byte[] revision, byte[]? seen) => seen is null || CountOf(revision) > CountOf(seen) || revision.SequenceEqual(seen);

    /// <summary>On a group's primary: replaces what <see cref="LastSeen"/> returns.</summary>
    public static void Record(StateLog state, byte[]? seen) => state.Write(Seen with { Value = seen });

    private static ulong CountOf(byte[] revision) => BinaryPrimitives.ReadUInt64BigEndian(revision);
}
