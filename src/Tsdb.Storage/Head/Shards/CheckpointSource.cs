using Tsdb.Model.Samples;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Head.Shards;

/// <summary>The input of a checkpoint: a shard's state captured under its lock and read afterward without it.</summary>
/// <remarks>
/// Writes after the capture may be partly included. They are also in the WAL tail, and replaying them yields the same samples: each lane is read as a prefix,
/// so a replayed sample lands at its original rank or a later one.
/// </remarks>
/// <param name="Memtable">The active memtable, with a reference that the caller must release.</param>
/// <param name="Series">The shard's series.</param>
/// <param name="Logged">The slots already defined in this WAL generation.</param>
/// <param name="FirstSegment">The first WAL segment of the memtable's samples.</param>
/// <param name="TailSegment">The first WAL segment after the capture.</param>
/// <param name="MinSequence">The first write in the memtable.</param>
/// <param name="LastSequence">The last write before the capture.</param>
/// <param name="LogPosition">The end of the WAL at the capture.</param>
internal sealed record CheckpointSource(
    ShardMemtable Memtable,
    SeriesTable Series,
    SlotSet Logged,
    long FirstSegment,
    long TailSegment,
    SequenceNumber MinSequence,
    SequenceNumber LastSequence,
    long LogPosition)
{
    /// <summary>The slots that the checkpoint must define, ascending: those in the memtable and those in the WAL.</summary>
    public PostingBuffer Slots()
    {
        // Start from the table: a slot that replay mapped to another one is marked as logged, but is never used again.
        var slots = new PostingBuffer();
        slots.GetSpan(Series.Count + (Series.Count / 16)); // allocates once, even if series are being added
        slots.Clear();
        Series.CopyAll(slots);
        Span<uint> items = slots.GetWritableItems();
        int kept = 0;
        foreach (uint slot in items)
        {
            items[kept] = slot;
            kept += Logged.Contains(slot) || Memtable.ContainsAny(slot) ? 1 : 0;
        }

        slots.Truncate(kept);
        return slots;
    }
}
