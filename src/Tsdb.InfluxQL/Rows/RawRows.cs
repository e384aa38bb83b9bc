using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Rows;

/// <summary>The input rows of one group of a statement without calls, in a range. Their columns are <see cref="SelectPlan.Variables"/>.</summary>
internal sealed class RawRows
{
    private const int StepRows = 1024;

    private readonly SelectPlan _plan;
    private readonly StatementContext _context;
    private readonly Column[] _columns;
    private readonly long[] _timesNs;
    private readonly int[] _series;
    private readonly int[] _nextRows; // by series
    private int _taken;

    private RawRows(Group group, List<KeyValuePair<SourceSeries, PointColumn?[]>> members, SelectPlan plan, StatementContext context)
    {
        (Group, _plan, _context) = (group, plan, context);
        members.Sort((a, b) => SourceSeries.Compare(a.Key, b.Key));
        ReadOnlyMemory<long>[] timesNs = [.. members.Select(member => PointColumn.Align(member.Value))];
        _columns = [.. plan.Variables.Select((variable, index) => new Column(variable, index, members))];
        int count = timesNs.Sum(own => own.Length);
        context.Take(0, (long)TimeOrder.BytesPerRow * count);
        (_timesNs, _series) = TimeOrder.Of(timesNs, count);
        _nextRows = Array.ConvertAll(timesNs, own => plan.IsDescending ? own.Length - 1 : 0);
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
        Frame frame = Frame.Allocate(_columns.Length, Math.Min(maxCount, Count), _context with { Allowance = null });
        (var places, int step) = (new Place[Math.Min(frame.Count, StepRows)], _plan.IsDescending ? -1 : 1);
        for (int start = 0; start < frame.Count; start += places.Length)
        {
            Span<Place> next = places.AsSpan(0, Math.Min(places.Length, frame.Count - start));
            for (int i = 0, from = step > 0 ? _taken : Count - 1; i < next.Length; i++, from += step)
            {
                int series = _series[from];
                (frame.TimesNs[start + i], next[i]) = (_timesNs[from], new Place(series, _nextRows[series]));
                _nextRows[series] += step;
            }

            for (int i = 0; i < _columns.Length; i++)
            {
                _columns[i].CopyTo(frame.Columns[i].AsSpan(start, next.Length), next);
            }

            _taken += next.Length;
        }

        return frame;
    }

    private readonly record struct Place(int Series, int Row);

    /// <summary>One variable in all series. Successive rows are of different series, so a short loop per column lets their cache misses overlap.</summary>
    private sealed class Column
    {
        private readonly PointColumn?[] _points;
        private readonly FieldValue[] _tags = [];
        private readonly double[][]? _numbers; // if all series are plain, and of one type
        private readonly FieldType _plainType;

        public Column(Variable variable, int index, List<KeyValuePair<SourceSeries, PointColumn?[]>> members)
        {
            _points = [.. members.Select(member => member.Value[index])];
            _plainType = _points[0]?.PlainType ?? FieldType.None;
            if (variable.Role != VariableRole.Field)
            {
                _tags = [.. members.Select(member => member.Key.TagColumn(variable.Name))];
            }
            else if (_plainType != FieldType.None && Array.TrueForAll(_points, points => points?.PlainType == _plainType))
            {
                _numbers = Array.ConvertAll(_points, points => points!.Numbers);
            }
        }

        public void CopyTo(Span<FieldValue> values, ReadOnlySpan<Place> places)
        {
            if (_numbers is { } numbers)
            {
                Span<double> gathered = stackalloc double[places.Length];
                for (int i = 0; i < places.Length; i++)
                {
                    gathered[i] = numbers[places[i].Series][places[i].Row];
                }

                for (int i = 0; i < gathered.Length; i++)
                {
                    values[i] = Run.ValueOf(gathered[i], _plainType);
                }

                return;
            }

            for (int i = 0; i < places.Length; i++)
            {
                values[i] = _tags.Length > 0 ? _tags[places[i].Series] : _points[places[i].Series]?[places[i].Row] ?? default;
            }
        }
    }
}
