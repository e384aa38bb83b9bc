using System.Buffers.Binary;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Labels;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Head.Checkpoints;

/// <summary>Reads the sections of one checkpoint that define series. Each method returns false if its payload is invalid. Not thread-safe.</summary>
/// <param name="visitor">Receives the contents.</param>
internal sealed class CheckpointSeriesReader(ICheckpointVisitor visitor)
{
    private const int HashEntryBytes = 2 * sizeof(uint);

    private readonly WalSeriesBatch _batch = new();
    private readonly SlotSet _hashed = new();
    private long _nextSlot; // no series of a lower slot may follow
    private uint _pairCount;

    /// <summary>The slots defined so far.</summary>
    public SlotSet Slots { get; } = new();

    /// <summary>True if every slot has its hash.</summary>
    public bool HasAllHashes => _hashed.Count == Slots.Count;

    public bool TryReadSeries(ReadOnlySpan<byte> payload)
    {
        _batch.Clear();
        if (!WalSeriesPayload.TryRead(payload, _batch))
        {
            return false;
        }

        for (int i = 0; i < _batch.Count; i++)
        {
            if (!TryDefine(_batch.SlotAt(i)) || !visitor.OnSeries(_batch.SlotAt(i), _batch.LabelsAt(i)))
            {
                return false;
            }
        }

        return true;
    }

    public bool TryReadPairs(ReadOnlySpan<byte> payload)
    {
        for (; !payload.IsEmpty; _pairCount++)
        {
            int nameBytes = payload.IndexOf(CanonicalLabels.Terminator) + 1;
            int valueBytes = payload[nameBytes..].IndexOf(CanonicalLabels.Terminator) + 1;
            if (valueBytes == 0 || !CanonicalLabels.IsCanonical(payload[..(nameBytes + valueBytes)]) || !visitor.OnPair(CanonicalLabels.TakeFirst(ref payload)))
            {
                return false;
            }
        }

        return true;
    }

    public bool TryReadLabelSets(ReadOnlySpan<byte> payload)
    {
        long slot = 0;
        for (int position = 0; position < payload.Length;)
        {
            if (!Varint.TryReadUInt32(payload, ref position, out uint jump)
                || !Varint.TryReadCount(payload, ref position, payload.Length, out int lengthBytes)
                || lengthBytes > payload.Length - position)
            {
                return false;
            }

            slot += jump;
            ReadOnlySpan<byte> pairs = payload.Slice(position, lengthBytes);
            if (_hashed.Count > 0 || !AreDefined(pairs) || !TryDefine(slot))
            {
                return false;
            }

            visitor.OnLabelSet((uint)slot, pairs);
            position += lengthBytes;
        }

        return true;
    }

    public bool TryReadHashes(ReadOnlySpan<byte> payload)
    {
        for (; payload.Length >= HashEntryBytes; payload = payload[HashEntryBytes..])
        {
            uint slot = BinaryPrimitives.ReadUInt32LittleEndian(payload);
            if (!Slots.Contains(slot) || !_hashed.Add(slot) || !visitor.OnHash(slot, BinaryPrimitives.ReadUInt32LittleEndian(payload[sizeof(uint)..])))
            {
                return false;
            }
        }

        return payload.IsEmpty;
    }

    private bool TryDefine(long slot)
    {
        bool isValid = slot >= _nextSlot && slot < uint.MaxValue && Slots.Add((uint)slot);
        _nextSlot = slot + 1;
        return isValid;
    }

    private bool AreDefined(ReadOnlySpan<byte> pairs)
    {
        for (int position = 0; position < pairs.Length;)
        {
            if (!Varint.TryRead(pairs, ref position, out ulong pair) || pair >= _pairCount)
            {
                return false;
            }
        }

        return true;
    }
}
