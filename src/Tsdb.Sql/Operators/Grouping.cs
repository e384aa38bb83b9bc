using Tsdb.Sql.Aggregates;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Operators;

/// <summary>The hash aggregate.</summary>
internal static class Grouping
{
    public static IEnumerable<RowBatch> Run(AggregatePlan plan, IEnumerable<RowBatch> input, StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        IReadOnlyList<ColumnRef> columns = plan.Input.Output;
        var keys = new Projector(plan.Keys.Select(key => key.Value), columns, memory, context);
        var groups = new KeyTable([.. plan.Keys.Select(key => key.Value.Type.Storage)], memory, context.Budget);
        Projector[] arguments = [.. plan.Aggregates.Select(aggregate => new Projector(Aggregator.InputsOf(aggregate.Call), columns, memory, context))];
        Aggregator[] aggregators = [.. plan.Aggregates.Select(aggregate => new Aggregator(aggregate.Call, memory, context.Budget))];
        if (plan.Keys.Count == 0)
        {
            groups.Find(new RowBatch(1, []), adds: true); // the only group exists even without rows
            Array.ForEach(aggregators, aggregator => aggregator.Grow(1));
        }

        foreach (RowBatch batch in input)
        {
            GroupRuns runs = groups.Find(keys.Apply(batch), adds: true);
            for (int i = 0; i < aggregators.Length; i++)
            {
                aggregators[i].Grow(groups.Count);
                aggregators[i].Add(arguments[i].Apply(batch), runs);
            }
        }

        ColumnBuffer[] results = [.. plan.Output.Select(_ => new ColumnBuffer(memory))];
        for (int start = 0, end; start < groups.Count; start = end)
        {
            end = start + Math.Min(groups.Count - start, context.BatchRowsOf(results.Length));
            Array.ForEach(results, result => result.Clear());
            for (int i = 0; i < plan.Keys.Count; i++)
            {
                groups.Write(i, start, end, results[i]);
            }

            for (int i = 0; i < aggregators.Length; i++)
            {
                aggregators[i].Write(start, end, results[plan.Keys.Count + i]);
            }

            yield return new RowBatch(end - start, Array.ConvertAll(results, result => result.Values));
        }
    }
}
