using Tsdb.Codecs;
using Tsdb.Codecs.Columns;
using Tsdb.Codecs.Entropy;
using Tsdb.Codecs.Opaque;

namespace Tsdb.Storage.Blocks.Writing.Columns;

/// <summary>Encodes the columns of a block's sealed chunks, verifying each by a round trip. Not thread-safe.</summary>
/// <param name="codebooks">The codebooks of the block.</param>
internal sealed class SealedColumnWriter(CodebookSet codebooks)
{
    private readonly ValueColumnEncoder _values = new(codebooks);
    private readonly TimestampColumnEncoder _timestamps = new(codebooks);
    private DictionaryChunkEncoder? _dictionaries;
    private byte[] _payload = [];

    /// <summary>The codebooks as they are stored.</summary>
    public byte[] Codebooks
    {
        get
        {
            byte[] bytes = new byte[codebooks.LengthBytes];
            codebooks.Write(bytes);
            return bytes;
        }
    }

    /// <summary>Encodes the values of a chunk; valid until the next call.</summary>
    public ReadOnlySpan<byte> EncodeValues(ReadOnlySpan<double> values, out ChunkCodec codec)
    {
        Span<byte> buffer = GetBuffer(ValueColumnEncoder.MaxLengthOf(values.Length));
        return buffer[.._values.Encode(values, buffer, out codec)];
    }

    /// <summary>Encodes the opaque values of a chunk; valid until the next call.</summary>
    public ReadOnlySpan<byte> EncodeValues(OpaqueSamples samples, int from, int count) => (_dictionaries ??= new()).Encode(samples, from, count);

    /// <summary>Encodes a column of timestamps; valid until the next call.</summary>
    public ReadOnlySpan<byte> EncodeTimestamps(ReadOnlySpan<long> timestampsNs)
    {
        Span<byte> buffer = GetBuffer(TimestampColumnEncoder.MaxLengthOf(timestampsNs.Length));
        return buffer[.._timestamps.Encode(timestampsNs, buffer)];
    }

    private Span<byte> GetBuffer(int lengthBytes)
    {
        if (_payload.Length < lengthBytes)
        {
            _payload = new byte[lengthBytes];
        }

        return _payload;
    }
}
