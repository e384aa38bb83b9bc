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
        foreach (Token name in node.Using ?? [])
        {
            NamedValue a = left.Get(new NameNode(name, null, name.Text));
            NamedValue b = right.Get(new NameNode(name, null, name.Text));
            int place = fields.IndexOf(a);
            if (node.Using!.Count(other => other.Text == name.Text) > 1 || a.Value is SelectorValue || b.Value is SelectorValue)
            {
                throw name.Error($"{name} is a selector, or occurs twice in USING");
            }

            Comparator comparator = node.IsAsOf && name == node.Using![^1] ? Comparator.GreaterOrEqual : Comparator.Equal;
            conditions.Add(name.Locate(() => Coercions.Comparison(comparator, a.Value, b.Value)));
            Expr merged = kind switch { JoinKind.Right => b.Value, JoinKind.Full => new Coalesce(Coercions.Unify([a.Value, b.Value])), _ => a.Value };
            fields[fields.IndexOf(b)] = b with { NeedsTable = true };
            fields[place] = a with { NeedsTable = true };
            fields.Insert(place, new NamedValue(null, name.Text, queries.Session.Fold(name, merged)));
        }

        return new Relation(node.IsAsOf ? AsOf(node.At, plan, conditions) : plan with { Condition = Expr.And(conditions) }, fields);
    }

    private static JoinPlan AsOf(Token at, JoinPlan plan, List<Expr> conditions)
    {
        if (plan.Kind is JoinKind.Right or JoinKind.Full)
        {
            throw at.Unsupported("ASOF with RIGHT JOIN or FULL JOIN");
        }

        Compare[] comparisons = [.. conditions.Select(condition => condition switch
        {
            Compare compare when Reads(compare.Left, plan.Left) && Reads(compare.Right, plan.Right) => SameKind(compare),
            Compare compare when Reads(compare.Left, plan.Right) && Reads(compare.Right, plan.Left) => SameKind(compare.Mirror()),
            _ => throw at.Error("each condition of ASOF JOIN must compare the two tables: move others to WHERE or a subquery"),
        })];
        return Array.FindAll(comparisons, compare => compare.Operator != Comparator.Equal) is [{ Operator: not Comparator.NotEqual } inequality]
            ? plan with { AsOf = inequality, Condition = Expr.And(comparisons.Where(compare => compare.Operator == Comparator.Equal)) }
            : throw at.Error("ASOF JOIN needs exactly one inequality: <, <=, > or >=");
    }

    private static Compare SameKind(Compare compare) =>
        compare.Left.Type.Kind == compare.Right.Type.Kind ? compare : (Compare)compare.Map(side => side.To(SqlType.Int64));

    private static bool Reads(Expr value, Plan side) => value.Columns().Any() && !value.Columns().Except(side.Output).Any();
}
