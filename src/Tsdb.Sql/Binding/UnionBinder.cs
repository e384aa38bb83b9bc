using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>Binds unions.</summary>
internal static class UnionBinder
{
    public static Relation Bind(UnionNode node, Relation left, Relation right)
    {
        if (left.Fields.Count != right.Fields.Count)
        {
            throw node.At.Error($"the sides of UNION have {left.Fields.Count} and {right.Fields.Count} columns");
        }

        if (left.Fields.Concat(right.Fields).Any(field => field.Value is SelectorValue))
        {
            throw node.At.Unsupported("UNION of selectors without ['value'] or ['time']");
        }

        var columns = new OrderedDictionary<ColumnRef, ValueList<Expr>>(); // one for each reading of a field, with its value on both sides
        NamedValue[] fields = node.At.Locate(() => left.Fields.Zip(right.Fields, Unite).ToArray());
        var union = new UnionPlan([.. columns.Keys], [.. Branches(left.Plan, 0), .. Branches(right.Plan, 1)]);
        Plan plan = node.KeepsDuplicates ? union : QueryBinder.Distinct(union);
        Dictionary<Expr, ColumnRef> output = columns.Keys.Zip(plan.Output).ToDictionary(pair => (Expr)pair.First, pair => pair.Second);
        return new Relation(plan, Array.ConvertAll(fields, field => field with { Value = field.Value.Replace(output.GetValueOrDefault) }));

        NamedValue Unite(NamedValue a, NamedValue b) =>
            new(null, a.Name, MixedValue.Unite([ValueOf(a), ValueOf(b)], sides => Add(a.Name, Coercions.UnifyBranches([.. sides]))))
            {
                Scale = DecimalScales.OfEither(a.Scale, b.Scale),
            };

        Expr ValueOf(NamedValue field) => node.KeepsDuplicates ? field.Value : field.Value.AsKey();

        ColumnRef Add(string name, ValueList<Expr> sides)
        {
            var column = new ColumnRef(name, sides[0].Type, sides is [ColumnRef a, ColumnRef b] && a.Role == b.Role ? a.Role : ColumnRole.Computed);
            columns.Add(column, sides);
            return column;
        }

        IReadOnlyList<Plan> Branches(Plan rows, int side) => columns.Values.Select(sides => sides[side]).SequenceEqual(rows.Output)
            ? (rows as UnionPlan)?.Branches ?? [rows]
            : [new ProjectPlan(rows, [.. columns.Select(column => new Projection(column.Key with { }, column.Value[side]))])];
    }
}
