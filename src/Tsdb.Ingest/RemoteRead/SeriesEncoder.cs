using Tsdb.Ingest.Protobuf;
using Tsdb.Model.Histograms;

namespace Tsdb.Ingest.RemoteRead;

/// <summary>Encodes the samples of one series at a time. Not thread-safe; reused.</summary>
/// <remarks>
/// TimeSeries: 1 labels, 2 samples (1 value, 2 milliseconds), 4 histograms. ChunkedSeries: 1 labels, 2 chunks (1, 2 first and last milliseconds,
/// 3 encoding, 4 data).
/// </remarks>
internal sealed class SeriesEncoder
{
    private const ulong XorEncoding = 1;
    private const ulong HistogramEncoding = 2;
    private const ulong FloatHistogramEncoding = 3;

    private readonly ProtobufWriter _fields = new();
    private readonly ProtobufWriter _message = new();
    private readonly ProtobufWriter _scratch = new();
    private readonly HighBitWriter _bits = new();

    /// <summary>Encodes samples as fields of TimeSeries: one part.</summary>
    public IReadOnlyList<byte[]> EncodeSamples(SeriesSamples samples)
    {
        _fields.Clear();
        for (int i = 0; i < samples.Floats.Count; i++)
        {
            _message.Clear();
            _message.Double(1, samples.Floats[i]);
            _message.Integer(2, (ulong)samples.FloatTimesMs[i]);
            _fields.Bytes(2, _message.Written);
        }

        for (int i = 0; i < samples.Histograms.Count; i++)
        {
            _message.Clear();
            HistogramFields.Write(_message, samples.Histograms[i], samples.HistogramTimesMs[i], _scratch);
            _fields.Bytes(4, _message.Written);
        }

        return [_fields.Written.ToArray()];
    }

    /// <summary>Encodes samples as chunks in time order: a part each.</summary>
    public IReadOnlyList<byte[]> EncodeChunks(SeriesSamples samples)
    {
        var chunks = new List<byte[]>((samples.Floats.Count / XorChunk.MaxSamples) + samples.Histograms.Count + 1);
        Span<long> times = System.Runtime.InteropServices.CollectionsMarshal.AsSpan(samples.FloatTimesMs);
        Span<double> values = System.Runtime.InteropServices.CollectionsMarshal.AsSpan(samples.Floats);
        int next = 0;
        for (int histogram = 0; histogram <= samples.Histograms.Count; histogram++)
        {
            // Encode the floats up to the next histogram, then the histogram.
            int end = histogram < samples.Histograms.Count ? ~times.BinarySearch(samples.HistogramTimesMs[histogram]) : times.Length;
            while (next < end)
            {
                int count = Math.Min(XorChunk.MaxSamples, end - next);
                ReadOnlySpan<byte> data = XorChunk.Encode(times.Slice(next, count), values.Slice(next, count), _bits);
                chunks.Add(Chunk(times[next], times[next + count - 1], XorEncoding, data));
                next += count;
            }

            if (histogram < samples.Histograms.Count)
            {
                long timeMs = samples.HistogramTimesMs[histogram];
                NativeHistogram value = samples.Histograms[histogram];
                ulong encoding = value is IntegerHistogram ? HistogramEncoding : FloatHistogramEncoding;
                chunks.Add(Chunk(timeMs, timeMs, encoding, HistogramChunk.Encode(value, timeMs, _bits)));
            }
        }

        return chunks;
    }

    private byte[] Chunk(long firstMs, long lastMs, ulong encoding, ReadOnlySpan<byte> data)
    {
        _message.Clear();
        _message.Integer(1, (ulong)firstMs);
        _message.Integer(2, (ulong)lastMs);
        _message.Integer(3, encoding);
        _message.Bytes(4, data);
        _fields.Clear();
        _fields.Bytes(2, _message.Written);
        return _fields.Written.ToArray();
    }
}
