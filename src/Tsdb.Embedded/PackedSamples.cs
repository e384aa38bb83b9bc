using System.Collections;
using System.Diagnostics;
using Tsdb.Codecs;
using Tsdb.Codecs.Columns;
using Tsdb.Codecs.Entropy;
using Tsdb.Model.Samples;

namespace Tsdb.Embedded;

/// <summary>A long series, compressed as in a block and decoded one chunk at a time. Once filled, it is safe for concurrent use.</summary>
internal sealed class PackedSamples : IReadOnlyList<Sample>
{
    /// <summary>The samples per chunk. Decoded, they stay below the large object heap's threshold.</summary>
    public const int ChunkLength = 4096;

    private readonly List<(byte[] Timestamps, byte[] Values, ChunkCodec Codec)> _chunks = [];
    private Decoded? _last; // replaced whole

    /// <inheritdoc/>
    public int Count { get; private set; }

    /// <summary>The compressed size.</summary>
    public long LengthBytes { get; private set; }

    /// <inheritdoc/>
    public Sample this[int index]
    {
        get
        {
            ArgumentOutOfRangeException.ThrowIfNegative(index);
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, Count);
            (int chunk, int offset) = Math.DivRem(index, ChunkLength);
            Decoded decoded = _last is { } last && last.Chunk == chunk ? last : _last = Decode(chunk);
            return new Sample(decoded.TimestampsNs[offset], decoded.Values[offset]);
        }
    }

    /// <summary>Appends samples. Each call but the last must add a multiple of <see cref="ChunkLength"/>.</summary>
    public void Add(ReadOnlySpan<Sample> samples)
    {
        var (timestampEncoder, valueEncoder) = (new TimestampColumnEncoder(CodebookSet.Empty), new ValueColumnEncoder(CodebookSet.Empty));
        (long[] timestampsNs, double[] values) = (new long[ChunkLength], new double[ChunkLength]);
        byte[] buffer = new byte[Math.Max(TimestampColumnEncoder.MaxLengthOf(ChunkLength), ValueColumnEncoder.MaxLengthOf(ChunkLength))];
        for (int start = 0; start < samples.Length; start += ChunkLength)
        {
            int count = Math.Min(ChunkLength, samples.Length - start);
            for (int i = 0; i < count; i++)
            {
                (timestampsNs[i], values[i]) = samples[start + i];
            }

            byte[] packedTimestamps = buffer[..timestampEncoder.Encode(timestampsNs.AsSpan(0, count), buffer)];
            byte[] packedValues = buffer[..valueEncoder.Encode(values.AsSpan(0, count), buffer, out ChunkCodec codec)];
            _chunks.Add((packedTimestamps, packedValues, codec));
            Count = checked(Count + count);
            LengthBytes += packedTimestamps.Length + packedValues.Length;
        }
    }

    /// <inheritdoc/>
    public IEnumerator<Sample> GetEnumerator()
    {
        for (int chunk = 0; chunk < _chunks.Count; chunk++)
        {
            Decoded decoded = Decode(chunk);
            for (int i = 0; i < decoded.Values.Length; i++)
            {
                yield return new Sample(decoded.TimestampsNs[i], decoded.Values[i]);
            }
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private Decoded Decode(int chunk)
    {
        int count = Math.Min(ChunkLength, Count - (chunk * ChunkLength));
        var decoded = new Decoded(chunk, new long[count], new double[count]);
        (byte[] timestamps, byte[] values, ChunkCodec codec) = _chunks[chunk];
        return TimestampColumnDecoder.TryDecode(timestamps, CodebookSet.Empty, decoded.TimestampsNs)
            && ValueColumnDecoder.TryDecode(codec, values, CodebookSet.Empty, decoded.Values)
            ? decoded
            : throw new UnreachableException("The encoders verify their output.");
    }

    private sealed record Decoded(int Chunk, long[] TimestampsNs, double[] Values);
}
