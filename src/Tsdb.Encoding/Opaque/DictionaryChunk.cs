using System.Buffers;
using Tsdb.Encoding.Bits;
using Tsdb.Encoding.Compression;
using Tsdb.Encoding.Entropy;
using Tsdb.Encoding.Integers;

namespace Tsdb.Encoding.Opaque;

/// <summary>Reads the sealed chunks of opaque values that <see cref="DictionaryChunkEncoder"/> writes. Safe on any bytes; thread-safe.</summary>
/// <remarks>
/// <code>
///  per segment: sample count varint | length of the rest varint | entry count varint | each sample's entry number, a column
///               the lengths of the entries, a column | form u8 | the entries
///  entries: as text, uncompressed if exactly that many bytes remain, else one LZ4 block; or as digits, see DigitEntries
/// </code>
/// Authoritative: docs/formats.md#dictionary.
/// </remarks>
internal static class DictionaryChunk
{
    /// <summary>The maximum number of samples in a segment. Part of the format.</summary>
    public const int MaxSegmentSamples = 1024;

    /// <summary>The form of entries of any content.</summary>
    public const byte TextForm = 0;

    /// <summary>The form of <see cref="DigitEntries"/>.</summary>
    public const byte DigitsForm = 1;

    private const int MaxSegmentBytes = OpaqueChunk.MaxBodyBytes; // of its values, decoded

    /// <summary>Reads a range of samples, but only to the end of the segment in which it starts.</summary>
    /// <param name="payload">The entire payload of the chunk.</param>
    /// <param name="timestampsNs">All timestamps of the chunk.</param>
    /// <param name="from">The index of the first sample.</param>
    /// <param name="to">The end index, exclusive; greater than <paramref name="from"/>.</param>
    /// <param name="samples">Its contents are replaced with at least one sample.</param>
    /// <returns>False if the bytes are invalid; the samples are then undefined.</returns>
    public static bool TryRead(ReadOnlySpan<byte> payload, ReadOnlySpan<long> timestampsNs, int from, int to, OpaqueSamples samples)
    {
        int position = 0;
        int first = 0;
        while (Varint.TryReadCount(payload, ref position, Math.Min(MaxSegmentSamples, timestampsNs.Length - first), out int count) && count > 0
            && Varint.TryReadCount(payload, ref position, payload.Length, out int lengthBytes) && lengthBytes <= payload.Length - position)
        {
            if (from < first + count)
            {
                return TryReadSegment(payload.Slice(position, lengthBytes), count, from - first, timestampsNs[from..Math.Min(to, first + count)], samples);
            }

            first += count;
            position += lengthBytes;
        }

        return false;
    }

    private static bool TryReadSegment(ReadOnlySpan<byte> segment, int count, int from, ReadOnlySpan<long> timestampsNs, OpaqueSamples samples)
    {
        int position = 0;
        Span<long> numbers = stackalloc long[count];
        if (!Varint.TryReadCount(segment, ref position, count, out int entryCount) || entryCount == 0 || !TryReadColumn(segment, ref position, numbers))
        {
            return false;
        }

        Span<int> bounds = stackalloc int[entryCount + 1];
        if (!TryReadBounds(segment, ref position, bounds) || position >= segment.Length || segment[position] > DigitsForm)
        {
            return false;
        }

        byte form = segment[position++];
        numbers = numbers.Slice(from, timestampsNs.Length);
        ReadOnlySpan<byte> stored = segment[position..];
        if (form == TextForm && stored.Length == bounds[^1])
        {
            return samples.TryGather(timestampsNs, numbers, stored, bounds, MaxSegmentBytes);
        }

        byte[] scratch = ArrayPool<byte>.Shared.Rent(bounds[^1]);
        try
        {
            Span<byte> entries = scratch.AsSpan(0, bounds[^1]);
            return (form == TextForm ? Lz4Block.TryDecompress(stored, entries) : DigitEntries.TryRead(stored, entryCount, entries))
                && samples.TryGather(timestampsNs, numbers, entries, bounds, MaxSegmentBytes);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(scratch);
        }
    }

    // Entry i lies between the bounds i and i + 1.
    private static bool TryReadBounds(ReadOnlySpan<byte> segment, ref int position, Span<int> bounds)
    {
        Span<long> lengths = stackalloc long[bounds.Length - 1];
        if (!TryReadColumn(segment, ref position, lengths))
        {
            return false;
        }

        int end = bounds[0] = 0;
        for (int i = 0; i < lengths.Length; i++)
        {
            if ((ulong)lengths[i] > (ulong)(MaxSegmentBytes - end))
            {
                return false;
            }

            bounds[i + 1] = end += (int)lengths[i];
        }

        return true;
    }

    private static bool TryReadColumn(ReadOnlySpan<byte> segment, ref int position, Span<long> integers)
    {
        if (position >= segment.Length)
        {
            return false;
        }

        var codec = (ChunkCodec)segment[position++];
        if (!IntegerHeader.TryRead(segment, ref position, out IntegerHeader header, out byte flags) || flags != 0
            || !IntegerColumnDecoder.TryRead(codec, segment, ref position, CodebookSet.Empty, header, 0, integers.Length, integers))
        {
            return false;
        }

        Residuals.Scale(integers, header.Divisor, header.Base);
        return true;
    }
}
