using Tsdb.Sql.Aggregates;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Windows;

/// <summary>The names and types of the window functions, other than aggregates.</summary>
internal static class WindowFunctions
{
    public static IReadOnlyCollection<string> Names { get; } =
        ["row_number", "rank", "dense_rank", "percent_rank", "cume_dist", "ntile", "lag", "lead", "first_value", "last_value", "nth_value"];

    /// <exception cref="StatementException">The function does not take such arguments.</exception>
    public static Signature Resolve(string name, IReadOnlyList<Expr> arguments) => (name, arguments) switch
    {
        ("row_number" or "rank" or "dense_rank", []) => new(name, [], SqlType.Int64),
        ("percent_rank" or "cume_dist", []) => new(name, [], SqlType.Float64),
        ("ntile", [var count]) when IntegerOf(count) > 0 => new(name, [SqlType.Int64], SqlType.Int64),
        ("ntile", [_]) => throw new StatementException("the argument of ntile must be a positive integer constant"),
        ("lag" or "lead" or "first_value" or "last_value", [var value]) => new(name, [value.Type], value.Type),
        ("lag" or "lead" or "nth_value", [_, var offset, ..]) when IntegerOf(offset) is null =>
            throw new StatementException($"the second argument of {name} must be an integer constant"),
        ("lag" or "lead" or "nth_value", [var value, _]) => new(name, [value.Type, SqlType.Int64], value.Type),
        ("lag" or "lead", [var value, _, var fallback]) when TypeWithDefault(value.Type, fallback) is var type => new(name, [type, SqlType.Int64, type], type),
        _ => throw AggregateFunctions.Mismatch(name, arguments),
    };

    /// <summary>Returns an integer constant, limited to what a number of rows can be.</summary>
    public static int? IntegerOf(Expr value) =>
        value is Constant { Type.IsInteger: true, Value: { IsNumber: true } number } ? int.CreateSaturating(number.AsDouble()) : null;

    // The default takes the type of the value, unless that would lose a part of it: its fraction, its sign or its time of day.
    private static SqlType TypeWithDefault(SqlType value, Expr fallback) => (value.Kind, fallback.Type.Kind) switch
    {
        (SqlKind.Null, _) or (SqlKind.Int64 or SqlKind.UInt64, SqlKind.Float64) or (SqlKind.Date, SqlKind.Timestamp) => fallback.Type,
        (SqlKind.UInt64, SqlKind.Int64) when fallback is not Constant || IntegerOf(fallback) < 0 => fallback.Type,
        _ => value,
    };
}
