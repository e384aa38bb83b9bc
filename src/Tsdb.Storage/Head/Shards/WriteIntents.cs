using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Head.Shards;

/// <summary>What each shard logs before its part of a write with wide integers: both samples of each integer of which it stores one.</summary>
/// <param name="Bodies">For each shard, the bodies of its markers.</param>
/// <param name="DurableThrough">See <see cref="IntentPayload.DurableThrough"/>.</param>
internal sealed record WriteIntents(IReadOnlyList<byte[]>[] Bodies, SequenceNumber DurableThrough = default)
{
    /// <summary>Returns the intents of an admitted batch; null if it has no exact copy together with its float.</summary>
    /// <remarks>Samples are paired by time and value, which needs no knowledge of fields. A chance match only logs a sample once more.</remarks>
    public static WriteIntents? Of(WriteBatch batch, Shard[] shards)
    {
        List<WideSample>[] parts = Array.ConvertAll(shards, shard => WideSamplesOf(batch.Shards[shard.Index], shard));
        var pairs = new Dictionary<(long, double), (ulong Floats, ulong Copies)>(); // the shards of both kinds, as bits modulo 64
        for (int shard = 0; shard < parts.Length; shard++)
        {
            foreach (WideSample sample in parts[shard])
            {
                ref (ulong Floats, ulong Copies) pair = ref CollectionsMarshal.GetValueRefOrAddDefault(pairs, (sample.TimestampNs, sample.Rounded), out _);
                (sample.Tag == WideSample.FloatTag ? ref pair.Floats : ref pair.Copies) |= 1UL << shard;
            }
        }

        List<WideSample>[] logged = Array.ConvertAll(parts, _ => new List<WideSample>());
        foreach (WideSample sample in parts.SelectMany(part => part))
        {
            (ulong floats, ulong copies) = pairs[(sample.TimestampNs, sample.Rounded)];
            for (int shard = 0; shard < parts.Length && floats != 0 && copies != 0; shard++)
            {
                if (((floats | copies) & (1UL << shard)) != 0)
                {
                    logged[shard].Add(sample);
                }
            }
        }

        return Array.Exists(logged, samples => samples.Count > 0) ? new WriteIntents(Array.ConvertAll(logged, IntentPayload.Encode)) : null;
    }

    private static List<WideSample> WideSamplesOf(ShardColumns columns, Shard shard)
    {
        var samples = new List<WideSample>();
        var known = new Dictionary<uint, byte[]>();
        var buffer = new ArrayBufferWriter<byte>();
        for (int i = 0; i < columns.Count; i++)
        {
            if (Math.Abs(columns.Values[i]) >= OpaqueValue.WideInteger)
            {
                Add(columns.Series[i], columns.TimestampsNs[i], WideSample.FloatTag, BitConverter.DoubleToUInt64Bits(columns.Values[i]));
            }
        }

        for (int i = 0; columns.Histograms is { } opaque && i < opaque.Count; i++)
        {
            if (opaque.EncodedAt(i) is var encoded && OpaqueValue.IsInteger(encoded))
            {
                Add(opaque.Series[i], opaque.TimestampsNs[i], encoded[0], BinaryPrimitives.ReadUInt64LittleEndian(encoded[1..]));
            }
        }

        return samples;

        void Add(uint slot, long timestampNs, byte tag, ulong bits)
        {
            if (!known.TryGetValue(slot, out byte[]? labels))
            {
                buffer.ResetWrittenCount();
                shard.Series.CopyLabels(slot, buffer);
                known[slot] = labels = buffer.WrittenSpan.ToArray();
            }

            samples.Add(new WideSample(labels, timestampNs, tag, bits));
        }
    }
}
