using Tsdb.Codecs.Bits;

namespace Tsdb.Codecs.Opaque;

/// <summary>Reads the sealed chunks of opaque values that <see cref="DictionaryChunkEncoder"/> writes. Safe on any bytes; thread-safe.</summary>
/// <remarks>
/// <code>
///  per segment: sample count varint | length of the rest varint | entry count varint | each sample's entry number, a column
///               the lengths of the entries, a column | form u8 | the entries
///  entries: as text, uncompressed if exactly that many bytes remain, else one LZ4 block; or as digits, see DigitEntries
/// </code>
/// Authoritative: docs/formats/chunks.md#dictionary.
/// </remarks>
internal static class DictionaryChunk
{
    /// <summary>The maximum number of samples in a segment. Part of the format.</summary>
    public const int MaxSegmentSamples = 1024;

    /// <summary>The form of entries of any content.</summary>
    public const byte TextForm = 0;

    /// <summary>The form of <see cref="DigitEntries"/>.</summary>
    public const byte DigitsForm = 1;

    /// <summary>Reads a range of samples, but only to the end of the segment in which it starts.</summary>
    /// <param name="payload">The entire payload of the chunk.</param>
    /// <param name="timestampsNs">All timestamps of the chunk.</param>
    /// <param name="from">The index of the first sample.</param>
    /// <param name="to">The end index, exclusive; greater than <paramref name="from"/>.</param>
    /// <param name="samples">Its contents are replaced with at least one sample.</param>
    /// <returns>False if the bytes are invalid; the samples are then undefined.</returns>
    public static bool TryRead(ReadOnlySpan<byte> payload, ReadOnlySpan<long> timestampsNs, int from, int to, OpaqueSamples samples)
    {
        var segment = new DictionarySegment();
        bool isRead = segment.TryRead(payload, timestampsNs.Length, from, to);
        if (isRead)
        {
            samples.Gather(timestampsNs.Slice(from, segment.Values.Numbers.Length), segment.Values);
        }

        segment.Release();
        return isRead;
    }

    /// <summary>Finds the segment that has a sample, without decoding it. Returns false if the bytes are invalid.</summary>
    /// <param name="payload">The entire payload of the chunk.</param>
    /// <param name="sampleCount">The number of samples in the chunk.</param>
    /// <param name="index">The index of the sample.</param>
    /// <param name="samples">The indexes of the segment's samples; the end is exclusive.</param>
    /// <param name="segment">Its bytes, from the entry count on.</param>
    public static bool TryFindSegment(ReadOnlySpan<byte> payload, int sampleCount, int index, out (int From, int To) samples, out ReadOnlySpan<byte> segment)
    {
        int position = 0;
        samples = default;
        while (Varint.TryReadCount(payload, ref position, Math.Min(MaxSegmentSamples, sampleCount - samples.To), out int count) && count > 0
            && Varint.TryReadCount(payload, ref position, payload.Length, out int lengthBytes) && lengthBytes <= payload.Length - position)
        {
            samples = (samples.To, samples.To + count);
            if (index < samples.To)
            {
                segment = payload.Slice(position, lengthBytes);
                return true;
            }

            position += lengthBytes;
        }

        segment = [];
        return false;
    }
}
