using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Aggregates;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Operators;

/// <summary>The groups of an aggregation, or of one of its partitions, with their aggregates.</summary>
internal sealed class GroupTable : IPartition
{
    private readonly BatchMemory _memory;
    private readonly int[] _keyColumns;
    private readonly (Aggregator Aggregator, int[] Columns)[] _aggregates;
    private readonly ColumnBuffer[] _results;

    /// <summary>Creates an empty table.</summary>
    /// <param name="plan">The aggregation.</param>
    /// <param name="values">Computes the columns of the rows that are added.</param>
    /// <param name="budget">The query's budget.</param>
    /// <param name="workers">The context whose workers its aggregates may use; null for a partition.</param>
    public GroupTable(AggregatePlan plan, Projector values, QueryBudget budget, StatementContext? workers)
    {
        _memory = new BatchMemory(budget);
        _keyColumns = [.. plan.Keys.Select(key => values.IndexOf(key.Value))];
        Keys = new KeyTable([.. plan.Keys.Select(key => key.Value.Type.Storage)], _memory, budget);
        _aggregates =
        [
            .. from aggregate in plan.Aggregates
               select (new Aggregator(aggregate.Call, _memory, budget, workers), Aggregator.InputsOf(aggregate.Call).Select(values.IndexOf).ToArray()),
        ];
        _results = [.. plan.Output.Select(_ => new ColumnBuffer(_memory))];
    }

    public KeyTable Keys { get; }

    /// <summary>The results of the last <see cref="Write"/>.</summary>
    public RowBatch Results { get; private set; }

    /// <summary>Adds the only group of an aggregation without keys, which exists even without rows.</summary>
    public void AddOnlyGroup()
    {
        Keys.Find(new RowBatch(1, []), adds: true);
        Array.ForEach(_aggregates, aggregate => aggregate.Aggregator.Grow(1));
    }

    public void Add(RowBatch rows)
    {
        GroupRuns runs = Keys.Find(rows.Select(_keyColumns), adds: true);
        foreach ((Aggregator aggregator, int[] columns) in _aggregates)
        {
            aggregator.Grow(Keys.Count);
            aggregator.Add(rows.Select(columns), runs);
        }
    }

    /// <summary>Computes the <see cref="Results"/> of some groups. Each group is written once, in order.</summary>
    public void Write(int start, int end)
    {
        Array.ForEach(_results, result => result.Clear());
        for (int i = 0; i < _keyColumns.Length; i++)
        {
            Keys.Write(i, start, end, _results[i]);
        }

        for (int i = 0; i < _aggregates.Length; i++)
        {
            _aggregates[i].Aggregator.Write(start, end, _results[_keyColumns.Length + i]);
        }

        Results = new RowBatch(end - start, Array.ConvertAll(_results, result => result.Values));
    }

    public void Dispose()
    {
        Array.ForEach(_aggregates, aggregate => aggregate.Aggregator.Dispose());
        _memory.Dispose();
    }
}
