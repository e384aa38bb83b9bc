using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Storage;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Reads the input rows of a statement without calls. Their columns are <see cref="SelectPlan.Variables"/>.</summary>
internal sealed class RawRows(SelectPlan plan, Grouping grouping, StatementContext context)
{
    public List<GroupRows> Read(IReadOnlyList<Scanner> scanners, TimeRange range)
    {
        int count = plan.Variables.Count;
        Edge? edge = plan.NeededRows == int.MaxValue ? null : new Edge(plan.NeededRows, plan.IsDescending);
        var collected = new Dictionary<SourceSeries, PointColumn?[]>();
        foreach (Scanner scanner in scanners)
        {
            for (int i = 0; i < count; i++)
            {
                if (plan.Variables[i].Role == VariableRole.Field)
                {
                    scanner.Scan(plan.Variables[i], range, edge, PointColumn.Collector(collected, i, count + 1, context));
                }
            }

            if (scanner.Table.RowMarker(plan.Variables) is { } marker)
            {
                scanner.Scan(marker, range, edge, PointColumn.Collector(collected, count, count + 1, context));
            }
        }

        return [.. collected.GroupBy(entry => grouping.Of(entry.Key)).Select(group => new GroupRows(group.Key, Merge([.. group])))];
    }

    private Frame Merge(List<KeyValuePair<SourceSeries, PointColumn?[]>> members)
    {
        members.Sort((a, b) => SourceSeries.Compare(a.Key, b.Key));
        int[] fields = [.. Enumerable.Range(0, plan.Variables.Count).Where(i => plan.Variables[i].Role == VariableRole.Field)];
        int[] tags = [.. Enumerable.Range(0, plan.Variables.Count).Except(fields)];
        Frame[] frames =
            [.. members.Select(member => PointColumn.Join([.. fields.Select(i => member.Value[i]), .. member.Value[^1..].OfType<PointColumn>()], context))];
        FieldValue[][] tagValues = [.. members.Select(member => (FieldValue[])[.. tags.Select(i => member.Key.TagColumn(plan.Variables[i].Name))])];
        (int Member, int Row)[] order = Order(frames);
        int count = Math.Min(order.Length, plan.NeededRows);
        Frame merged = Frame.Allocate(plan.Variables.Count, count, context);
        for (int to = 0; to < count; to++)
        {
            (int member, int row) = order[plan.IsDescending ? order.Length - 1 - to : to];
            merged.TimesNs[to] = frames[member].TimesNs[row];
            for (int i = 0; i < fields.Length; i++)
            {
                merged.Columns[fields[i]][to] = frames[member].Columns[i][row];
            }

            for (int i = 0; i < tags.Length; i++)
            {
                merged.Columns[tags[i]][to] = tagValues[member][i];
            }
        }

        return merged;
    }

    // All rows by time, and rows of one time by series.
    private (int Member, int Row)[] Order(Frame[] frames)
    {
        int total = frames.Sum(frame => frame.Count);
        context.Budget.Take(2L * sizeof(long) * total);
        var order = new (int Member, int Row)[total];
        long[] timesNs = new long[total];
        for (int member = 0, at = 0; member < frames.Length; member++)
        {
            for (int row = 0; row < frames[member].Count; row++, at++)
            {
                (order[at], timesNs[at]) = ((member, row), frames[member].TimesNs[row]);
            }
        }

        if (frames.Length > 1)
        {
            Array.Sort(timesNs, order);
            for (int start = 0, end; start < total; start = end)
            {
                end = timesNs.AsSpan(start).IndexOfAnyExcept(timesNs[start]) is > 0 and int length ? start + length : total;
                order.AsSpan(start..end).Sort();
            }
        }

        return order;
    }
}
