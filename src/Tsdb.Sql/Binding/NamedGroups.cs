using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;

namespace Tsdb.Sql.Binding;

/// <summary>Finds the groups that a query names itself, and that gap filling therefore knows without any row.</summary>
/// <remarks>
/// <c>WHERE meter IN ('a', 'b') GROUP BY hour, meter</c> names two groups, and <c>GROUP BY hour</c> alone has one. With <c>WHERE site = 'x'</c> instead,
/// only the rows tell which meters there are.
/// </remarks>
internal static class NamedGroups
{
    /// <summary>Returns the values of some keys in each group; nothing if the condition leaves them open.</summary>
    public static FieldValue[][] Of(Expr[] keys, Expr? condition)
    {
        FieldValue[][] choices = Array.ConvertAll(keys, key => ValuesOf(key, condition?.Conjuncts() ?? []));
        if (choices.Count(values => values.Length > 1) > 1)
        {
            return []; // two lists do not say which of their values belong together
        }

        IEnumerable<FieldValue[]> groups = [[]];
        foreach (FieldValue[] values in choices)
        {
            groups = groups.SelectMany(_ => values, (group, value) => (FieldValue[])[.. group, value]);
        }

        return [.. groups];
    }

    private static FieldValue[] ValuesOf(Expr key, IReadOnlyList<Expr> conditions)
    {
        if (key is Constant constant)
        {
            return [constant.Value];
        }

        HashSet<ColumnRef> columns = [.. key.Columns()];
        IEnumerable<FieldValue>[] lists = [.. conditions.Where(condition => condition.Columns().Any(columns.Contains)).Select(test => Listed(key, test) ?? [])];
        return lists is [] ? [] : [.. lists.Aggregate((some, others) => some.Intersect(others)).Distinct()];
    }

    // Returns null if the condition is anything but a list of the key's values.
    private static IEnumerable<FieldValue>? Listed(Expr key, Expr condition) => condition switch
    {
        Compare { Operator: Comparator.Equal, Right: Constant { Value.IsNull: false } value } test when test.Left == key && value.Type == key.Type =>
            [value.Value],
        InList list when list.Operand == key => list.Values,
        Logical { IsAnd: false } any when any.Operands.Select(part => Listed(key, part)).ToArray() is var parts && !parts.Contains(null) =>
            parts.SelectMany(part => part!),
        _ => null,
    };
}
