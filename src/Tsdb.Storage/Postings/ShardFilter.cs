using System.Buffers;
using Tsdb.Model.Placement;

namespace Tsdb.Storage.Postings;

/// <summary>Limits series to a set of virtual shards, where null stands for all shards.</summary>
/// <remarks>Hashes the labels, because only blocks index their series by shard, and the hashes of rollup blocks include an extra label.</remarks>
internal static class ShardFilter
{
    /// <summary>Returns true if a series belongs to one of the shards.</summary>
    public static bool Includes(ShardSet? shards, ReadOnlySpan<byte> canonicalLabels) =>
        shards is null || shards.Contains(SeriesPlacement.VirtualShardOf(canonicalLabels, shards.Placement));

    /// <summary>Removes the series of other shards from <paramref name="matches"/>.</summary>
    public static void Apply(ILabelIndex index, ShardSet? shards, PostingBuffer matches, CancellationToken cancellationToken = default)
    {
        if (shards is null)
        {
            return;
        }

        var labels = new ArrayBufferWriter<byte>(512);
        Span<uint> series = matches.GetWritableItems();
        int kept = 0;
        foreach (uint number in series)
        {
            cancellationToken.ThrowIfCancellationRequested();
            labels.ResetWrittenCount();
            index.CopyLabels(number, labels);
            if (Includes(shards, labels.WrittenSpan))
            {
                series[kept++] = number;
            }
        }

        matches.Truncate(kept);
    }
}
