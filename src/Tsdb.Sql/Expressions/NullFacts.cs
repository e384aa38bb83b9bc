using Tsdb.Sql.Types;

namespace Tsdb.Sql.Expressions;

/// <summary>What is known about an expression in a row without fields.</summary>
internal static class NullFacts
{
    /// <summary>Returns true if it is null in a row of a scan whose fields are all null.</summary>
    public static bool IsNullWithoutFields(this Expr expression) => expression switch
    {
        ColumnRef column => column.Role == ColumnRole.Field,
        Constant constant => constant.Value.IsNull,
        Compare or Not or InList or Matches or Cast or TimeBin or Call { IsStrict: true } => expression.Children.Any(IsNullWithoutFields),
        Logical or Coalesce => expression.Children.All(IsNullWithoutFields),
        Case choice => choice.Results.All(IsNullWithoutFields),
        _ => false,
    };

    /// <summary>Returns true if a condition rejects a row of a scan whose fields are all null.</summary>
    public static bool NeedsField(this Expr condition) => condition switch
    {
        Logical { IsAnd: true } all => all.Operands.Any(NeedsField),
        Logical any => any.Operands.All(NeedsField),
        Not { Operand: IsNull test } => test.Operand.IsNullWithoutFields(),
        _ => condition.IsNullWithoutFields(),
    };
}
