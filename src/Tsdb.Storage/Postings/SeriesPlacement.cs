using System.Buffers;
using System.IO.Hashing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;

namespace Tsdb.Storage.Postings;

/// <summary>Maps a label set to its shard. Part of the file formats and of placement: never changes meaning.</summary>
internal static class SeriesPlacement
{
    private const int StackBytes = 1024;

    /// <summary>
    /// A label set's own virtual shard: XxHash3 (64 bits, seed 0) of its canonical bytes without the <c>__name__</c> label, modulo
    /// <see cref="VirtualShard.Count"/>.
    /// </summary>
    public static VirtualShard VirtualShardOf(ReadOnlySpan<byte> canonicalLabels)
    {
        int nameStart = FindMetricName(canonicalLabels, out int nameEnd);
        ulong hash = nameStart switch
        {
            < 0 => XxHash3.HashToUInt64(canonicalLabels),
            0 => XxHash3.HashToUInt64(canonicalLabels[nameEnd..]),
            _ => HashAround(canonicalLabels, nameStart, nameEnd),
        };
        return new VirtualShard((ushort)(hash % VirtualShard.Count));
    }

    /// <summary>The virtual shard of a label set in a placement.</summary>
    public static VirtualShard VirtualShardOf(ReadOnlySpan<byte> canonicalLabels, RowPlacement placement) =>
        placement.IsBySeries || !FollowsRow(canonicalLabels)
            ? VirtualShardOf(canonicalLabels)
            : placement.Choose(VirtualShardOf(canonicalLabels), VirtualShardOfRow(canonicalLabels));

    /// <summary>The writer shard of a series, which is the same for all fields of a row.</summary>
    public static int ShardOf(ReadOnlySpan<byte> canonicalLabels, int shardCount)
    {
        if (shardCount == 1)
        {
            return 0;
        }

        VirtualShard virtualShard = FollowsRow(canonicalLabels) ? VirtualShardOfRow(canonicalLabels) : VirtualShardOf(canonicalLabels);
        return ShardOf(virtualShard, shardCount);
    }

    /// <summary>The writer shard of the series of a virtual shard that do not follow their row. Up to release 0.6.0, none did.</summary>
    public static int ShardOf(VirtualShard virtualShard, int shardCount) => virtualShard.Value % shardCount;

    /// <summary>Returns true if a series differs from the other fields of its row in more than its name, and so has a virtual shard of its own.</summary>
    public static bool FollowsRow(ReadOnlySpan<byte> canonicalLabels) => SeriesNamespace.KindOf(canonicalLabels) == NamespaceKind.Typed
        || (canonicalLabels.IndexOf(SchemaNames.FieldLabelUtf8) >= 0
            && !CanonicalLabels.ValueOf(SeriesNamespace.AsWritten(canonicalLabels), SchemaNames.FieldLabelUtf8).IsEmpty);

    // That of the labels that all fields of the row share, as the tenant's main namespace would store them.
    private static VirtualShard VirtualShardOfRow(ReadOnlySpan<byte> canonicalLabels)
    {
        Span<byte> shared = canonicalLabels.Length <= StackBytes ? stackalloc byte[canonicalLabels.Length] : new byte[canonicalLabels.Length];
        int length = SeriesNamespace.CopyToMain(canonicalLabels, shared, static name => !IsOfField(name));
        return VirtualShardOf(shared[..length]);
    }

    private static bool IsOfField(ReadOnlySpan<byte> name) => name.SequenceEqual(SchemaNames.FieldLabelUtf8) || ColocatedCopies.IsOwn(name);

    // Returns the offset of the metric name label, or -1. It is almost always first, because only uppercase letters and digits sort before it.
    private static int FindMetricName(ReadOnlySpan<byte> canonicalLabels, out int end)
    {
        ReadOnlySpan<byte> rest = canonicalLabels;
        int prefixBytes = SeriesNamespace.HaveOwner(canonicalLabels) ? SeriesNamespace.PrefixBytes : 0;
        while (!rest.IsEmpty)
        {
            int start = canonicalLabels.Length - rest.Length;
            ReadOnlySpan<byte> name = CanonicalLabels.TakeFirst(ref rest).Name;
            int order = name[Math.Min(prefixBytes, name.Length)..].SequenceCompareTo(LabelNames.MetricNameUtf8);
            if (order >= 0)
            {
                end = canonicalLabels.Length - rest.Length;
                return order == 0 ? start : -1;
            }
        }

        end = 0;
        return -1;
    }

    private static ulong HashAround(ReadOnlySpan<byte> canonicalLabels, int nameStart, int nameEnd)
    {
        int length = canonicalLabels.Length - (nameEnd - nameStart);
        byte[]? rented = length <= StackBytes ? null : ArrayPool<byte>.Shared.Rent(length);
        Span<byte> joined = rented ?? stackalloc byte[StackBytes];
        canonicalLabels[..nameStart].CopyTo(joined);
        canonicalLabels[nameEnd..].CopyTo(joined[nameStart..]);
        ulong hash = XxHash3.HashToUInt64(joined[..length]);
        if (rented is not null)
        {
            ArrayPool<byte>.Shared.Return(rented);
        }

        return hash;
    }
}
