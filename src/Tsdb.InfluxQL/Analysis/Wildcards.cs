using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Analysis;

/// <summary>Expands <c>*</c> and regular expressions among the columns of a statement.</summary>
/// <param name="schema">The sources.</param>
/// <param name="isSelectable">Returns true for a tag that a wildcard includes; null if it includes none.</param>
internal sealed class Wildcards(SourceSchema schema, Func<string, bool>? isSelectable)
{
    public static bool AreIn(Expression expression) => expression.Walk().Any(part => part is Wildcard or RegexLiteral);

    public static bool Matches(Expression wildcard, string name) => wildcard is not RegexLiteral pattern || pattern.IsMatch(name);

    public IEnumerable<SelectField> Expand(SelectField field) => field.Value switch
    {
        _ when !AreIn(field.Value) => [field],
        Wildcard or RegexLiteral => Variables(field.Value, withTags: true).Select(variable => new SelectField(variable, null)),
        FunctionCall call => from expanded in Expand(call) select new SelectField(expanded.Call, $"{field.Alias ?? call.Name}_{expanded.Field}"),
        _ => throw Misplaced(),
    };

    private static StatementException Misplaced() => new("a wildcard or regular expression can stand only alone or as the first argument of a function");

    private IEnumerable<(FunctionCall Call, string Field)> Expand(FunctionCall call)
    {
        if (call.Name is "distinct" or "top" or "bottom")
        {
            throw new StatementException($"{call.Name}() takes a field, not a wildcard");
        }

        Function? function = MathFunction.Find(call.Name) is null ? Functions.Of(call) : null;
        IEnumerable<(Expression Input, string Field)> inputs = call.Arguments[0] switch
        {
            _ when call.Arguments.Skip(1).Any(AreIn) => throw Misplaced(),
            FunctionCall inner => Expand(inner).Select(expanded => ((Expression)expanded.Call, expanded.Field)),
            Wildcard { Role: not VariableRole.Tag } or RegexLiteral =>
                from field in Variables(call.Arguments[0], withTags: false)
                let variable = schema.Resolve(field, Takes)
                where !schema.HoldsTag(variable) && Takes(variable.Type)
                select ((Expression)variable, variable.Name),
            _ => throw Misplaced(),
        };
        return inputs.Select(input => (call with { Arguments = [input.Input, .. call.Arguments.Skip(1)] }, input.Field));

        bool Takes(FieldType type) => function?.Takes(type) ?? type.IsNumber;
    }

    private IEnumerable<Variable> Variables(Expression wildcard, bool withTags)
    {
        VariableRole role = (wildcard as Wildcard)?.Role ?? VariableRole.Any;
        IEnumerable<Variable> fields = schema.Fields().Where(field => role == VariableRole.Any || schema.HoldsTag(field) == (role == VariableRole.Tag));
        IEnumerable<string> tags = withTags && role != VariableRole.Field && isSelectable is not null ? schema.Tags.Where(isSelectable) : [];
        return fields.Where(field => !withTags || !schema.IsOnlyTag(field.Name)).Concat(tags.Select(tag => new Variable(tag, VariableRole.Tag)))
            .Where(variable => variable.Name != "time") // a second column of that name would replace the timestamps in many clients
            .Where(variable => Matches(wildcard, variable.Name)).OrderBy(variable => variable.Name, Utf8Order.Instance);
    }
}
