using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Storage;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Rows;

/// <summary>The input rows of one group of a statement without calls, in a range. Their columns are <see cref="SelectPlan.Variables"/>.</summary>
internal sealed class RawRows
{
    private readonly SelectPlan _plan;
    private readonly StatementContext _context;
    private readonly PointColumn?[][] _fields; // by series and variable
    private readonly FieldValue[][] _tags; // likewise
    private readonly long[] _timesNs;
    private readonly int[] _series;
    private readonly int[] _nextRows; // by series
    private int _taken;

    private RawRows(Group group, List<KeyValuePair<SourceSeries, PointColumn?[]>> members, SelectPlan plan, StatementContext context)
    {
        (Group, _plan, _context) = (group, plan, context);
        members.Sort((a, b) => SourceSeries.Compare(a.Key, b.Key));
        _fields = [.. members.Select(member => member.Value)];
        _tags = [.. members.Select(member => TagsOf(member.Key))];
        ReadOnlyMemory<long>[] timesNs = Array.ConvertAll(_fields, PointColumn.Align);
        int count = timesNs.Sum(own => own.Length);
        context.Take(0, (long)TimeOrder.BytesPerRow * count);
        (_timesNs, _series) = TimeOrder.Of(timesNs, count);
        _nextRows = Array.ConvertAll(timesNs, own => plan.IsDescending ? own.Length - 1 : 0);

        FieldValue[] TagsOf(SourceSeries series) =>
            [.. plan.Variables.Select(variable => variable.Role == VariableRole.Field ? default : series.TagColumn(variable.Name))];
    }

    public Group Group { get; }

    /// <summary>The number of rows that have not been taken.</summary>
    public int Count => _timesNs.Length - _taken;

    /// <summary>Reads the groups that have rows, in no order.</summary>
    public static List<RawRows> Read(SelectPlan plan, IReadOnlyList<Scanner> scanners, Grouping grouping, TimeRange range, Edge? edge, StatementContext context)
    {
        int count = plan.Variables.Count;
        var collected = new Dictionary<SourceSeries, PointColumn?[]>();
        foreach (Scanner scanner in scanners)
        {
            for (int i = 0; i < count; i++)
            {
                if (plan.Variables[i].Role == VariableRole.Field)
                {
                    scanner.Scan(new ColumnRead(plan.Variables[i], range, PointColumn.Collector(collected, i, count + 1, context)), edge);
                }
            }

            if (scanner.Table.RowMarker(plan.Variables) is { } marker)
            {
                scanner.Scan(new ColumnRead(marker, range, PointColumn.Collector(collected, count, count + 1, context)), edge);
            }
        }

        return [.. collected.GroupBy(entry => grouping.Of(entry.Key)).Select(group => new RawRows(group.Key, [.. group], plan, context))];
    }

    /// <summary>Returns the next rows in the statement's direction, at most a number.</summary>
    public Frame Take(int maxCount)
    {
        Frame frame = Frame.Allocate(_plan.Variables.Count, Math.Min(maxCount, Count), _context with { Allowance = null });
        (FieldValue[][] columns, int step) = (frame.Columns, _plan.IsDescending ? -1 : 1);
        for (int to = 0, from = step > 0 ? _taken : Count - 1; to < frame.Count; to++, from += step)
        {
            int series = _series[from];
            (int row, PointColumn?[] fields, FieldValue[] tags) = (_nextRows[series], _fields[series], _tags[series]);
            (frame.TimesNs[to], _nextRows[series]) = (_timesNs[from], row + step);
            for (int i = 0; i < columns.Length; i++)
            {
                columns[i][to] = fields[i] is { } field ? field[row] : tags[i];
            }
        }

        _taken += frame.Count;
        return frame;
    }
}
