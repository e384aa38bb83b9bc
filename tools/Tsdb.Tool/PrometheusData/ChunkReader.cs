namespace Tsdb.Tool.PrometheusData;

/// <summary>
/// Decodes chunk data (prometheus/prometheus, <c>tsdb/docs/format/chunks.md</c>); see <see cref="Ingest.RemoteRead.XorChunk"/> for the float encoding.
/// Stateless.
/// </summary>
internal static class ChunkReader
{
    private const byte XorEncoding = 1;
    private const byte HistogramEncoding = 2;
    private const byte FloatHistogramEncoding = 3;
    private const byte Xor2Encoding = 4;

    /// <summary>Adds the samples of a chunk.</summary>
    /// <returns>An error message, or null on success. Samples before the error may have been added.</returns>
    /// <exception cref="Model.Errors.DataFolderException">The encoding is not supported.</exception>
    public static string? Read(byte encoding, ReadOnlySpan<byte> data, SampleSeries samples, string path, long offsetBytes) => encoding switch
    {
        XorEncoding => ReadFloats(data, samples) ? null : "truncated sample in the chunk",
        HistogramEncoding => new HistogramChunkReader(data, isFloat: false).Read(samples) ? null : "malformed histogram chunk",
        FloatHistogramEncoding => new HistogramChunkReader(data, isFloat: true).Read(samples) ? null : "malformed histogram chunk",
        Xor2Encoding => throw NewerFormat.Error(path, offsetBytes, "an XOR2 chunk"),
        _ => throw NewerFormat.Error(path, offsetBytes, $"a chunk of encoding {encoding}"),
    };

    private static bool ReadFloats(ReadOnlySpan<byte> data, SampleSeries samples)
    {
        var bits = new HighBitReader(data);
        int count = (int)bits.Bits(16);
        long timeMs = 0;
        long delta = 0;
        var value = default(XorValue);
        for (int i = 0; i < count; i++)
        {
            if (i == 0)
            {
                ulong folded = bits.Uvarint();
                timeMs = (long)(folded >> 1) ^ -(long)(folded & 1);
                value.Value = bits.Double();
            }
            else
            {
                delta = i == 1 ? (long)bits.Uvarint() : unchecked(delta + ReadDeltaOfDelta(ref bits));
                timeMs = unchecked(timeMs + delta);
                value.Read(ref bits);
            }

            if (bits.IsBad)
            {
                return false;
            }

            samples.Add(timeMs, value.Value, histogram: null);
        }

        return true;
    }

    private static long ReadDeltaOfDelta(ref HighBitReader bits) => bits.Ones(4) switch
    {
        0 => 0,
        1 => bits.Signed(14),
        2 => bits.Signed(17),
        3 => bits.Signed(20),
        _ => bits.Signed(64),
    };
}
