using System.Collections.Immutable;
using Tsdb.Model.Samples;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;

namespace Tsdb.Storage.Head.Shards;

/// <summary>A shard's in-memory state after WAL replay.</summary>
/// <param name="Series">The series defined in its WAL.</param>
/// <param name="Logged">The series that have a SERIES record in retained segments.</param>
/// <param name="Frozen">Full memtables, oldest first, that wait to be flushed.</param>
/// <param name="Memtable">The active memtable.</param>
/// <param name="MinSequence">The first write in the memtable; 0 when it is empty.</param>
/// <param name="MaxSequence">The last write in the memtable; 0 when it is empty.</param>
/// <param name="OldestLogged">The first write replayed, even if flushed since; 0 if none.</param>
/// <param name="FirstSegment">The first WAL segment needed for the data in memory.</param>
/// <param name="LogBytes">The WAL size from that segment on.</param>
/// <param name="TailBytes">The WAL bytes not covered by a checkpoint.</param>
internal sealed record RecoveredShard(
    SeriesTable Series,
    SlotMarks Logged,
    ImmutableArray<FrozenMemtable> Frozen,
    ShardMemtable Memtable,
    SequenceNumber MinSequence,
    SequenceNumber MaxSequence,
    SequenceNumber OldestLogged,
    long FirstSegment,
    long LogBytes,
    long TailBytes);
