using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Tables.Scanning;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Finds the values of a field for which a condition can hold, so that storage and shard groups can skip the others.</summary>
internal static class PassingValues
{
    /// <param name="conditions">Conditions that must all hold.</param>
    /// <param name="field">The field.</param>
    /// <returns>Null if they are not known.</returns>
    public static ValueFilter? Of(IEnumerable<Expression> conditions, Variable field)
    {
        Expression[] own = [.. conditions.Where(part => ComparisonsIn(part).All(comparison => ConstantOf(comparison, field) is not null))];
        FieldValue[] constants = [.. own.SelectMany(ComparisonsIn).Select(comparison => ConstantOf(comparison, field)!.Value)];
        return ValueFilters.Of(field.Type, constants, values => Evaluator.Test(TagConditions.AllOf(own)!, values));
    }

    private static List<Expression> ComparisonsIn(Expression condition) => TagConditions.Operands(condition, BinaryOperator.And, BinaryOperator.Or);

    private static Literal? ConstantOf(Expression condition, Variable field) => condition is Binary { Operator.IsComparison: true } comparison
        ? (comparison.Left == field ? comparison.Right : comparison.Right == field ? comparison.Left : null) as Literal
        : null;
}
