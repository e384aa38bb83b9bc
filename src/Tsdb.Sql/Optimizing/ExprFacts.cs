using Tsdb.Sql.Expressions;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Optimizing;

/// <summary>What is known about an expression without evaluating it.</summary>
internal static class ExprFacts
{
    /// <summary>Returns true if it raises no error for any row, so that it may be evaluated for more rows than the query says.</summary>
    public static bool CannotFail(this Expr expression) => expression.SelfAndDescendants().All(part => part switch
    {
        ColumnRef or Constant or Compare or Logical or Not or IsNull or InList or Matches or Case or Coalesce => true,
        Cast cast => cast.IsTry || (cast.Operand.Type.IsNumber && cast.Type == SqlType.Float64),
        Call { Name: "+" or "-" or "*" or "abs" } call => call.Type == SqlType.Float64,
        Call call => call.Name is "tz" or "lower" or "upper" or "starts_with" or "ends_with",
        _ => false,
    });

    /// <summary>Returns true if null in place of a value can raise an error, as in <c>1 / coalesce(n, 0)</c>.</summary>
    public static bool MayFailOnNull(this Expr expression) =>
        !expression.CannotFail() && expression.SelfAndDescendants().Any(part => part is IsNull or Logical or Case or Coalesce or Call { IsStrict: false });

    /// <summary>Returns true if it is the same for all rows of a series of a scan.</summary>
    public static bool ReadsOnlyTags(this Expr expression) => expression.Columns().All(column => column.Role == ColumnRole.Tag);

    /// <summary>Returns true for the time of a scan, in any zone.</summary>
    public static bool IsTime(this Expr expression) => expression.WithoutZone() is ColumnRef { Role: ColumnRole.Time };

    /// <summary>Returns the same instant without the changes of its zone, which affect neither order nor equality.</summary>
    public static Expr WithoutZone(this Expr time) => time is Call { Name: "tz", Arguments: [var inner] } ? inner.WithoutZone() : time;

    public static Expr Substitute(this Expr expression, Dictionary<ColumnRef, Expr> values) =>
        expression.Replace(part => part is ColumnRef column ? values.GetValueOrDefault(column) : null);
}
