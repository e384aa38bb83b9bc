using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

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

    /// <summary>Projects the next rows of a series. Those of a statement that sorts by a column must come at once.</summary>
    public Frame Apply(Frame input, Position position)
    {
        long skipped = Math.Clamp(_plan.Rows.Offset - position.Rows, 0, input.Count);
        position.Rows += input.Count;
        if (_plan.Fill.Kind is FillKind.Number or FillKind.Previous)
        {
            FillMissing(input, position.Fillers ??= [.. _inputTypes.Select(FirstFiller)]);
        }

        Frame output = input with
        {
            Columns = [.. _columns.Select(column => column.Input >= 0 ? input.Columns[column.Input] : Compute(column.Compute, input))],
        };
        foreach (FieldValue[] column in output.Columns)
        {
            foreach (ref FieldValue value in column.AsSpan(0, output.Count))
            {
                if (value.IsNonFinite)
                {
                    value = default;
                }
            }
        }

        return _plan.SortColumn is { } order ? output.Pick([.. _plan.Rows.Of(Sorted(output, order.Index, order.IsDescending))], _context)
            : skipped > 0 ? output.Pick([.. Enumerable.Range((int)skipped, output.Count - (int)skipped)], _context)
            : output;
    }

    // Nulls come last in both directions.
    private static IEnumerable<int> Sorted(Frame rows, int index, bool isDescending) =>
        Enumerable.Range(0, rows.Count).OrderBy(row => rows.Columns[index][row].IsNull).ThenBy(
            row => rows.Columns[index][row], Comparer<FieldValue>.Create((a, b) => isDescending ? Operators.Compare(b, a) : Operators.Compare(a, b)));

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
    private FieldValue FirstFiller(FieldType type) =>
        type.IsNumber ? FieldTypes.Cast(_plan.Fill.Number, type) : type == FieldType.None ? default : _plan.Fill.Number;

    private void FillMissing(Frame input, FieldValue[] fillers)
    {
        for (int column = 0; column < fillers.Length; column++)
        {
            foreach (ref FieldValue value in input.Columns[column].AsSpan(0, input.Count))
            {
                value = value.IsNull ? fillers[column] : value;
                fillers[column] = _plan.Fill.Kind == FillKind.Previous ? value : fillers[column];
            }
        }
    }

    /// <summary>What one series carries from its earlier rows to the next.</summary>
    internal sealed class Position
    {
        /// <summary>The input rows so far.</summary>
        public long Rows { get; set; }

        public FieldValue[]? Fillers { get; set; }
    }
}
