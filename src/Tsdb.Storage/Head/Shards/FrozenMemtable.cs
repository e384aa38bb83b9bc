using Tsdb.Model.Samples;
using Tsdb.Storage.Head.Memtable;

namespace Tsdb.Storage.Head.Shards;

/// <summary>A memtable that accepts no more samples and is waiting to be flushed.</summary>
/// <param name="Memtable">The memtable; the shard holds one reference until the flush is done.</param>
/// <param name="MinSequence">The first write it holds.</param>
/// <param name="MaxSequence">The last write it holds.</param>
/// <param name="FirstSegmentKept">Once the memtable's block is in the MANIFEST, the shard's WAL is needed only from this segment on.</param>
internal sealed record FrozenMemtable(ShardMemtable Memtable, SequenceNumber MinSequence, SequenceNumber MaxSequence, long FirstSegmentKept);
