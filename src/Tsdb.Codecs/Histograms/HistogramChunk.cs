using System.Buffers;
using Tsdb.Codecs.Bits;
using Tsdb.Codecs.Columns;
using Tsdb.Codecs.Entropy;
using Tsdb.Codecs.Opaque;
using Tsdb.Model.Time;

namespace Tsdb.Codecs.Histograms;

/// <summary>A columnar chunk of integer native histograms: one column of sums, and one column of counts per bucket. Thread-safe.</summary>
/// <remarks>
/// <code>
///  layouts   see <see cref="LayoutRuns"/>
///  sums      codec u8, varint length, a sealed column without codebooks
///  bits      the first timestamp in units, as a number; then count columns (<see cref="CountColumn"/>): timestamp deltas, each count minus the
///            sum of its buckets, the zero buckets, and each bucket of any layout; a bucket that a histogram lacks repeats its previous value
/// </code>
/// Authoritative: docs/formats/chunks.md#histogram-columns. Written by <see cref="HistogramChunkEncoder"/>.
/// </remarks>
internal static class HistogramChunk
{
    /// <summary>The maximum number of distinct buckets in a chunk. Part of the format.</summary>
    internal const int MaxColumns = 4096;

    /// <summary>The maximum number of counts (histograms times buckets) in a chunk. Part of the format.</summary>
    internal const int MaxCounts = 1 << 20;

    /// <summary>Reads a chunk, replacing the contents of <paramref name="samples"/>. Safe on any bytes.</summary>
    /// <returns>False when the bytes are not a chunk of that many samples; the samples are then undefined.</returns>
    public static bool TryRead(ReadOnlySpan<byte> payload, TimeUnit unit, int count, OpaqueSamples samples)
    {
        ArgumentNullException.ThrowIfNull(samples);
        samples.Clear();
        var runs = new LayoutRuns();
        int position = 0;
        if (unit > TimeUnit.Seconds || count is < 1 or > MaxCounts || !runs.TryRead(payload, ref position, count)
            || runs.ColumnCount > MaxColumns || (long)runs.ColumnCount * count > MaxCounts || position == payload.Length)
        {
            return false;
        }

        var codec = (ChunkCodec)payload[position++];
        if (!Varint.TryReadCount(payload, ref position, payload.Length, out int sumBytes) || sumBytes > payload.Length - position)
        {
            return false;
        }

        double[] sums = ArrayPool<double>.Shared.Rent(count);
        ulong[] counts = ArrayPool<ulong>.Shared.Rent((runs.ColumnCount + 3) * count);
        try
        {
            return ValueColumnDecoder.TryDecode(codec, payload.Slice(position, sumBytes), CodebookSet.Empty, sums.AsSpan(0, count))
                && TryReadCounts(payload[(position + sumBytes)..], runs, Timestamps.NsPer(unit), sums.AsSpan(0, count), counts, samples);
        }
        finally
        {
            ArrayPool<double>.Shared.Return(sums);
            ArrayPool<ulong>.Shared.Return(counts);
        }
    }

    private static bool TryReadCounts(
        ReadOnlySpan<byte> bytes, LayoutRuns runs, long nsPerUnit, ReadOnlySpan<double> sums, Span<ulong> counts, OpaqueSamples samples)
    {
        int count = sums.Length;
        long position = 0;
        long timestamp = ZigZag.Decode(CountColumn.ReadNumber(bytes, ref position));
        Span<ulong> distances = counts[..count];
        distances[0] = 0;
        if (count > 1)
        {
            CountColumn.Read(bytes, ref position, distances[1..]);
        }

        for (int column = 1; column < runs.ColumnCount + 3; column++)
        {
            CountColumn.Read(bytes, ref position, counts.Slice(column * count, count));
        }

        if ((position + 7) / 8 != bytes.Length)
        {
            return false;
        }

        int i = 0;
        for (int run = 0; run < runs.Count; run++)
        {
            HistogramLayout layout = runs.LayoutOf(run);
            int[] offsets = [.. runs.ColumnsOf(run).Select(column => (column + 3) * count)];
            ulong[] buckets = new ulong[offsets.Length];
            byte[] encoded = new byte[HistogramNumbers.MaxLengthOf(layout)];
            for (int end = i + runs.LengthOf(run); i < end; i++)
            {
                ulong zeroCount = counts[(2 * count) + i];
                ulong total = unchecked(counts[count + i] + zeroCount);
                ReadOnlySpan<ulong> row = counts[i..];
                for (int bucket = 0; bucket < buckets.Length; bucket++)
                {
                    ulong found = row[offsets[bucket]];
                    buckets[bucket] = found;
                    total = unchecked(total + found);
                }

                timestamp = unchecked(timestamp + (long)distances[i]);
                int length = HistogramNumbers.Write(layout, sums[i], total, zeroCount, buckets, encoded);
                samples.Add(unchecked(timestamp * nsPerUnit), encoded.AsSpan(0, length));
            }
        }

        return true;
    }
}
