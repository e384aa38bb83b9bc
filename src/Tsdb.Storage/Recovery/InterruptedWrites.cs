using System.Buffers.Binary;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Recovery;

/// <summary>Completes the wide integers of which a crash has kept only the float or only the exact copy, from the intents of the other shards.</summary>
internal sealed class InterruptedWrites
{
    private readonly SortedDictionary<ulong, List<WideSample>> _missing = []; // by sequence number

    /// <summary>Finds the missing samples.</summary>
    /// <param name="replayed">What each shard has replayed.</param>
    /// <param name="flushedThrough">The last flushed write. A flush has first made all earlier intents' writes durable.</param>
    /// <param name="deletions">A sample that was deleted later stays absent.</param>
    public InterruptedWrites(ReplayedIntents[] replayed, SequenceNumber flushedThrough, IReadOnlyList<Tombstone> deletions)
    {
        foreach (IntentPayload intent in replayed.SelectMany(shard => shard.Begun).Where(intent => intent.Sequence > flushedThrough))
        {
            List<WideSample> samples = intent.TryDecode() ?? throw new CorruptionException("An intent in the WAL", 0, "its samples cannot be decoded");
            samples.RemoveAll(sample => !replayed[ShardOf(sample, replayed.Length)].Lacks(intent.Sequence) || deletions.Any(deletion =>
                deletion.Sequence > intent.Sequence && deletion.Range.Contains(sample.TimestampNs) && deletion.Matches(sample.Labels)));
            if (samples.Count > 0 && !_missing.TryAdd(intent.Sequence.Value, samples))
            {
                _missing[intent.Sequence.Value].AddRange(samples);
            }
        }
    }

    /// <summary>Appends the missing samples in write order, with intents of their own in case of another crash.</summary>
    /// <param name="shards">The started shards, before any other write.</param>
    /// <param name="keepsSequences">False after resharding, which has flushed later writes.</param>
    public void Complete(Shard[] shards, bool keepsSequences)
    {
        foreach ((ulong sequence, List<WideSample> samples) in _missing)
        {
            ILookup<int, WideSample> parts = samples.ToLookup(sample => ShardOf(sample, shards.Length));
            var intents = new WriteIntents(Array.ConvertAll(shards, shard => IntentPayload.Encode(parts[shard.Index])));
            var terms = new BatchTerms(TenantId.Default, Epoch: 0, IsAdmitted: true, keepsSequences ? new SequenceNumber(sequence) : null, intents);
            foreach (IGrouping<int, WideSample> part in parts)
            {
                shards[part.Key].Append(terms, ColumnsOf(part, shards[part.Key]), filterSynthetic: (_, _) => { });
            }
        }
    }

    private static int ShardOf(WideSample sample, int shardCount) => SeriesPlacement.ShardOf(SeriesPlacement.VirtualShardOf(sample.Labels), shardCount);

    private static ShardColumns ColumnsOf(IEnumerable<WideSample> samples, Shard shard)
    {
        var batch = new WriteBatch(shardCount: 1);
        Span<byte> copy = stackalloc byte[OpaqueValue.IntegerBytes];
        foreach (WideSample sample in samples)
        {
            var series = new SeriesHandle(0, shard.Resolve(sample.Labels));
            if (sample.Tag == WideSample.FloatTag)
            {
                batch.Add(series, sample.TimestampNs, sample.Rounded);
            }
            else
            {
                copy[0] = sample.Tag;
                BinaryPrimitives.WriteUInt64LittleEndian(copy[1..], sample.Bits);
                batch.AddOpaque(series, sample.TimestampNs, copy);
            }
        }

        return batch.Shards[0];
    }
}
