using Tsdb.Codecs.Bits;
using Tsdb.Model.Labels;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Records;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Head.Checkpoints;

/// <summary>Writes the sections of one checkpoint that define series (docs/formats/wal.md#checkpoint). Single use.</summary>
/// <remarks>The sections mirror the series table, so neither writing nor loading them builds, hashes or looks up the text of a label set.</remarks>
/// <param name="table">The series; it may grow concurrently.</param>
/// <param name="writeSection">Writes a section, given its type, its payload and whether that is compressible.</param>
internal sealed class CheckpointSeriesWriter(SeriesTable table, Action<CheckpointSectionType, ReadOnlySpan<byte>, bool> writeSection)
{
    private readonly Renumbering _numbers = new(); // omits the pairs of series that are not written
    private readonly PayloadBuilder _pairs = new();
    private readonly PayloadBuilder _sets = new();
    private readonly PayloadBuilder _hashes = new();
    private byte[] _set = [];

    /// <summary>Writes the series of the given slots, which must ascend.</summary>
    public void Write(ReadOnlySpan<uint> slots)
    {
        var written = new SlotSet();
        uint previous = 0;
        foreach (uint slot in slots)
        {
            ReadOnlySpan<byte> set = Renumber(table.PairsOf(slot));
            _sets.WriteVarint(_sets.LengthBytes == 0 ? slot : slot - previous);
            _sets.WriteVarint((ulong)set.Length);
            _sets.Write(set);
            written.Add(slot);
            previous = slot;
            if (IsFull(_sets) || slot == slots[^1])
            {
                Flush(CheckpointSectionType.Pairs, _pairs);
                Flush(CheckpointSectionType.LabelSets, _sets);
            }
        }

        // In the order of the index, so that both indexes are accessed sequentially.
        table.Identities.ForEach((hash, slot) =>
        {
            if (written.Contains(slot))
            {
                AddHash(slot, hash);
            }
        });
        Flush(CheckpointSectionType.Hashes, _hashes);
    }

    private static bool IsFull(PayloadBuilder payload) => payload.LengthBytes >= CheckpointFormat.TargetPayloadBytes;

    private ReadOnlySpan<byte> Renumber(ReadOnlySpan<byte> pairs)
    {
        if (_set.Length < pairs.Length * Varint.MaxLength32)
        {
            _set = new byte[pairs.Length * Varint.MaxLength32];
        }

        int length = 0;
        for (int position = 0; position < pairs.Length;)
        {
            Varint.TryReadUInt32(pairs, ref position, out uint pair);
            uint number = _numbers.Find(pair);
            length += Varint.Write(_set.AsSpan(length), number == uint.MaxValue ? AddPair(pair) : number);
        }

        return _set.AsSpan(0, length);
    }

    private uint AddPair(uint pair)
    {
        _pairs.Write(table.NameOf(pair));
        _pairs.WriteByte(CanonicalLabels.Terminator);
        _pairs.Write(table.ValueOf(pair));
        _pairs.WriteByte(CanonicalLabels.Terminator);
        if (IsFull(_pairs))
        {
            Flush(CheckpointSectionType.Pairs, _pairs);
        }

        _numbers.Add(pair);
        return _numbers.Find(pair);
    }

    private void AddHash(uint slot, uint hash)
    {
        _hashes.WriteUInt32(slot);
        _hashes.WriteUInt32(hash);
        if (IsFull(_hashes))
        {
            Flush(CheckpointSectionType.Hashes, _hashes);
        }
    }

    private void Flush(CheckpointSectionType type, PayloadBuilder payload)
    {
        if (payload.LengthBytes > 0)
        {
            writeSection(type, payload.Payload, type == CheckpointSectionType.Pairs);
            payload.Clear();
        }
    }
}
