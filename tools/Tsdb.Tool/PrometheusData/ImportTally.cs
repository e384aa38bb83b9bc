using System.Buffers.Binary;
using System.IO.Hashing;
using Tsdb.Model.Histograms;

namespace Tsdb.Tool.PrometheusData;

/// <summary>Counts samples and computes an order-independent checksum. Supports one writer and concurrent readers.</summary>
/// <remarks>
/// The sum of the XxHash3 of each sample, modulo 2^64: XxHash3 of its series' canonical labels, milliseconds, 0 and the value's bits, or 1 and the encoded
/// histogram.
/// </remarks>
internal sealed class ImportTally
{
    private byte[] _bytes = new byte[32];
    private ulong _series;
    private long _samples;

    /// <summary>Series.</summary>
    public long Series { get; private set; }

    /// <summary>Samples, histograms among them.</summary>
    public long Samples => Interlocked.Read(ref _samples);

    /// <summary>Native histograms.</summary>
    public long Histograms { get; private set; }

    /// <summary>The sum of all samples' hashes.</summary>
    public ulong Checksum { get; private set; }

    /// <summary>Starts a series.</summary>
    public void BeginSeries(ReadOnlySpan<byte> canonicalLabels)
    {
        _series = XxHash3.HashToUInt64(canonicalLabels);
        Series++;
    }

    /// <summary>Adds a sample of the series.</summary>
    public void Add(long timeMs, double value, NativeHistogram? histogram)
    {
        const int Head = 17;
        int length = Head + sizeof(double);
        if (histogram is not null)
        {
            byte[] encoded = HistogramCodec.Encode(histogram);
            length = Head + encoded.Length;
            Array.Resize(ref _bytes, Math.Max(_bytes.Length, length));
            encoded.CopyTo(_bytes, Head);
            Histograms++;
        }
        else
        {
            BinaryPrimitives.WriteDoubleLittleEndian(_bytes.AsSpan(Head), value);
        }

        BinaryPrimitives.WriteUInt64LittleEndian(_bytes, _series);
        BinaryPrimitives.WriteInt64LittleEndian(_bytes.AsSpan(8), timeMs);
        _bytes[16] = histogram is null ? (byte)0 : (byte)1;
        Checksum = unchecked(Checksum + XxHash3.HashToUInt64(_bytes.AsSpan(0, length)));
        Interlocked.Increment(ref _samples);
    }
}
