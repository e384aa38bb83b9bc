using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Windows;
using Tsdb.Model.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Ordering;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Streams the input rows of a statement that aggregates nothing.</summary>
/// <param name="plan">The statement.</param>
/// <param name="sources">Its sources.</param>
/// <param name="grouping">Its groups.</param>
/// <param name="context">Its context.</param>
internal sealed class RawRows(SelectPlan plan, FilteredTable[] sources, Grouping grouping, StatementContext context)
{
    /// <summary>Returns the variables of a statement without calls.</summary>
    /// <param name="range">The range.</param>
    /// <param name="isTogether">True to let all groups advance together.</param>
    public IEnumerable<GroupRows> Read(TimeRange range, bool isTogether)
    {
        using TimeScan scan = Open(sources.Where(source => SubqueryTable.HasRows(source.Table, plan.Variables)), plan.Fields);
        foreach (GroupRows rows in isTogether ? scan.ReadTogether(range) : scan.ReadByGroup(range))
        {
            yield return rows;
        }
    }

    /// <summary>Returns the calls of a statement that has only transformations of raw points, and no limit.</summary>
    public IEnumerable<GroupRows> Transform(TimeRange range)
    {
        Variable[] inputs = [.. plan.Calls.Select(call => call.Plan.Input).Distinct()];
        Dictionary<Variable, int> positions = inputs.Index().ToDictionary(input => input.Item, input => input.Index);
        int[] columns = [.. plan.Calls.Select(call => positions[call.Plan.Input])];
        using TimeScan scan = Open(sources, inputs);
        using var memory = new BatchMemory(context.Budget);
        var aligner = new CallAligner(plan, memory);
        List<Point>[] results = [.. plan.Calls.Select(_ => new List<Point>())];
        using IEnumerator<GroupRows> batches = scan.ReadByGroup(range).GetEnumerator();
        for (bool hasMore = batches.MoveNext(); hasMore;)
        {
            Group group = batches.Current.Group;
            using var windows = new BatchMemory(context.Budget);
            Transformer[] transformers = [.. plan.Calls.Select(call => new Transformer(call.Plan.Transformations, windows.Take))];
            for (; hasMore && batches.Current.Group == group; hasMore = batches.MoveNext())
            {
                Batch rows = batches.Current.Rows;
                for (int i = 0; i < results.Length; i++)
                {
                    Transform(transformers[i], rows.TimesNs, rows.Columns[columns[i]], results[i]);
                }

                yield return new GroupRows(group, aligner.Take(results, openNs: rows.TimesNs[^1]));
            }

            yield return new GroupRows(group, aligner.Take(results));
        }
    }

    private static void Transform(Transformer transformer, ReadOnlySpan<long> timesNs, in ColumnVector values, List<Point> results)
    {
        for (int row = 0; row < timesNs.Length; row++)
        {
            if (transformer.Next(timesNs[row], values, row) is { } result)
            {
                results.Add(result);
            }
        }
    }

    private TimeScan Open(IEnumerable<FilteredTable> tables, Variable[] fields) =>
        new([.. tables.Select(table => table.Scan(fields))], plan.Tags, grouping, context)
        {
            IsDescending = plan.IsDescending,
            Limit = plan.NeededRows,
            Paging = plan.Paging(),
        };
}
