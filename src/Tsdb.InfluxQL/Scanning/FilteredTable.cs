using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Measurements;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>A source of a statement.</summary>
/// <param name="table">A measurement, or a subquery.</param>
/// <param name="condition">The part of the statement's condition that the table does not apply itself.</param>
internal sealed class FilteredTable(Table table, Expression? condition)
{
    public Table Table => table;

    /// <summary>Opens a measurement. The index applies the conditions on tags that it can, and the other ones are evaluated once per series.</summary>
    public static FilteredTable Of(Measurement measurement, Expression? condition, TimeRange readable, BatchMemory memory, StatementContext context)
    {
        (List<LabelMatcher> matchers, List<Expression> onTags, List<Expression> onFields) = ([], [], []);
        foreach (Expression part in condition is null ? [] : TagConditions.Operands(TagConditions.For(measurement.Name, condition), BinaryOperator.And))
        {
            if (TagConditions.TryMatcher(part, measurement.LabelOf) is { } matcher)
            {
                matchers.Add(matcher);
            }
            else
            {
                (FieldsIn(part).Any() ? onFields : onTags).Add(part);
            }
        }

        var table = new MeasurementTable(measurement, matchers, readable, memory, context)
        {
            Includes = TagConditions.AllOf([.. onTags]) is { } rest ? new RowFilter(rest, [], memory).Includes : null,
        };
        return new FilteredTable(table, TagConditions.AllOf([.. onFields]));
    }

    public static ScanField FieldOf(Variable variable) =>
        new(variable.Name, variable.Type) { IsInferred = variable.IsInferred, IsTag = variable.Role != VariableRole.Field };

    /// <summary>Returns a scan of some distinct variables in the rows that pass the condition.</summary>
    public SeriesScan Scan(IReadOnlyList<Variable> returned)
    {
        if (condition is null)
        {
            return table.Scan(new ScanColumns([.. returned.Select(FieldOf)], returned.Count));
        }

        Variable[] tested = [.. FieldsIn(condition).Distinct()];
        Variable[] all = [.. returned.Union(tested)];
        List<Expression> parts = TagConditions.Operands(condition, BinaryOperator.And);
        return table.Scan(new ScanColumns(
            [.. all.Select(field => FieldOf(field) with { Required = tested.Contains(field) ? PassingValues.Of(parts, field) : null })],
            returned.Count,
            new RowCondition([.. tested.Select(field => Array.IndexOf(all, field))], own => new RowFilter(condition, all, own).Evaluate)));
    }

    private static IEnumerable<Variable> FieldsIn(Expression condition) =>
        condition.Walk().OfType<Variable>().Where(variable => variable.Role != VariableRole.Tag);
}
