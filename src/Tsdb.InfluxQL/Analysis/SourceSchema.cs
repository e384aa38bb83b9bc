using Tsdb.InfluxQL.Schema;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Analysis;

/// <summary>The fields and tags of all sources of a statement.</summary>
internal sealed class SourceSchema(IReadOnlyList<Measurement> measurements, IReadOnlyList<SelectPlan> subqueries, SchemaReader schema)
{
    /// <summary>All tag keys, sorted.</summary>
    public IReadOnlyList<string> Tags => field ??=
    [
        .. measurements.SelectMany(measurement => schema.TagKeys(measurement, [], TimeRange.All)).Concat(subqueries.SelectMany(plan => plan.GroupTags))
            .Distinct().Order(Utf8Order.Instance),
    ];

    private IEnumerable<Column> Columns => subqueries.SelectMany(plan => plan.Columns);

    /// <summary>Returns true if a variable is a tag, or a subquery's column of tag values.</summary>
    public bool HoldsTag(Variable variable) =>
        variable.Role == VariableRole.Tag || Columns.Any(column => column.Name == variable.Name && column.Kind != ColumnKind.Field);

    /// <summary>Returns true for a name that was resolved as a tag only because it is no field. This reads the index.</summary>
    public bool IsUnknown(Expression expression) => expression is Variable { Role: VariableRole.Tag } tag && !Tags.Contains(tag.Name);

    /// <summary>All fields and columns of subqueries.</summary>
    public IEnumerable<Variable> Fields() =>
        measurements.SelectMany(measurement => schema.WithStoredFields(measurement).Fields.Keys)
            .Concat(Columns.Where(column => column.Kind != ColumnKind.RankingTag).Select(column => column.Name))
            .Distinct().Select(name => Resolve(new Variable(name, VariableRole.Field)));

    /// <summary>Gives each variable its role and type. A name is a field if any source has such a field, and otherwise a tag.</summary>
    public Expression Resolve(Expression expression) => expression switch
    {
        Variable variable => Resolve(variable),
        Binary binary => binary with { Left = Resolve(binary.Left), Right = Resolve(binary.Right) },
        FunctionCall call => call with { Arguments = [.. call.Arguments.Select((argument, i) => i == 0 ? ResolveInput(call, argument) : Resolve(argument))] },
        _ => expression,
    };

    private Variable Resolve(Variable variable)
    {
        if (variable.Type != FieldType.None)
        {
            return variable;
        }

        // With ::tag, only a subquery's column of tag values counts.
        bool isTag = variable.Role == VariableRole.Tag;
        FieldType[] types =
        [
            .. from measurement in measurements
               where !isTag && measurement.Fields.ContainsKey(variable.Name)
               select measurement.Fields[variable.Name].DefaultType,
            .. from column in Columns where column.Name == variable.Name && !(isTag && column.Kind == ColumnKind.Field) select column.Type,
        ];
        return types.Length > 0 || variable.Role == VariableRole.Field
            ? new Variable(variable.Name, VariableRole.Field, types.Aggregate(FieldType.None, FieldTypes.Combine))
            : new Variable(variable.Name, VariableRole.Tag, FieldType.Text);
    }

    // A function over points reads a tag only from a subquery that groups by it. Otherwise the name is that of a missing field.
    private Expression ResolveInput(FunctionCall call, Expression argument) =>
        Resolve(argument) is var resolved && resolved is Variable { Role: VariableRole.Tag } tag && MathFunction.Find(call.Name) is null
        && !subqueries.Any(plan => plan.GroupTags.Contains(tag.Name))
            ? new Variable(tag.Name, VariableRole.Field)
            : resolved;
}
