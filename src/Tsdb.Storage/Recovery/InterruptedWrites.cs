using System.Buffers.Binary;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Writing;

namespace Tsdb.Storage.Recovery;

/// <summary>Completes the wide integers of which a crash of release 0.6.0 has kept only the float or only the exact copy, from its intents.</summary>
internal static class InterruptedWrites
{
    /// <summary>Returns the missing samples in write order, by the shard to which that release wrote them.</summary>
    /// <param name="replayed">What each shard has replayed.</param>
    /// <param name="flushedThrough">The last flushed write. A flush has first made all earlier intents' writes durable.</param>
    /// <param name="deletions">A sample that was deleted later stays absent.</param>
    public static ILookup<int, (SequenceNumber Write, WideSample Sample)> FindMissing(
        ReplayedIntents[] replayed, SequenceNumber flushedThrough, IReadOnlyList<Tombstone> deletions) =>
        (from intent in replayed.SelectMany(shard => shard.Begun)
         where intent.Sequence > flushedThrough
         orderby intent.Sequence.Value
         from sample in intent.TryDecode() ?? throw new CorruptionException("An intent in the WAL", 0, "its samples cannot be decoded")
         let shard = SeriesPlacement.ShardOf(SeriesPlacement.VirtualShardOf(sample.Labels), replayed.Length)
         where replayed[shard].Lacks(intent.Sequence) && !deletions.Any(deletion =>
             deletion.Sequence > intent.Sequence && deletion.Range.Contains(sample.TimestampNs) && deletion.Matches(sample.Labels))
         select (shard, intent.Sequence, sample)).ToLookup(missing => missing.shard, missing => (missing.Sequence, missing.sample));

    /// <summary>Logs the missing samples of a shard under their own sequence numbers, so that the next recovery finds those writes whole.</summary>
    /// <param name="missing">The samples in write order.</param>
    /// <param name="wal">The shard's WAL.</param>
    /// <param name="firstSlot">The first slot that is free. Replay maps a series that has another slot to that one.</param>
    public static void Log(IEnumerable<(SequenceNumber Write, WideSample Sample)> missing, WalWriter wal, uint firstSlot)
    {
        var slots = new Dictionary<LabelSet, uint>();
        Span<byte> copy = stackalloc byte[OpaqueValue.IntegerBytes];
        foreach (IGrouping<SequenceNumber, WideSample> write in missing.GroupBy(one => one.Write, one => one.Sample))
        {
            var series = new WalSeriesBatch();
            var batch = new WriteBatch(shardCount: 1);
            foreach (WideSample sample in write)
            {
                var labels = LabelSet.FromTrusted(sample.Labels);
                if (slots.TryAdd(labels, firstSlot + (uint)slots.Count))
                {
                    series.Add(slots[labels], sample.Labels);
                }

                var handle = new SeriesHandle(0, new SeriesRef(slots[labels]));
                if (sample.Tag == WideSample.FloatTag)
                {
                    batch.Add(handle, sample.TimestampNs, BitConverter.UInt64BitsToDouble(sample.Bits));
                }
                else
                {
                    copy[0] = sample.Tag;
                    BinaryPrimitives.WriteUInt64LittleEndian(copy[1..], sample.Bits);
                    batch.AddOpaque(handle, sample.TimestampNs, copy);
                }
            }

            ShardColumns columns = batch.Shards[0];
            wal.AppendSeries(write.Key, TenantId.Default, series);
            wal.AppendSamples(write.Key, TenantId.Default, columns.Series, columns.TimestampsNs, columns.Values, columns.Histograms);
        }
    }
}
