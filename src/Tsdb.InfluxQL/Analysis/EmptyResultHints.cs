using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Errors;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Analysis;

/// <summary>Suggests why a <c>SELECT</c> had no rows: a name that differs only in case and underscores, or a comparison that never matches.</summary>
internal static class EmptyResultHints
{
    private const int MaxHints = 5;

    public static void Add(SelectStatement statement, SelectPlan plan, StatementContext context)
    {
        try
        {
            // The search has its own notes, because what it cannot read is not missing from the result.
            foreach (string hint in Find(statement, plan, TimeRange.All, context with { Notes = new() }).Distinct().Take(MaxHints))
            {
                context.Notes.Advise(hint);
            }
        }
        catch (TsdbException)
        {
            // The result is complete without hints.
        }
    }

    private static IEnumerable<string> Find(SelectStatement statement, SelectPlan plan, TimeRange outer, StatementContext context)
    {
        var schema = new SchemaReader(context);
        TimeRange range = plan.Range.Intersect(outer);
        IEnumerable<string> ofMeasurements =
            from source in statement.Sources.OfType<MeasurementSource>()
            where source.Name is not null && plan.Measurements.All(found => found.Name != source.Name)
            let names = schema.ScopesOf(schema.DatabaseName(source.Database))
                .SelectMany(scope => scope.Schema.Measurements.Keys.Concat(schema.UnownedMetrics(scope, [], range)))
            from hint in Misspelled("measurement", source.Name!, [.. names])
            select hint;
        IEnumerable<string> ofSubqueries = statement.Sources.OfType<SubquerySource>().Zip(plan.Subqueries)
            .SelectMany(subquery => Find(subquery.First.Statement, subquery.Second, range, context));
        return range.IsEmpty ? [] : ofMeasurements.Concat(OfColumns(statement, plan, range, schema)).Concat(OfOrder(statement, plan)).Concat(ofSubqueries);
    }

    private static IEnumerable<string> OfColumns(SelectStatement statement, SelectPlan plan, TimeRange range, SchemaReader schema)
    {
        HashSet<string> fields =
        [
            .. plan.Measurements.SelectMany(measurement => measurement.Fields.Keys),
            .. plan.Subqueries.SelectMany(subquery => subquery.Columns).Select(column => column.Name),
        ];
        Expression[] parts = [.. statement.Fields.SelectMany(field => field.Value.Walk()), .. statement.Condition?.Walk() ?? []];
        string[] others = [.. parts.OfType<Variable>().Where(variable => !variable.IsTime).Select(variable => variable.Name).Except(fields)];
        if (others is [])
        {
            return [];
        }

        HashSet<string> tags =
        [
            .. plan.Measurements.SelectMany(measurement => schema.TagKeys(measurement, [], range)),
            .. plan.Subqueries.SelectMany(subquery => subquery.GroupTags),
        ];
        HashSet<string> known = [.. fields, .. tags];
        IEnumerable<string> compared = parts.Select(ComparedWithNumber).OfType<string>().Intersect(others).Where(tags.Contains);
        return others.SelectMany(name => Misspelled("field or tag", name, known))
            .Concat(compared.Select(tag => $"\"{tag}\" is a tag, so it never matches a number or a Boolean: compare it with a string"));
    }

    private static IEnumerable<string> OfOrder(SelectStatement statement, SelectPlan plan) =>
        from part in statement.Condition?.Walk() ?? []
        let name = OrderedAsText(part)
        where name is not null && plan.Measurements.Any(measurement => measurement.Fields.ContainsKey(name))
        select $"InfluxQL does not order strings, such as the dates of the field \"{name}\", so <, <=, > and >= never match: use SQL";

    private static string? OrderedAsText(Expression expression) => expression switch
    {
        Binary { Operator: not (BinaryOperator.Less or BinaryOperator.LessOrEqual or BinaryOperator.Greater or BinaryOperator.GreaterOrEqual) } => null,
        Binary { Left: Variable variable, Right: Literal { Value.Type: FieldType.Text } } => variable.Name,
        Binary { Right: Variable variable, Left: Literal { Value.Type: FieldType.Text } } => variable.Name,
        _ => null,
    };

    private static string? ComparedWithNumber(Expression expression) => expression switch
    {
        Binary { Operator.IsComparison: true, Left: Variable variable, Right: Literal { Value.Type: not FieldType.Text } } => variable.Name,
        Binary { Operator.IsComparison: true, Right: Variable variable, Left: Literal { Value.Type: not FieldType.Text } } => variable.Name,
        _ => null,
    };

    private static IEnumerable<string> Misspelled(string kind, string name, HashSet<string> known) => known.Contains(name) ? [] :
        from other in known
        where Folded(other) == Folded(name)
        select $"there is no {kind} \"{name}\", but there is \"{other}\": names are case-sensitive";

    // RainDrops is stored as rain_drops.
    private static string Folded(string name) => name.Replace("_", "", StringComparison.Ordinal).ToUpperInvariant();
}
