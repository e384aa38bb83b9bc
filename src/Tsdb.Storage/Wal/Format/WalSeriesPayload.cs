using Tsdb.Codecs.Bits;
using Tsdb.Model.Labels;

namespace Tsdb.Storage.Wal.Format;

/// <summary>The payload of a SERIES record: a count, then for each series its slot, the length of its canonical labels, and the labels.</summary>
/// <remarks>Slots are written as zig-zag varint differences from the one before, 0 before the first (docs/formats/wal.md#wal).</remarks>
internal static class WalSeriesPayload
{
    /// <summary>The maximum size of one series' labels.</summary>
    public const int MaxLabelBytes = WalFormat.MaxPayloadBytes - MaxSeriesOverheadBytes - Varint.MaxLength32;

    private const int MaxSeriesOverheadBytes = 2 * Varint.MaxLength32;
    private const int TargetBytes = 1 << 20; // limits the series lost with one corrupt record

    /// <summary>Returns how many series from <paramref name="first"/> fit in one record, and the maximum payload size.</summary>
    public static int Plan(WalSeriesBatch batch, int first, out int maxBytes)
    {
        maxBytes = Varint.MaxLength32;
        int end = first;
        do
        {
            maxBytes += MaxSeriesOverheadBytes + batch.LabelsAt(end).Length;
            end++;
        }
        while (end < batch.Count && maxBytes + MaxSeriesOverheadBytes + batch.LabelsAt(end).Length <= TargetBytes);

        return end - first;
    }

    /// <summary>Writes <paramref name="count"/> series from <paramref name="first"/> on and returns the payload's length.</summary>
    public static int Write(WalSeriesBatch batch, int first, int count, Span<byte> destination)
    {
        int length = Varint.Write(destination, (ulong)count);
        uint previous = 0;
        for (int i = first; i < first + count; i++)
        {
            ReadOnlySpan<byte> labels = batch.LabelsAt(i);
            length += Varint.WriteZigZag(destination[length..], (int)(batch.SlotAt(i) - previous));
            length += Varint.Write(destination[length..], (ulong)labels.Length);
            labels.CopyTo(destination[length..]);
            length += labels.Length;
            previous = batch.SlotAt(i);
        }

        return length;
    }

    /// <summary>Reads a payload into an empty batch. Returns false, leaving it undefined, if the payload is malformed.</summary>
    /// <param name="payload">The payload.</param>
    /// <param name="batch">Receives the series.</param>
    /// <param name="omitted">Slots whose labels are not needed; null if all are.</param>
    public static bool TryRead(ReadOnlySpan<byte> payload, WalSeriesBatch batch, SlotSet? omitted = null)
    {
        int position = 0;
        if (!Varint.TryReadCount(payload, ref position, payload.Length, out int count) || count == 0)
        {
            return false;
        }

        uint slot = 0;
        for (int i = 0; i < count; i++)
        {
            if (!Varint.TryReadZigZag(payload, ref position, out long jump)
                || jump is < int.MinValue or > int.MaxValue
                || !Varint.TryReadCount(payload, ref position, payload.Length, out int lengthBytes)
                || lengthBytes > Math.Min(payload.Length - position, MaxLabelBytes))
            {
                return false;
            }

            ReadOnlySpan<byte> labels = payload.Slice(position, lengthBytes);
            slot += (uint)(int)jump;
            position += lengthBytes;
            if (omitted?.Contains(slot) == true)
            {
                continue;
            }

            if (!CanonicalLabels.IsCanonical(labels))
            {
                return false;
            }

            batch.Add(slot, labels);
        }

        return position == payload.Length;
    }
}
