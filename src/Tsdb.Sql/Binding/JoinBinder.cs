using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>Binds joins.</summary>
internal static class JoinBinder
{
    public static Relation Bind(QueryBinder queries, JoinNode node, Relation left, Relation right)
    {
        if (left.Fields.Select(field => field.Table).Intersect(right.Fields.Select(field => field.Table)).OfType<string>().FirstOrDefault() is { } table)
        {
            throw node.Right.At.Error($"the table name \"{table}\" is ambiguous: give one an alias");
        }

        JoinKind kind = node.Side switch { "left" => JoinKind.Left, "right" => JoinKind.Right, "full" => JoinKind.Full, _ => JoinKind.Inner };
        var plan = new JoinPlan(left.Plan, right.Plan, kind, null);
        List<NamedValue> fields = [.. left.Fields, .. right.Fields];
        List<Expr> conditions = node.On is null ? [] : [.. new ExpressionBinder(queries, new Relation(plan, fields)).BindCondition(node.On).Conjuncts()];
        ILookup<string, Token> named = (node.Using ?? []).ToLookup(name => name.Text);
        Dictionary<NamedValue, NamedValue[]> replaced = [];
        foreach (Token name in node.Using ?? [])
        {
            queries.Session.Context.Stop.ThrowIfCancellationRequested();
            NamedValue a = left.Get(new NameNode(name, null, name.Text));
            NamedValue b = right.Get(new NameNode(name, null, name.Text));
            if (named[name.Text].Count() > 1 || a.Value is SelectorValue || b.Value is SelectorValue)
            {
                throw name.Error($"{name} is a selector, or occurs twice in USING");
            }

            Comparator comparator = node.IsAsOf && name == node.Using![^1] ? Comparator.GreaterOrEqual : Comparator.Equal;
            MixedFields.OperatorKind comparison = comparator == Comparator.Equal ? MixedFields.OperatorKind.Equality : MixedFields.OperatorKind.Order;
            conditions.Add(name.Locate(
                () => MixedFields.All.Apply([a.Value, b.Value], sides => Coercions.Comparison(comparator, sides[0], sides[1]), comparison)));
            Expr merged = kind switch
            {
                JoinKind.Right => b.Value,
                JoinKind.Full => MixedValue.Unite([a.Value, b.Value], sides => new Coalesce(Coercions.Unify([.. sides]))),
                _ => a.Value,
            };
            replaced[a] = [new NamedValue(null, name.Text, queries.Session.Fold(name, merged)), a with { NeedsTable = true }];
            replaced[b] = [b with { NeedsTable = true }];
        }

        fields = [.. fields.SelectMany(field => replaced.GetValueOrDefault(field) ?? [field])];
        return new Relation(node.IsAsOf ? AsOf(node.At, plan, conditions) : plan with { Condition = Expr.And(conditions) }, fields);
    }

    private static JoinPlan AsOf(Token at, JoinPlan plan, List<Expr> conditions)
    {
        if (plan.Kind is JoinKind.Right or JoinKind.Full)
        {
            throw at.Unsupported("ASOF with RIGHT JOIN or FULL JOIN");
        }

        Compare?[] across = [.. conditions.Select(condition => Across(plan, condition))];
        Expr[] equalities = [.. across.OfType<Compare>().Where(compare => compare.Operator == Comparator.Equal)];
        Expr[] others = [.. conditions.Where((_, i) => across[i]?.Operator != Comparator.Equal)];
        foreach ((Expr condition, Compare? inequality) in conditions.Zip(across).Where(pair => pair.Second?.Operator >= Comparator.Less))
        {
            Expr[] tolerances = [.. others.Where(other => !ReferenceEquals(other, condition))];
            if (tolerances.All(tolerance => AsOfTolerance.Limits(tolerance, inequality!)))
            {
                return plan with { AsOf = inequality, Condition = Expr.And([.. equalities, .. tolerances]) };
            }
        }

        const string Tolerance = "a tolerance such as t.time - q.time <= INTERVAL '1 minute'";
        throw across.Contains(null)
            ? at.Error($"each condition of ASOF JOIN must compare the two tables, or be {Tolerance}: move others to a subquery, or use CASE on the result")
            : at.Error($"ASOF JOIN needs exactly one inequality: <, <=, > or >=, and may have {Tolerance}");
    }

    // Returns a comparison of the two tables, with the left one first; null for another condition.
    private static Compare? Across(JoinPlan plan, Expr condition) => condition switch
    {
        Compare compare when Reads(compare.Left, plan.Left) && Reads(compare.Right, plan.Right) => SameKind(compare),
        Compare compare when Reads(compare.Left, plan.Right) && Reads(compare.Right, plan.Left) => SameKind(compare.Mirror()),
        _ => null,
    };

    private static Compare SameKind(Compare compare) =>
        compare.Left.Type.Kind == compare.Right.Type.Kind ? compare : (Compare)compare.Map(side => side.To(SqlType.Int64));

    private static bool Reads(Expr value, Plan side) => value.Columns().Any() && !value.Columns().Except(side.Output).Any();
}
