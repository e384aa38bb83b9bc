using Tsdb.Model.Time;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Windows;

/// <summary>Computes a window over rows that arrive in the order of time, holding only those that a result still depends on.</summary>
/// <remarks>
/// In each round, <see cref="WindowEvaluator"/> treats the held rows as the whole input. A result is final if no later row can be within its
/// <see cref="WindowReach"/>. With <c>lead(x)</c>, all rows of a partition but the last are returned, and only that one stays for the next round.
/// </remarks>
internal sealed class StreamedWindow
{
    private readonly WindowPlan _plan;
    private readonly WindowReach _reach;
    private readonly StatementContext _context;
    private readonly BatchMemory _memory;
    private readonly Projector _columns;
    private readonly RowStore _held;
    private bool[] _isReturned = []; // by held row
    private bool[] _isKept = [];
    private int[] _positions = []; // by held row: its position in the window's order if its result has just become final, otherwise -1
    private int _keptCount; // the leading rows, which earlier rounds have left

    private StreamedWindow(WindowPlan plan, BatchMemory memory, StatementContext context)
    {
        (_plan, _reach, _context, _memory) = (plan, WindowReach.Of(plan)!, context, memory);
        _columns = Projector.Extending(plan.Input.Output, WindowEvaluator.InputsOf(plan), memory, context);
        _held = new RowStore(_columns.ColumnCount, memory);
    }

    public static IEnumerable<RowBatch> Run(WindowPlan plan, IEnumerable<RowBatch> input, StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        foreach (RowBatch batch in new StreamedWindow(plan, memory, context).Read(input))
        {
            yield return batch;
        }
    }

    private IEnumerable<RowBatch> Read(IEnumerable<RowBatch> input)
    {
        foreach (RowBatch batch in input)
        {
            _held.Append(_columns.Apply(batch));
            if (_held.HasDoubled)
            {
                foreach (RowBatch final in RunRound(isLast: false))
                {
                    yield return final;
                }
            }
        }

        foreach (RowBatch final in RunRound(isLast: true))
        {
            yield return final;
        }
    }

    private IEnumerable<RowBatch> RunRound(bool isLast)
    {
        using var scratch = new BatchMemory(_context.Budget);
        RowBatch rows = _held.Rows;
        var window = new WindowEvaluator(_plan, rows, _columns, scratch, _context.Budget);
        _memory.Reserve(ref _isReturned, rows.Count, _keptCount)[_keptCount..].Clear();
        _memory.Reserve(ref _isKept, rows.Count).Clear();
        _memory.Reserve(ref _positions, rows.Count).Fill(-1);
        foreach (RowRange partition in window.Partitions())
        {
            Settle(new Partition(rows, window.Order, partition, _columns, _plan.OrderBy[0]), isLast);
        }

        var results = new RowBatch(rows.Count, [.. _plan.Calls.Select(call => window.Compute(call, scratch))]);
        (var inputs, var outputs) = (new Picker(scratch), new Picker(scratch));
        RowBatch passed = _columns.Select(rows, _plan.Input.Output);
        foreach (int[] final in Enumerable.Range(0, rows.Count).Where(row => _positions[row] >= 0).Chunk(_context.BatchRowsOf(_plan.Output.Count)))
        {
            int[] positions = Array.ConvertAll(final, row => _positions[row]);
            yield return new RowBatch(final.Length, [.. inputs.Pick(passed, final).Columns, .. outputs.Pick(results, positions).Columns]);
        }

        DropUnneeded(scratch);
    }

    // Marks the rows of a partition whose results are final, and those that the others or later rows need.
    private void Settle(Partition partition, bool isLast)
    {
        int finalEnd = isLast ? partition.End : EndOfFinal(partition);
        for (int position = partition.Start; position < finalEnd; position++)
        {
            int row = partition.RowAt(position);
            _positions[row] = _isReturned[row] ? -1 : position;
            _isReturned[row] = true;
        }

        long openNs = finalEnd < partition.End ? partition.TimeAt(finalEnd) : partition.LatestNs;
        int byRows = (int)Math.Max(partition.Start, finalEnd - _reach.Before.Rows);
        int keptStart = Math.Min(byRows, partition.FirstFrom(Timestamps.AddSaturating(openNs, -_reach.Before.Ns)));
        for (int position = keptStart; position < partition.End; position++)
        {
            _isKept[partition.RowAt(position)] = true;
        }

        foreach ((Expr argument, long count) in _reach.Before.Values)
        {
            partition.ValuesBefore(keptStart, argument, count).ForEach(position => _isKept[partition.RowAt(position)] = true);
        }
    }

    // More rows may come with the latest time, and may sort before those that have it. So only the rows of earlier times have their positions.
    private int EndOfFinal(Partition partition)
    {
        int placedEnd = partition.FirstFrom(partition.LatestNs);
        int byRows = (int)Math.Max(partition.Start, placedEnd - _reach.After.Rows);
        int end = Math.Min(byRows, partition.FirstFrom(Timestamps.AddSaturating(partition.LatestNs, -_reach.After.Ns)));
        foreach ((Expr argument, long count) in _reach.After.Values.Where(values => values.Count > 0))
        {
            List<int> last = partition.ValuesBefore(placedEnd, argument, count);
            end = Math.Min(end, last.Count == count ? last[^1] : partition.Start);
        }

        return end;
    }

    private void DropUnneeded(BatchMemory scratch)
    {
        int[] kept = [];
        scratch.Reserve(ref kept, _held.Count);
        _keptCount = 0;
        for (int row = 0; row < _held.Count; row++)
        {
            if (_isKept[row])
            {
                (kept[_keptCount], _isReturned[_keptCount]) = (row, _isReturned[row]);
                _keptCount++;
            }
        }

        _held.Keep(kept.AsSpan(0, _keptCount), _context.Budget);
    }

    /// <summary>The sorted rows of one partition. Descending times are inverted, so that they always ascend.</summary>
    private sealed class Partition(RowBatch rows, RowOrder order, RowRange range, Projector columns, SortKey key)
    {
        private readonly ColumnVector _times = rows.Columns[columns.IndexOf(key.Value)];

        public int Start => range.Start;

        public int End => range.End;

        /// <summary>The time of the last row of any partition. No later row is before it.</summary>
        public long LatestNs => TimeOf(rows.Count - 1);

        public int RowAt(int position) => order.Rows[position];

        public long TimeAt(int position) => TimeOf(RowAt(position));

        /// <summary>Returns the first position at or after a time.</summary>
        public int FirstFrom(long timeNs)
        {
            int position = End;
            while (position > Start && TimeAt(position - 1) >= timeNs)
            {
                position--;
            }

            return position;
        }

        /// <summary>Returns up to a number of positions before one at which an argument is not null, the nearest first.</summary>
        public List<int> ValuesBefore(int end, Expr argument, long count)
        {
            (ColumnVector values, List<int> positions) = (rows.Columns[columns.IndexOf(argument)], []);
            for (int position = end - 1; position >= Start && positions.Count < count; position--)
            {
                if (!values.IsNull(RowAt(position)))
                {
                    positions.Add(position);
                }
            }

            return positions;
        }

        private long TimeOf(int row) => key.IsDescending ? ~_times.Bits[row] : _times.Bits[row];
    }
}
