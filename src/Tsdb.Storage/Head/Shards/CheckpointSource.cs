using Tsdb.Model.Samples;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;

namespace Tsdb.Storage.Head.Shards;

/// <summary>The input of a checkpoint: a shard's state captured under its lock and read afterward without it.</summary>
/// <remarks>
/// Writes after the capture may be partly included. They are also in the WAL tail, and replaying them yields the same samples: each lane is read as a prefix,
/// so a replayed sample lands at its original rank or a later one.
/// </remarks>
/// <param name="Memtable">The active memtable, with a reference that the caller must release.</param>
/// <param name="Series">The shard's series.</param>
/// <param name="Logged">The slots already defined in this WAL generation, ascending.</param>
/// <param name="FirstSegment">The first WAL segment of the memtable's samples.</param>
/// <param name="TailSegment">The first WAL segment after the capture.</param>
/// <param name="MinSequence">The first write in the memtable.</param>
/// <param name="LastSequence">The last write before the capture.</param>
/// <param name="LogPosition">The end of the WAL at the capture.</param>
internal sealed record CheckpointSource(
    ShardMemtable Memtable,
    SeriesTable Series,
    List<uint> Logged,
    long FirstSegment,
    long TailSegment,
    SequenceNumber MinSequence,
    SequenceNumber LastSequence,
    long LogPosition)
{
    /// <summary>The slots that the checkpoint must define, ascending: those in the memtable and those in the WAL.</summary>
    public List<uint> Slots()
    {
        var held = new List<uint>();
        Memtable.CopySlots(held);
        held.Sort();
        var slots = new List<uint>(Logged.Count);
        int next = 0;
        foreach (uint slot in held)
        {
            for (; next < Logged.Count && Logged[next] < slot; next++)
            {
                slots.Add(Logged[next]);
            }

            next += next < Logged.Count && Logged[next] == slot ? 1 : 0;
            slots.Add(slot);
        }

        slots.AddRange(Logged[next..]);

        // A slot that replay mapped to another one is marked as logged, but is never used again.
        slots.RemoveAll(slot => !Series.Contains(slot));
        return slots;
    }
}
