using Tsdb.Sql.Expressions;
using Tsdb.Sql.Syntax;

namespace Tsdb.Sql.Binding;

/// <summary>Finds the calls that were written for PostgreSQL, and would give a wrong result here.</summary>
internal static class MistakenCalls
{
    private const double MinEpochSeconds = 1e9; // September 2001
    private const double MaxEpochMs = 1e13; // as nanoseconds, this is still the first day of 1970

    /// <summary>Returns the error of such a call; null for any other.</summary>
    public static string? Find(FunctionNode node, Expr[] arguments) => (node.Name, arguments) switch
    {
        ("to_char" or "date_format", [_, Constant { Value.IsNull: false } pattern]) when !pattern.Value.ToString().Contains('%', StringComparison.Ordinal) =>
            $"the pattern of {node.Name} has no %, so it would show no part of the time: write '%Y-%m-%d %H:%M:%S' for 'YYYY-MM-DD HH24:MI:SS'",
        ("to_timestamp", [{ Type.IsInteger: true } count]) when IsEpochCount(count) || HasEpochSeconds(node.Arguments[0]) =>
            "to_timestamp takes an integer as nanoseconds, so this time would be in 1970: use to_timestamp_seconds, to_timestamp_millis or "
            + "to_timestamp_nanos, or date_bin to round a time",
        _ => null,
    };

    private static bool IsEpochCount(Expr count) =>
        count is Constant { Value: { IsNumber: true } number } && number.AsDouble() is > MinEpochSeconds and < MaxEpochMs;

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
