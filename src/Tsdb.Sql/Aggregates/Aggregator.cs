using Tsdb.Model.Schema;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Evaluation;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Kernels;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Aggregates;

/// <summary>Runs one aggregate call. It applies <c>FILTER</c> and <c>DISTINCT</c>, skips nulls, and passes the other rows to the function.</summary>
internal sealed class Aggregator : IDisposable
{
    public const string NoDistinctOver = "approx_distinct and DISTINCT are not supported with OVER";

    private readonly BatchMemory _memory;
    private readonly Accumulator _accumulator;
    private readonly Selection _counted;
    private readonly Selection _distinct;
    private readonly ColumnBuffer _groups;
    private readonly KeyTable? _seen; // the group and the values
    private readonly bool _hasFilter;
    private readonly int _valueCount;
    private readonly int _requiredCount; // the leading columns that must not be null
    private int[] _rows = [];

    /// <summary>Creates the state of a call without groups.</summary>
    /// <param name="call">The call.</param>
    /// <param name="memory">Owns the buffers.</param>
    /// <param name="budget">The query's budget.</param>
    /// <param name="workers">The context whose workers it may use; null for none.</param>
    public Aggregator(AggregateCall call, BatchMemory memory, QueryBudget budget, StatementContext? workers = null)
    {
        FieldType[] types = [.. AggregateFunctions.ValuesOf(call).Select(value => value.Type.Storage)];
        _memory = memory;
        bool countsDistinct = call is { Name: "approx_distinct" } or { Name: "count", IsDistinct: true };
        _accumulator = countsDistinct
            ? new DistinctCounter(types, call.Type.Storage, memory, budget, workers)
            : new AccumulatorFactory(call, memory, budget).Create();
        _counted = new Selection(memory);
        _distinct = new Selection(memory);
        _groups = new ColumnBuffer(memory);
        _hasFilter = call.Filter is not null;
        _valueCount = types.Length;
        _requiredCount = call is { Name: "first_value" or "last_value", IgnoresNulls: false } ? 0 : types.Length;
        if (!countsDistinct && call is { IsDistinct: true, Name: not ("first_value" or "last_value" or "min" or "max") })
        {
            _seen = new KeyTable([FieldType.Signed64, .. types], memory, budget);
        }
    }

    /// <summary>Returns the expressions of the columns that a call needs.</summary>
    public static IEnumerable<Expr> InputsOf(AggregateCall call) => AggregateFunctions.ValuesOf(call).Concat(call.Inputs.Skip(call.Arguments.Count));

    /// <inheritdoc cref="Accumulator.Grow"/>
    public void Grow(int groupCount) => _accumulator.Grow(groupCount);

    public void Add(RowBatch inputs, GroupRuns runs)
    {
        if (MaySkipRows(inputs))
        {
            ReadOnlySpan<int> rows = ListCounted(inputs);
            inputs = _counted.Pick(WithoutFilter(inputs), rows);
            runs = _counted.Pick(runs, rows);
        }

        if (_seen is not null && inputs.Count > 0)
        {
            ReadOnlySpan<int> rows = _seen.AddNew(runs.Prepend(inputs, _valueCount, _groups));
            inputs = _distinct.Pick(inputs, rows);
            runs = _distinct.Pick(runs, rows);
        }

        if (inputs.Count > 0)
        {
            _accumulator.Add(inputs, runs);
        }
    }

    /// <summary>Adds the results of some groups to a buffer. Each group is written once, in order.</summary>
    public void Write(int start, int end, ColumnBuffer results) => _accumulator.Write(start, end, results);

    /// <summary>Adds the result of each frame to a buffer, and overwrites the frames.</summary>
    public void Slide(RowBatch inputs, Span<RowRange> frames, ColumnBuffer results)
    {
        if (_seen is not null)
        {
            throw new StatementException(NoDistinctOver);
        }

        if (MaySkipRows(inputs))
        {
            ReadOnlySpan<int> rows = ListCounted(inputs);
            int[] countsBefore = NonNull.CountBefore(rows, inputs.Count, _memory);
            foreach (ref RowRange frame in frames)
            {
                frame = frame.Within(countsBefore);
            }

            inputs = _counted.Pick(WithoutFilter(inputs), rows);
        }

        _accumulator.Slide(inputs, frames, results);
    }

    public void Dispose() => (_accumulator as IDisposable)?.Dispose();

    private bool MaySkipRows(RowBatch inputs) => _hasFilter || Array.FindIndex(inputs.Columns, 0, _requiredCount, column => column.MayHaveNulls) >= 0;

    private RowBatch WithoutFilter(RowBatch inputs) => _hasFilter ? inputs with { Columns = inputs.Columns[..^1] } : inputs;

    private Span<int> ListCounted(RowBatch inputs)
    {
        Span<int> rows = _memory.Reserve(ref _rows, inputs.Count);
        ReadOnlySpan<ColumnVector> required = inputs.Columns.AsSpan(0, _requiredCount);
        return _hasFilter ? NonNull.Keep(required, rows[..Vectorized.ListTrue(inputs.Columns[^1].Bits, rows)]) : NonNull.List(required, rows);
    }

    /// <summary>The buffers for some ascending rows of a batch, and for their groups.</summary>
    private sealed class Selection(BatchMemory memory)
    {
        private readonly Picker _picker = new(memory);
        private int[] _groups = [];
        private int[] _bounds = [];

        public RowBatch Pick(RowBatch batch, ReadOnlySpan<int> rows) => _picker.Pick(batch, rows);

        public GroupRuns Pick(GroupRuns runs, ReadOnlySpan<int> rows)
        {
            Span<int> groups = memory.Reserve(ref _groups, runs.Count);
            Span<int> bounds = memory.Reserve(ref _bounds, runs.Count + 1);
            int count = 0;
            for (int run = 0, i = 0; i < rows.Length; run++)
            {
                groups[count] = runs.Groups[run];
                bounds[count] = i;
                int end = runs.Bounds[run + 1];
                while (i < rows.Length && rows[i] < end)
                {
                    i++;
                }

                count += i > bounds[count] ? 1 : 0;
            }

            bounds[count] = rows.Length;
            return new GroupRuns(groups[..count], bounds);
        }
    }
}
