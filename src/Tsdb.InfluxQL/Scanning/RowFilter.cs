using System.Runtime.InteropServices;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Applies a table's condition to the points of any of its columns.</summary>
/// <remarks>
/// The condition is evaluated first: once per series with all fields null, and then for the rows in which one of its fields has a value. Only the times of the
/// rows that differ from the first outcome are kept. The selected columns need not be joined or held, and their runs without a passing row are not decoded.
/// </remarks>
internal sealed class RowFilter
{
    private readonly Table _table;
    private readonly Expression _expression;
    private readonly StatementContext _context;
    private readonly Variable[] _fields;
    private readonly Variable[] _tags;
    private readonly RowFunction _condition;
    private readonly FieldValue[][] _inputs; // one row: a cell for each field, and then the tags
    private readonly Dictionary<SourceSeries, List<long>> _exceptions = [];
    private TimeRange? _prepared;
    private ValueFilter? _passingValues; // of the only field, if they are known

    public RowFilter(Table table, Expression condition, StatementContext context)
    {
        (_table, _expression, _context) = (table, condition, context);
        ILookup<bool, Variable> variables = condition.Walk().OfType<Variable>().Distinct().ToLookup(variable => variable.Role == VariableRole.Tag);
        (_fields, _tags) = ([.. variables[false]], [.. variables[true]]);
        _inputs = [new FieldValue[_fields.Length], new FieldValue[_tags.Length]];
        _condition = Evaluator.Compile(
            condition, variable => Array.IndexOf(_fields, variable) is >= 0 and int field ? Cell(0, field) : Cell(1, Array.IndexOf(_tags, variable)));

        static RowFunction Cell(int kind, int index) => (inputs, _) => inputs[kind][index];
    }

    public bool HasFields => _fields.Length > 0;

    /// <summary>Like <see cref="Table.Read"/>, but omits the rows for which the condition is false.</summary>
    public void Read(ColumnRead read)
    {
        if (!HasFields)
        {
            _table.Read(read with { IsWanted = series => PassesWithoutFields(series) && read.IsWanted(series) });
            return;
        }

        Prepare(read.Range);
        (var buffer, bool passes, List<long> exceptions, int next, int ahead) = (new RunBuffer(read.Sink), false, [], 0, 0);
        if (RangeOfPassing(read.Range) is { IsEmpty: false } range)
        {
            ValueFilter? values = _fields is [var only] && only == read.Variable ? _passingValues : null;
            _table.Read(new ColumnRead(read.Variable, range, Filter) { IsWanted = Begin, Shortcut = Skips, Values = values });
        }

        bool Begin(SourceSeries series)
        {
            (passes, exceptions, next, ahead) = (PassesWithoutFields(series), _exceptions.GetValueOrDefault(series) ?? [], 0, 0);
            return (passes || exceptions.Count > 0) && read.IsWanted(series);
        }

        // Strings reach the sink in batches, so this has a position of its own.
        bool Skips(SourceSeries series, in ColumnRun run, FieldType plainType)
        {
            while (ahead < exceptions.Count && exceptions[ahead] < run.MinTimeNs)
            {
                ahead++;
            }

            return (ahead == exceptions.Count || exceptions[ahead] > run.MaxTimeNs) && (!passes || read.Shortcut?.Invoke(series, run, plainType) == true);
        }

        bool Filter(SourceSeries series, Run run)
        {
            ReadOnlySpan<long> timesNs = CollectionsMarshal.AsSpan(exceptions);
            if (passes && (next == timesNs.Length || timesNs[next] > run.TimesNs[^1]))
            {
                return read.Sink(series, run);
            }

            for (int i = 0; i < run.Length && (passes || next < timesNs.Length); i++)
            {
                if (!passes && run.TimesNs[i] < timesNs[next] && (i = run.IndexAtOrAfter(timesNs[next], i)) == run.Length)
                {
                    break;
                }

                while (next < timesNs.Length && timesNs[next] < run.TimesNs[i])
                {
                    next++;
                }

                if ((next < timesNs.Length && timesNs[next] == run.TimesNs[i]) != passes && !buffer.Add(series, run.TimesNs[i], run[i]))
                {
                    return false;
                }
            }

            return buffer.Flush(series) && (passes || next < timesNs.Length);
        }
    }

