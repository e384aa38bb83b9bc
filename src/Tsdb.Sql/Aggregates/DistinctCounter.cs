using Tsdb.Model.Schema;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Aggregates;

/// <summary>Counts the distinct values of each group. Many are divided among partitions by group and value, so that even one group uses all workers.</summary>
/// <param name="valueTypes">The types of the columns of a value.</param>
/// <param name="resultType">The type of a count.</param>
/// <param name="memory">Owns the buffers.</param>
/// <param name="budget">The query's budget.</param>
/// <param name="workers">The context whose workers it may use; null if it runs on a worker itself.</param>
internal sealed class DistinctCounter(FieldType[] valueTypes, FieldType resultType, BatchMemory memory, QueryBudget budget, StatementContext? workers)
    : Accumulator, IDisposable
{
    private readonly ColumnBuffer _groups = new(memory);
    private readonly Seen _first = new([FieldType.Signed64, .. valueTypes], budget);
    private Partitions<Seen>? _partitions;
    private long[] _counts = [];
    private int _groupCount;

    public override void Grow(int groupCount) => _groupCount = groupCount;

    public override void Add(in RowBatch rows, GroupRuns runs)
    {
        RowBatch keys = runs.Prepend(rows, valueTypes.Length, _groups);
        if (_partitions is not null)
        {
            _partitions.Add(keys);
            return;
        }

        _first.Add(keys);
        if (workers is not null && Partitioning.Pays(_first.Keys, workers) && Partitioning.IsAffordable(workers))
        {
            Divide(workers);
        }
    }

    public override void Write(int start, int end, ColumnBuffer results)
    {
        if (start == 0)
        {
            memory.Reserve(ref _counts, _groupCount).Clear();
            foreach (Seen seen in _partitions?.Finish(complete: _ => { }) ?? [_first])
            {
                for (int key = 0; key < seen.Keys.Count; key++)
                {
                    _counts[seen.Keys.FirstWordOf(key)]++;
                }
            }
        }

        _counts.AsSpan(start..end).CopyTo(results.Extend(end - start, resultType));
    }

    public override void Slide(in RowBatch rows, ReadOnlySpan<RowRange> frames, ColumnBuffer results) =>
        throw new StatementException(Aggregator.NoDistinctOver);

    public void Dispose()
    {
        _partitions?.Dispose();
        _first.Dispose();
    }

    private void Divide(StatementContext context)
    {
        FieldType[] types = [FieldType.Signed64, .. valueTypes];
        _partitions = new Partitions<Seen>(types.Length, [.. Enumerable.Range(0, types.Length)], () => new Seen(types, budget), context);
        ColumnBuffer[] columns = Array.ConvertAll(types, _ => new ColumnBuffer(memory));
        for (int start = 0, end; start < _first.Keys.Count; start = end)
        {
            end = Math.Min(_first.Keys.Count, start + context.BatchRowsOf(types.Length));
            foreach ((int index, ColumnBuffer column) in columns.Index())
            {
                column.Clear();
                _first.Keys.Write(index, start, end, column);
            }

            _partitions.Add(new RowBatch(end - start, Array.ConvertAll(columns, column => column.Values)));
        }

        _first.Dispose();
    }

    private sealed class Seen : IPartition
    {
        private readonly BatchMemory _memory;

        public Seen(FieldType[] types, QueryBudget budget)
        {
            _memory = new BatchMemory(budget);
            Keys = new KeyTable(types, _memory, budget);
        }

        public KeyTable Keys { get; }

        public void Add(RowBatch rows) => Keys.AddNew(rows);

        public void Dispose() => _memory.Dispose();
    }
}
