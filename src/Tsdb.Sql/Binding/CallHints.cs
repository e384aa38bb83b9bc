using Tsdb.Sql.Expressions;
using Tsdb.Sql.Syntax;

namespace Tsdb.Sql.Binding;

/// <summary>Advice about calls that are valid here, but mean something else in PostgreSQL.</summary>
internal static class CallHints
{
    private const double MaxEpochMs = 1e13; // as nanoseconds, this is still the first day of 1970

    /// <summary>Returns null if the call is unsuspicious.</summary>
    public static string? Find(FunctionNode node, Expr[] arguments) => (node.Name, arguments) switch
    {
        ("to_char" or "date_format", [_, Constant { Value.IsNull: false } pattern]) when !pattern.Value.ToString().Contains('%', StringComparison.Ordinal) =>
            $"the pattern of {node.Name} has no %, so it is returned as it is: write '%Y-%m-%d %H:%M:%S' for 'YYYY-MM-DD HH24:MI:SS'",
        ("to_timestamp", [{ Type.IsInteger: true } count]) when IsSmall(count) || HasEpochSeconds(node.Arguments[0]) =>
            "to_timestamp takes an integer as nanoseconds, so this time is in 1970: use to_timestamp_seconds, or date_bin to round a time",
        _ => null,
    };

    private static bool IsSmall(Expr count) => count is Constant { Value: { IsNumber: true } number } && number.AsDouble() is > 0 and < MaxEpochMs;

    // Rounding multiplies by what it has divided by, whereas a conversion to nanoseconds multiplies by a billion.
    private static bool HasEpochSeconds(Node node) => node switch
    {
        FunctionNode { Name: "to_unixtime" } => true,
        FunctionNode { Name: "extract" or "date_part" or "datepart", Arguments: [LiteralNode unit, _] } =>
            unit.Value.ToString().Equals("epoch", StringComparison.OrdinalIgnoreCase),
        FunctionNode { Name: "floor" or "round" or "ceil" or "trunc", Arguments: [var rounded] } => HasEpochSeconds(rounded),
        CastNode cast => HasEpochSeconds(cast.Operand),
        OperatorNode { Name: "*" } product when product.Operands.Any(IsHuge) => false,
        OperatorNode operation => operation.Operands.Any(HasEpochSeconds),
        _ => false,
    };

    private static bool IsHuge(Node node) => node is LiteralNode { Value: { IsNumber: true } factor } && factor.AsDouble() >= 1e6;
}
