using Tsdb.InfluxQL.Storage;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Applies a table's condition to the points of any of its columns.</summary>
/// <remarks>
/// The condition is evaluated once per series with all fields null, and once for each row in which one of its fields has a value. Only the times of the rows
/// that differ from the first outcome are kept, so the selected columns need not be joined or held to be filtered.
/// </remarks>
internal sealed class RowFilter
{
    private readonly Table _table;
    private readonly StatementContext _context;
    private readonly Variable[] _fields;
    private readonly Variable[] _tags;
    private readonly RowFunction _condition;
    private readonly Dictionary<SourceSeries, List<long>> _exceptions = [];
    private TimeRange? _prepared;

    public RowFilter(Table table, Expression condition, StatementContext context)
    {
        (_table, _context) = (table, context);
        ILookup<bool, Variable> variables = condition.Walk().OfType<Variable>().Distinct().ToLookup(variable => variable.Role == VariableRole.Tag);
        (_fields, _tags) = ([.. variables[false]], [.. variables[true]]);
        _condition = Evaluator.Compile(condition, variable => Array.IndexOf(_fields, variable) is >= 0 and int column
            ? (inputs, row) => inputs[column][row]
            : Tag(Array.IndexOf(_tags, variable)));

        static RowFunction Tag(int index) => (inputs, _) => inputs[^1][index];
    }

    public bool HasFields => _fields.Length > 0;

    /// <summary>Like <see cref="Table.Read"/>, but omits the rows for which the condition is false.</summary>
    public void Read(Variable variable, TimeRange range, Func<SourceSeries, bool> isWanted, RunSink sink, bool latestOnly)
    {
        Prepare(range);
        var buffer = new RunBuffer(sink);
        (bool passes, List<long>? exceptions, int next) = (false, null, 0);
        _table.Read(variable, range, Begin, HasFields ? Filter : sink, latestOnly);

        bool Begin(SourceSeries series)
        {
            (passes, exceptions, next) = (PassesWithoutFields(TagsOf(series)), _exceptions.GetValueOrDefault(series), 0);
            return (passes || exceptions is not null) && isWanted(series);
        }

        bool Filter(SourceSeries series, Run run)
        {
            if (exceptions is null)
            {
                return sink(series, run);
            }

            for (int i = 0; i < run.Length; i++)
            {
                while (next < exceptions.Count && exceptions[next] < run.TimesNs[i])
                {
                    next++;
                }

                if ((next < exceptions.Count && exceptions[next] == run.TimesNs[i]) != passes && !buffer.Add(series, run.TimesNs[i], run[i]))
                {
                    return false;
                }
            }

            return buffer.Flush(series);
        }
    }

    private FieldValue[] TagsOf(SourceSeries series) => [.. _tags.Select(tag => FieldValue.From(series.Tag(tag.Name)))];

    private bool PassesWithoutFields(FieldValue[] tags) => Evaluator.IsTrue(_condition([.. _fields.Select(_ => new FieldValue[1]), tags], 0));

    // The last field is streamed, so a condition on one field holds one series at a time.
    private void Prepare(TimeRange range)
    {
        if (!HasFields || _prepared == range)
        {
            return;
        }

        _exceptions.Clear();
        _prepared = range;
        Dictionary<SourceSeries, PointColumn?[]> held = [];
        for (int i = 0; i < _fields.Length - 1; i++)
        {
            _table.Read(_fields[i], range, _ => true, PointColumn.Collector(held, i, _fields.Length, _context));
        }

        var last = new PointColumn(_context);
        SourceSeries? current = null;
        _table.Read(_fields[^1] with { IsTransient = true }, range, _ => true, (series, run) =>
        {
            Complete(next: series);
            last.Add(run);
            return true;
        });
        Complete(next: null);
        foreach ((SourceSeries series, PointColumn?[] columns) in held)
        {
            Evaluate(series, columns);
        }

        void Complete(SourceSeries? next)
        {
            if (current is not null && current != next)
            {
                PointColumn?[] columns = held.Remove(current, out PointColumn?[]? others) ? others : new PointColumn?[_fields.Length];
                columns[^1] = last;
                Evaluate(current, columns);
                last.Clear();
            }

            current = next;
        }
    }

    private void Evaluate(SourceSeries series, PointColumn?[] columns)
    {
        Frame rows = PointColumn.Join(columns, _context);
        FieldValue[] tags = TagsOf(series);
        FieldValue[][] inputs = [.. rows.Columns, tags];
        bool passes = PassesWithoutFields(tags);
        var exceptions = new List<long>();
        for (int row = 0; row < rows.Count; row++)
        {
            if (Evaluator.IsTrue(_condition(inputs, row)) != passes)
            {
                _context.Add(exceptions, rows.TimesNs[row]);
            }
        }

        if (exceptions.Count > 0)
        {
            _exceptions.Add(series, exceptions);
        }
    }
}
