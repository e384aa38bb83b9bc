using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Aggregates;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Windows;

/// <summary>Sorts all rows of a window's input, and computes its functions in that order.</summary>
internal sealed class WindowEvaluator
{
    private readonly RowBatch _rows;
    private readonly Projector _columns;
    private readonly QueryBudget _budget;
    private readonly ReadOnlyMemory<int> _partitions;
    private readonly FrameFinder _frames;

    public WindowEvaluator(WindowPlan plan, RowBatch rows, Projector columns, BatchMemory memory, QueryBudget budget)
    {
        _rows = rows;
        _columns = columns;
        _budget = budget;
        Order = new RowOrder(rows.Count, memory, budget).ThenBy(rows, plan.PartitionBy.Select(key => new SortColumn(columns.IndexOf(key))));
        _partitions = Order.ListTies(memory);
        Order.ThenBy(rows, plan.OrderBy.Select(columns.ColumnOf));
        SortKey? first = plan.OrderBy.Count > 0 ? plan.OrderBy[0] : null;
        _frames = new FrameFinder(Order, first, first is null ? default : rows.Columns[columns.IndexOf(first.Value)], new Checkpoint(budget));
    }

    public RowOrder Order { get; }

    /// <summary>Returns the expressions that the rows must have as columns.</summary>
    public static IEnumerable<Expr> InputsOf(WindowPlan plan) =>
        [.. plan.PartitionBy, .. plan.OrderBy.Select(key => key.Value), .. plan.Calls.SelectMany(window => InputsOf(window.Call))];

    public ColumnVector Compute(WindowCall window, BatchMemory memory)
    {
        AggregateCall call = window.Call;
        var results = new ColumnBuffer(memory);
        using var scratch = new BatchMemory(_budget);
        RowBatch inputs = new Picker(scratch).Pick(_columns.Select(_rows, InputsOf(call)), Order.Rows);
        if (Ranking.Of(call) is { } ranking)
        {
            Span<long> ranks = results.Extend(_rows.Count, call.Type.Storage);
            foreach (RowRange partition in Partitions())
            {
                Ranking.Compute(ranking, Order, partition, ranks);
            }
        }
        else if (WindowFunctions.Names.Contains(call.Name))
        {
            results.Append(Navigate(window, inputs.Columns, scratch));
        }
        else
        {
            using var aggregator = new Aggregator(call, scratch, _budget);
            aggregator.Slide(inputs, FramesOf(window.Frame, scratch), results);
        }

        return results.Values;
    }

    private static IEnumerable<Expr> InputsOf(AggregateCall call) => call switch
    {
        _ when !WindowFunctions.Names.Contains(call.Name) => Aggregator.InputsOf(call),
        { Filter: not null } => throw new StatementException($"FILTER is not supported with the window function {call.Name}"),
        { Name: "ntile" } => [],
        _ => call.Arguments.Where((_, index) => index != 1), // the second is a constant
    };

    /// <summary>Returns the n of <see cref="Navigate"/>: the call's second argument or else 1, negated for the functions that count backward.</summary>
    public static long PositionOf(AggregateCall call)
    {
        long position = call.Arguments.Count > 1 ? WindowFunctions.IntegerOf(call.Arguments[1])!.Value : 1;
        return call.Name is "lag" or "last_value" ? -position : position;
    }

    private static RowRange SideOf(int row, RowRange partition, bool isBefore) =>
        isBefore ? new RowRange(partition.Start, row) : new RowRange(row + 1, partition.End);

    /// <summary>Returns the positions of each partition in <see cref="Order"/>.</summary>
    public IEnumerable<RowRange> Partitions()
    {
        for (int i = 1; i < _partitions.Length; i++)
        {
            yield return new RowRange(_partitions.Span[i - 1], _partitions.Span[i]);
        }
    }

    private Span<RowRange> FramesOf(Frame frame, BatchMemory scratch)
    {
        RowRange[] frames = [];
        scratch.Reserve(ref frames, _rows.Count);
        foreach (RowRange partition in Partitions())
        {
            _frames.Find(frame, partition, frames);
        }

        return frames.AsSpan(0, _rows.Count);
    }

    // Each of lag, lead, first_value, last_value and nth_value gives a row the nth value of some range of rows, counted from its end if n is negative.
    // For lag and lead, that range is the part of the partition before or after the row: lag(x, 2) has n = -2. For the others, it is the row's frame.
    private ColumnVector Navigate(WindowCall window, ColumnVector[] inputs, BatchMemory scratch)
    {
        AggregateCall call = window.Call;
        bool isShift = call.Name is "lag" or "lead";
        long n = PositionOf(call);
        if (isShift && n == 0)
        {
            return inputs[0]; // lag(x, 0) is x
        }

        int count = _rows.Count;
        bool hasDefaults = inputs.Length > 1;
        var finder = new NthRowFinder(inputs[0], count, call.IgnoresNulls, scratch);
        ReadOnlySpan<RowRange> frames = isShift ? [] : FramesOf(window.Frame, scratch);
        int[] sources = []; // for each row, the position of its result among the values
        scratch.Reserve(ref sources, count);
        foreach (RowRange partition in Partitions())
        {
            for (int row = partition.Start; row < partition.End; row++)
            {
                RowRange range = isShift ? SideOf(row, partition, isBefore: n < 0) : frames[row];
                if (!finder.TryFind(range, n, out sources[row]))
                {
                    sources[row] = hasDefaults ? count + row : Picker.NoRow;
                }
            }
        }

        ColumnVector values = hasDefaults ? AppendDefaults(inputs, scratch) : inputs[0];
        return new Picker(scratch).Pick(values, sources.AsSpan(0, count));
    }

    // Returns the values of all rows followed by their defaults, so that one position can name either.
    private ColumnVector AppendDefaults(ColumnVector[] inputs, BatchMemory scratch)
    {
        IEnumerable<RowBatch> batches = inputs.Select(input => new RowBatch(_rows.Count, [input]));
        return RowStore.Collect(batches, 1, scratch).Columns[0];
    }
}
