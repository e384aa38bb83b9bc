using System.Text;
using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Finds the values of a field for which a condition can hold, so that storage and shard groups can skip the others.</summary>
/// <remarks>If the field is only compared with constants, the outcome is the same between two of them, and false for null.</remarks>
internal static class PassingValues
{
    private const int MaxConstants = 32; // the values are searched linearly

    /// <param name="conditions">Conditions that must all hold.</param>
    /// <param name="field">The field.</param>
    /// <returns>Null if they are not known.</returns>
    public static ValueFilter? Of(IEnumerable<Expression> conditions, Variable field)
    {
        Expression[] own = [.. conditions.Where(part => ComparisonsIn(part).All(comparison => ConstantOf(comparison, field) is not null))];
        FieldValue[] constants = [.. own.SelectMany(ComparisonsIn).Select(comparison => ConstantOf(comparison, field)!.Value)];
        if (constants.Length is 0 or > MaxConstants)
        {
            return null;
        }

        Expression all = TagConditions.AllOf(own)!;
        return field.Type.IsNumber ? IntervalsOf(all, [.. constants.Where(value => value.IsNumber).Select(value => value.AsDouble()).Distinct().Order()])
            : field.Type == FieldType.Text ? StringsOf(all, [.. constants.Where(value => value.Type == FieldType.Text).Select(value => value.AsString())])
            : null;
    }

    private static List<Expression> ComparisonsIn(Expression condition) => TagConditions.Operands(condition, BinaryOperator.And, BinaryOperator.Or);

    private static Literal? ConstantOf(Expression condition, Variable field) => condition is Binary { Operator.IsComparison: true } comparison
        ? (comparison.Left == field ? comparison.Right : comparison.Right == field ? comparison.Left : null) as Literal
        : null;

    private static ValueFilter? IntervalsOf(Expression condition, double[] constants)
    {
        if (!constants.All(constant => Math.Abs(constant) < OpaqueValue.WideInteger)) // which floats cannot tell apart
        {
            return null;
        }

        List<(double Min, double Max)> intervals = [];
        double from = double.NegativeInfinity;
        foreach (double constant in constants)
        {
            intervals.AddRange((from, Math.BitDecrement(constant)), (constant, constant));
            from = Math.BitIncrement(constant);
        }

        intervals.Add((from, double.PositiveInfinity));
        bool[] passes = Evaluator.Test(condition, [.. intervals.Select(interval => FieldValue.From(interval.Min))]);
        return new ValueFilter([.. intervals.Where((interval, i) => passes[i] && interval.Min <= interval.Max)], []);
    }

    private static ValueFilter? StringsOf(Expression condition, string[] constants)
    {
        string other = string.Concat(constants) + "?";
        bool[] passes = Evaluator.Test(condition, [.. constants.Append(other).Select(FieldValue.From)]);
        return passes[^1]
            ? null
            : new ValueFilter([], [.. constants.Where((_, i) => passes[i]).Select(byte[] (text) => [OpaqueValue.TextTag, .. Encoding.UTF8.GetBytes(text)])]);
    }
}
