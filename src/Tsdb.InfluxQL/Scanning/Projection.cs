using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Kernels;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Computes a statement's columns from its inputs: its variables, and then its calls. Not thread-safe.</summary>
internal sealed class Projection
{
    private readonly SelectPlan _plan;
    private readonly FieldType[] _inputTypes;
    private readonly BatchFunction[] _columns;
    private readonly BatchBuffer _filled;
    private readonly BatchBuffer _finite;
    private FieldValue[]? _fillers; // of the current series

    public Projection(SelectPlan plan, BatchMemory memory)
    {
        Dictionary<Expression, int> inputs =
            plan.Variables.Concat<Expression>(plan.Calls.Select(call => call.Call)).Index().ToDictionary(input => input.Item, input => input.Index);
        var evaluator = new Evaluator(input => inputs[input], memory);
        _plan = plan;
        _inputTypes = [.. plan.Variables.Select(variable => variable.Type), .. plan.Calls.Select(call => call.Plan.Type)];
        _columns = [.. plan.Columns.Select(column => evaluator.Compile(column.Value))];
        (_filled, _finite) = (new BatchBuffer(_inputTypes.Length, memory), new BatchBuffer(_columns.Length, memory));
    }

    /// <summary>Forgets the previous values.</summary>
    public void BeginSeries() => _fillers = null;

    /// <summary>Fills the missing inputs of the next rows of a series, and returns their columns. Floats that are not finite become null.</summary>
    public Batch Apply(in Batch rows)
    {
        ColumnVector[] inputs = _plan.Fill.Kind is FillKind.Number or FillKind.Previous ? [.. rows.Columns.Select(FillMissing)] : rows.Columns;
        var columns = new ColumnVector[_columns.Length];
        for (int i = 0; i < columns.Length; i++)
        {
            columns[i] = OnlyFinite(_columns[i](inputs), _finite[i]);
        }

        return rows with { Columns = columns };
    }

    private static ColumnVector OnlyFinite(in ColumnVector column, ColumnBuffer buffer)
    {
        if (!column.MayHave(FieldType.Float64) || Vectorized.AreWithin(column.Bits, double.MaxValue))
        {
            return column;
        }

        buffer.Clear();
        for (int row = 0; row < column.Count; row++)
        {
            buffer.Add(column[row] is { IsNonFinite: false } value ? value : default);
        }

        return buffer.Values;
    }

    // Unlike an empty window, a missing string or Boolean takes the number as it is.
    private FieldValue FirstFiller(FieldType type) =>
        type.IsNumber ? FieldTypes.Cast(_plan.Fill.Number, type) : type == FieldType.None ? default : _plan.Fill.Number;

    private ColumnVector FillMissing(ColumnVector input, int index)
    {
        ref FieldValue filler = ref (_fillers ??= [.. _inputTypes.Select(FirstFiller)])[index];
        ColumnBuffer filled = _filled[index];
        filled.Clear();
        filled.Append(input);
        input = filled.Values; // whose strings are only those of these rows
        for (int row = 0; row < input.Count; row++)
        {
            if (input.IsNull(row))
            {
                filled.Set(row, filler);
            }
            else if (_plan.Fill.Kind == FillKind.Previous && (row + 1 == input.Count || input.IsNull(row + 1)))
            {
                filler = input[row];
            }
        }

        return filled.Values;
    }
}