    private bool Holds() => Evaluator.IsTrue(_condition(_inputs, 0));

    // Leaves the tags of the series as the inputs.
    private bool PassesWithoutFields(SourceSeries? series)
    {
        Array.Clear(_inputs[0]);
        for (int i = 0; i < _tags.Length; i++)
        {
            _inputs[1][i] = FieldValue.From(series!.Tag(_tags[i].Name));
        }

        return Holds();
    }

    private TimeRange RangeOfPassing(TimeRange range) => _tags.Length > 0 || PassesWithoutFields(null) ? range
        : _exceptions.Count == 0 ? new TimeRange(long.MaxValue, long.MinValue)
        : new TimeRange(_exceptions.Values.Min(timesNs => timesNs[0]), _exceptions.Values.Max(timesNs => timesNs[^1]));

    private void Prepare(TimeRange range)
    {
        if (_prepared != range)
        {
            _exceptions.Clear();
            _prepared = range;
            if (_fields is [var only])
            {
                PrepareOne(only, range);
            }
            else
            {
                PrepareSeveral(range);
            }
        }
    }

    private void AddException(SourceSeries series, ref List<long>? own, long timeNs) => _context.Add(own ??= _exceptions[series] = [], timeNs);

    private void PrepareOne(Variable field, TimeRange range)
    {
        (SingleFieldTest? test, List<long>? own) = (_tags.Length == 0 ? TestFor(null) : null, null);
        _passingValues = test is not null && !PassesWithoutFields(null) ? test.Values : null;
        _table.Read(new ColumnRead(field with { IsTransient = true }, range, Find)
        {
            IsWanted = Begin,
            Values = test?.Values,
            Shortcut = (_, in run, plainType) => test!.Excludes(run, plainType),
        });

        SingleFieldTest TestFor(SourceSeries? series)
        {
            bool passes = PassesWithoutFields(series);
            return new SingleFieldTest(_expression, field, value =>
            {
                _inputs[0][0] = value;
                return Holds() != passes;
            });
        }

        bool Begin(SourceSeries series)
        {
            (test, own) = (_tags.Length == 0 ? test : TestFor(series), null);
            return true;
        }

        bool Find(SourceSeries series, Run run)
        {
            for (int i = test!.FindNext(run, 0); i < run.Length; i = test.FindNext(run, i + 1))
            {
                AddException(series, ref own, run.TimesNs[i]);
            }

            return true;
        }
    }

    // The last field is streamed, so that it is held for one series at a time.
    private void PrepareSeveral(TimeRange range)
    {
        Dictionary<SourceSeries, PointColumn?[]> held = [];
        for (int i = 0; i < _fields.Length - 1; i++)
        {
            _table.Read(new ColumnRead(_fields[i], range, PointColumn.Collector(held, i, _fields.Length, _context)));
        }

        (SourceSeries? current, PointColumn? last) = (null, null);
        _table.Read(new ColumnRead(_fields[^1] with { IsTransient = true }, range, (series, run) =>
        {
            Complete(next: series);
            (last ??= new PointColumn(_context)).Add(run);
            return true;
        }));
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
                (columns[^1], last) = (last, null);
                Evaluate(current, columns);
            }

            current = next;
        }
    }

    private void Evaluate(SourceSeries series, PointColumn?[] columns)
    {
        ReadOnlySpan<long> timesNs = PointColumn.Align(columns).Span;
        (bool passes, List<long>? own) = (PassesWithoutFields(series), null);
        for (int row = 0; row < timesNs.Length; row++)
        {
            for (int i = 0; i < columns.Length; i++)
            {
                _inputs[0][i] = columns[i]?[row] ?? default;
            }

            if (Holds() != passes)
            {
                AddException(series, ref own, timesNs[row]);
            }
        }

        Array.ForEach(columns, column => column?.Release());
    }
}
