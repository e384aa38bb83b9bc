using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Storage;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Turns a series' input rows into its result: fills the missing inputs, computes the columns, sorts, and applies the limit.</summary>
internal sealed class Projection
{
    private readonly SelectPlan _plan;
    private readonly StatementContext _context;
    private readonly FieldType[] _inputTypes;
    private readonly (int Input, RowFunction Compute)[] _columns; // the input is -1 unless the column is that input itself

    public Projection(SelectPlan plan, StatementContext context)
    {
        (_plan, _context) = (plan, context);
        Dictionary<Expression, int> inputs =
            plan.Variables.Concat<Expression>(plan.Calls.Select(call => call.Call)).Index().ToDictionary(input => input.Item, input => input.Index);
        _inputTypes = [.. plan.Variables.Select(variable => variable.Type), .. plan.Calls.Select(call => call.Plan.Type)];
        _columns = [.. plan.Columns.Select(column => (inputs.GetValueOrDefault(column.Value, -1), Evaluator.Compile(column.Value, Input)))];

        RowFunction Input(Expression input) => Read(inputs[input]);

        static RowFunction Read(int index) => (columns, row) => columns[index][row];
    }

    public Frame Apply(Frame input)
    {
        if (_plan.Fill.Kind is FillKind.Number or FillKind.Previous)
        {
            FillMissing(input);
        }

        Frame output = input with
        {
            Columns = [.. _columns.Select(column => column.Input >= 0 ? input.Columns[column.Input] : Compute(column.Compute, input))],
        };
        foreach (FieldValue[] column in output.Columns)
        {
            foreach (ref FieldValue value in column.AsSpan(0, output.Count))
            {
                if (value.IsNumber && !double.IsFinite(value.AsDouble()))
                {
                    value = default;
                }
            }
        }

        return _plan.SortColumn is null && _plan.Rows.Offset == 0 ? output : output.Pick([.. _plan.Rows.Of(Sorted(output))], _context);
    }

    // Nulls come last in both directions.
    private IEnumerable<int> Sorted(Frame rows)
    {
        IEnumerable<int> all = Enumerable.Range(0, rows.Count);
        return _plan.SortColumn is not var (index, isDescending) ? all : all.OrderBy(row => rows.Columns[index][row].IsNull).ThenBy(
            row => rows.Columns[index][row], Comparer<FieldValue>.Create((a, b) => isDescending ? Operators.Compare(b, a) : Operators.Compare(a, b)));
    }

    private FieldValue[] Compute(RowFunction compute, Frame input)
    {
        _context.Hold(input.Count);
        var values = new FieldValue[input.Count];
        for (int row = 0; row < values.Length; row++)
        {
            values[row] = compute(input.Columns, row);
        }

        return values;
    }

    // Unlike an empty window, a missing string or Boolean takes the number as it is.
    private void FillMissing(Frame input)
    {
        for (int column = 0; column < _inputTypes.Length; column++)
        {
            FieldType type = _inputTypes[column];
            FieldValue filler = type.IsNumber ? FieldTypes.Cast(_plan.Fill.Number, type) : type == FieldType.None ? default : _plan.Fill.Number;
            foreach (ref FieldValue value in input.Columns[column].AsSpan(0, input.Count))
            {
                value = value.IsNull ? filler : value;
                filler = _plan.Fill.Kind == FillKind.Previous ? value : filler;
            }
        }
    }
}
