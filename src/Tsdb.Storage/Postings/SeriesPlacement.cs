using System.Buffers;
using System.IO.Hashing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Storage.Postings;

/// <summary>Maps a label set to its shard. Part of the file formats and of placement: never changes meaning.</summary>
internal static class SeriesPlacement
{
    private const int StackBytes = 1024;

    /// <summary>
    /// The virtual shard of a label set: XxHash3 (64 bits, seed 0) of its canonical bytes without the <c>__name__</c> label, modulo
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

    /// <summary>The shard of this process that writes a virtual shard.</summary>
    public static int ShardOf(VirtualShard virtualShard, int shardCount) => virtualShard.Value % shardCount;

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
