using Tsdb.Query.Parallel;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Scanning;

/// <summary>Lets a worker decode, join and filter long series while the query's thread aggregates the batches before. The batches stay the same.</summary>
internal static class ScanAhead
{
    private const int DirectRows = 1 << 18; // for a shorter scan, the copies and the wake-ups cost more than they save
    private const int SlotCount = 4;
    private const int SlotBytes = 256 << 10;
    private const int MaxSlotBatches = 64;

    /// <summary>Reads a scan that calls nothing of its consumer. The statement must keep its read point until the scan ends.</summary>
    public static IEnumerable<SeriesRows> Read(IEnumerable<SeriesRows> scan, StatementContext context)
    {
        using IEnumerator<SeriesRows> batches = scan.GetEnumerator();
        bool hasWorker = context.Parallelism > 1 && context.Budget.CanSpare(samples: 0, 4L * SlotCount * SlotBytes);
        for (long rows = 0; !hasWorker || rows < DirectRows; rows += batches.Current.Rows.Count)
        {
            if (!batches.MoveNext())
            {
                yield break;
            }

            yield return batches.Current;
        }

        using var memory = new BatchMemory(context.Budget);
        Slot[] slots = [.. Enumerable.Range(0, SlotCount).Select(_ => new Slot(memory))];
        bool hasEnded = false;
        using var work = new OrderedWork<Slot>(slots, int.MaxValue, Fill, maxWorkers: 1, context.ScheduleWorker) { IsSequential = true };
        for (int piece = 0; work.Take(piece) is { Batches.Count: > 0 } slot; piece++)
        {
            foreach (SeriesRows rows in slot.Batches)
            {
                yield return rows;
            }
        }

        void Fill(Slot slot, int piece)
        {
            slot.Batches.Clear();
            bool mayContinue = !hasEnded;
            hasEnded = true; // also if the scan throws
            for (long bytes = 0; mayContinue && bytes < SlotBytes && slot.Batches.Count < MaxSlotBatches;)
            {
                mayContinue = batches.MoveNext();
                bytes += mayContinue ? slot.Add(batches.Current) : 0;
            }

            hasEnded = !mayContinue;
        }
    }

    private sealed class Slot(BatchMemory memory)
    {
        private readonly List<BatchBuffer> _buffers = []; // one for each batch, which so keeps the types of its columns

        public List<SeriesRows> Batches { get; } = [];

        /// <summary>Adds a copy of a batch, and returns its size.</summary>
        public long Add(in SeriesRows rows)
        {
            if (_buffers.Count == Batches.Count)
            {
                _buffers.Add(new BatchBuffer(rows.Rows.Columns.Length, memory));
            }

            BatchBuffer copy = _buffers[Batches.Count];
            copy.Clear();
            long bytes = copy.Append(rows.Rows);
            Batches.Add(rows with { Rows = copy.Rows });
            return bytes;
        }
    }
}
