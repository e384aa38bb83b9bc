using System.Runtime.CompilerServices;
using Tsdb.Model.Records;
using Tsdb.Model.Schema;
using Tsdb.Sql.Syntax;

namespace Tsdb.Sql.Binding;

/// <summary>Finds the columns that a query casts to <c>decimal</c> or computes from such a cast, and their decimal places.</summary>
/// <remarks>The engine computes them as floats, so the bound types do not tell. A reader needs the places to turn 0.30000000000000004 back into 0.3.</remarks>
internal static class DecimalScales
{
    private const int Any = ResultColumnType.AnyScale;

    /// <summary>Returns the places of a bound expression; null if it is no decimal.</summary>
    public static int? Of(Node node, Relation input)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        return node switch
        {
            CastNode { Target.IsDecimal: true } cast => cast.Target.Scale is LiteralNode places ? (int)Math.Min(places.Value.AsDouble(), Any) : Any,
            NameNode name => input.Find(name)?.Scale,
            SubqueryNode { Query: SelectNode { Items: [var item] } } => Of(item.Value, Relation.OneRow),
            OperatorNode { Name: "+" or "-" or "%" } sum => Combine(sum.Operands, input, Math.Max),
            OperatorNode { Name: "*" } product => Combine(product.Operands, input, (a, b) => Math.Min(a + b, Any)),
            OperatorNode { Name: "/" } quotient => Combine(quotient.Operands, input, (_, _) => Any),
            CaseNode choice => Combine([.. choice.Branches.Select(when => when.Result).Append(choice.Else).OfType<Node>()], input, Math.Max),
            FunctionNode { Arguments: [var first, ..] } call => call.Name switch
            {
                "sum" or "min" or "max" or "abs" or "round" or "trunc" or "ceil" or "floor" or "nullif" or "locf" or "first" or "last" or "min_by" or "max_by"
                    or "arg_min" or "arg_max" or "first_value" or "last_value" or "nth_value" => Of(first, input),
                "coalesce" or "nvl" or "ifnull" or "greatest" or "least" or "lag" or "lead" => Combine(call.Arguments, input, Math.Max),
                "avg" or "mean" or "median" or "interpolate" when Of(first, input) is not null => Any,
                _ => null,
            },
            _ => null,
        };
    }

    /// <summary>Returns the places of a column of a union.</summary>
    public static int? OfEither(int? left, int? right) => (left ?? right) is null ? null : Math.Max(left ?? Any, right ?? Any);

    private static int? Combine(Node[] operands, Relation input, Func<int, int, int> combine)
    {
        int?[] scales = Array.ConvertAll(operands, operand => Of(operand, input));
        return Array.TrueForAll(scales, scale => scale is null)
            ? null
            : scales.Select((scale, i) => scale ?? (operands[i] is LiteralNode { Value.Type: not FieldType.Float64 } ? 0 : Any)).Aggregate(combine);
    }
}
