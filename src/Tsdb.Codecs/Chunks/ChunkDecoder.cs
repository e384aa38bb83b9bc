using Tsdb.Codecs.Gorilla;
using Tsdb.Codecs.Histograms;
using Tsdb.Codecs.Opaque;
using Tsdb.Codecs.Raw;
using Tsdb.Model.Time;

namespace Tsdb.Codecs.Chunks;

/// <summary>Decodes a chunk of any supported codec.</summary>
internal static class ChunkDecoder
{
    /// <summary>
    /// Decodes the first <paramref name="count"/> samples of a chunk into columns at least that long. Safe on any bytes; thread-safe.
    /// </summary>
    /// <param name="codec">The chunk's codec byte, which may be unknown to this version.</param>
    /// <param name="payload">The chunk's bytes.</param>
    /// <param name="unit">The unit of the encoded timestamps; ignored for raw chunks, which hold nanoseconds.</param>
    /// <param name="count">The number of samples, at least 1.</param>
    /// <param name="timestampsNs">Receives the timestamps.</param>
    /// <param name="values">Receives the values.</param>
    /// <returns>False when the codec is unknown or the bytes do not hold that many samples; the columns' content is then undefined.</returns>
    /// <exception cref="ArgumentOutOfRangeException">A column is shorter than <paramref name="count"/>.</exception>
    public static bool TryDecode(
        ChunkCodec codec, ReadOnlySpan<byte> payload, TimeUnit unit, int count, Span<long> timestampsNs, Span<double> values) => codec switch
        {
            ChunkCodec.Raw => RawChunk.TryDecode(payload, count, timestampsNs, values),
            ChunkCodec.Gorilla => GorillaDecoder.TryDecode(payload, unit, count, timestampsNs, values),
            _ => false,
        };

    /// <summary>
    /// Decodes a histogram chunk into encoded histograms, replacing the contents of <paramref name="samples"/>. Safe on any bytes; thread-safe.
    /// </summary>
    /// <param name="codec">The chunk's codec byte, which may be unknown to this version.</param>
    /// <param name="payload">The entire payload of the chunk.</param>
    /// <param name="unit">The unit of the encoded timestamps.</param>
    /// <param name="count">The number of samples, at least 1.</param>
    /// <param name="samples">Receives the samples.</param>
    /// <returns>False when the codec is unknown or the bytes are not a chunk of that many samples; the samples are then undefined.</returns>
    public static bool TryDecode(ChunkCodec codec, ReadOnlySpan<byte> payload, TimeUnit unit, int count, OpaqueSamples samples) => codec switch
    {
        ChunkCodec.Opaque => OpaqueChunk.TryRead(payload, unit, count, samples),
        ChunkCodec.HistogramColumns => HistogramChunk.TryRead(payload, unit, count, samples),
        _ => false,
    };
}
