using Tsdb.Encoding.Bits;
using Tsdb.Model.Histograms;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;

namespace Tsdb.Storage.Wal.Format;

/// <summary>
/// The payload of a HISTOGRAMS record: a count, slot and timestamp columns as in a SAMPLES record, the length of each encoded histogram, and the histograms
/// (docs/formats.md#wal). The histograms are treated as opaque bytes.
/// </summary>
internal static class WalHistogramsPayload
{
    private const int MaxExtraBytes = Varint.MaxLength32 + WalTimestampColumn.MaxExtraBytes;
    private const int MaxSampleOverheadBytes = WalSlotColumn.MaxBytesPerSample + WalTimestampColumn.MaxBytesPerSample + Varint.MaxLength32;
    private const int TargetBytes = 1 << 20; // limits the histograms lost with one corrupt record

    /// <summary>Returns how many samples from <paramref name="first"/> fit in one record, and the maximum payload size.</summary>
    public static int Plan(HistogramColumns histograms, int first, out int maxBytes)
    {
        maxBytes = MaxExtraBytes;
        int end = first;
        do
        {
            maxBytes += MaxSampleOverheadBytes + histograms.EncodedAt(end).Length;
            end++;
        }
        while (end < histograms.Count
            && end - first < WalFormat.MaxSamplesPerRecord
            && maxBytes + MaxSampleOverheadBytes + histograms.EncodedAt(end).Length <= TargetBytes);

        return end - first;
    }

    /// <summary>Writes <paramref name="count"/> samples from <paramref name="first"/> on and returns the payload's length.</summary>
    public static int Write(HistogramColumns histograms, int first, int count, Span<byte> destination)
    {
        int length = Varint.Write(destination, (ulong)count);
        length += WalSlotColumn.Write(histograms.Series.Slice(first, count), destination[length..]);
        length += WalTimestampColumn.Write(histograms.TimestampsNs.Slice(first, count), destination[length..]);
        int startBytes = first == 0 ? 0 : histograms.Ends[first - 1];
        int beforeBytes = startBytes;
        foreach (int endBytes in histograms.Ends.Slice(first, count))
        {
            length += Varint.Write(destination[length..], (ulong)(endBytes - beforeBytes));
            beforeBytes = endBytes;
        }

        histograms.Bytes[startBytes..beforeBytes].CopyTo(destination[length..]);
        return length + beforeBytes - startBytes;
    }

    /// <summary>Reads a payload into empty columns. Returns false, leaving them undefined, if it is malformed.</summary>
    public static bool TryRead(ReadOnlySpan<byte> payload, HistogramColumns histograms)
    {
        int position = 0;
        if (!Varint.TryReadCount(payload, ref position, Math.Min(payload.Length, WalFormat.MaxSamplesPerRecord), out int count) || count == 0)
        {
            return false;
        }

        var slots = new uint[count];
        var timestampsNs = new long[count];
        return WalSlotColumn.TryRead(payload, ref position, slots)
            && WalTimestampColumn.TryRead(payload, ref position, timestampsNs)
            && TryReadHistograms(payload, position, slots, timestampsNs, histograms);
    }

    private static bool TryReadHistograms(
        ReadOnlySpan<byte> payload, int position, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, HistogramColumns histograms)
    {
        var lengths = new int[slots.Length];
        for (int i = 0; i < lengths.Length; i++)
        {
            if (!Varint.TryReadCount(payload, ref position, HistogramCodec.MaxLengthBytes, out lengths[i]) || lengths[i] == 0)
            {
                return false;
            }
        }

        for (int i = 0; i < lengths.Length; i++)
        {
            if (lengths[i] > payload.Length - position)
            {
                return false;
            }

            histograms.Add(new SeriesRef(slots[i]), timestampsNs[i], payload.Slice(position, lengths[i]));
            position += lengths[i];
        }

        return position == payload.Length;
    }
}
