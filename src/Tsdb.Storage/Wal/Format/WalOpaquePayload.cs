using Tsdb.Codecs.Bits;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;

namespace Tsdb.Storage.Wal.Format;

/// <summary>
/// The payload of an OPAQUE record: a count, slot and timestamp columns as in a SAMPLES record, the length of each value, and the values
/// (docs/formats/wal.md#wal).
/// </summary>
internal static class WalOpaquePayload
{
    private const int MaxExtraBytes = Varint.MaxLength32 + WalTimestampColumn.MaxExtraBytes;
    private const int MaxSampleOverheadBytes = WalSlotColumn.MaxBytesPerSample + WalTimestampColumn.MaxBytesPerSample + Varint.MaxLength32;
    private const int TargetBytes = 1 << 20; // limits the opaque values lost with one corrupt record

    /// <summary>Returns how many samples from <paramref name="first"/> fit in one record, and the maximum payload size.</summary>
    public static int Plan(HistogramColumns opaque, int first, out int maxBytes)
    {
        maxBytes = MaxExtraBytes;
        int end = first;
        do
        {
            maxBytes += MaxSampleOverheadBytes + opaque.EncodedAt(end).Length;
            end++;
        }
        while (end < opaque.Count
            && end - first < WalFormat.MaxSamplesPerRecord
            && maxBytes + MaxSampleOverheadBytes + opaque.EncodedAt(end).Length <= TargetBytes);

        return end - first;
    }

    /// <summary>Writes <paramref name="count"/> samples from <paramref name="first"/> on and returns the payload's length.</summary>
    public static int Write(HistogramColumns opaque, int first, int count, Span<byte> destination)
    {
        int length = Varint.Write(destination, (ulong)count);
        length += WalSlotColumn.Write(opaque.Series.Slice(first, count), destination[length..]);
        length += WalTimestampColumn.Write(opaque.TimestampsNs.Slice(first, count), destination[length..]);
        int startBytes = first == 0 ? 0 : opaque.Ends[first - 1];
        int beforeBytes = startBytes;
        foreach (int endBytes in opaque.Ends.Slice(first, count))
        {
            length += Varint.Write(destination[length..], (ulong)(endBytes - beforeBytes));
            beforeBytes = endBytes;
        }

        opaque.Bytes[startBytes..beforeBytes].CopyTo(destination[length..]);
        return length + beforeBytes - startBytes;
    }

    /// <summary>Reads a payload into empty columns. Returns false, leaving them undefined, if it is malformed.</summary>
    public static bool TryRead(ReadOnlySpan<byte> payload, HistogramColumns opaque)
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
            && TryReadOpaque(payload, position, slots, timestampsNs, opaque);
    }

    private static bool TryReadOpaque(
        ReadOnlySpan<byte> payload, int position, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, HistogramColumns opaque)
    {
        var lengths = new int[slots.Length];
        for (int i = 0; i < lengths.Length; i++)
        {
            if (!Varint.TryReadCount(payload, ref position, OpaqueValue.MaxLengthBytes, out lengths[i]) || lengths[i] == 0)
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

            opaque.Add(new SeriesRef(slots[i]), timestampsNs[i], payload.Slice(position, lengths[i]));
            position += lengths[i];
        }

        return position == payload.Length;
    }
}
