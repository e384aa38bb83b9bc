using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Tables.Time;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Analysis;

/// <summary>Names, types and validates the columns of a statement, and collects their inputs.</summary>
internal sealed class ColumnBinder(SourceSchema schema, Windowing? windows, bool areWindowsInherited, StatementContext context)
{
    private const int ColumnBytes = 200;

    private readonly Dictionary<string, int> _suffixes = []; // the last one that each name got
    private readonly HashSet<Expression> _inputs = [];
    private int _writtenCalls;

    public List<(FunctionCall Call, CallPlan Plan)> Calls { get; } = [];

    public List<Variable> Variables { get; } = [];

    /// <param name="fields">The columns, without wildcards and time.</param>
    /// <param name="hadWildcardCall">True if calls come from a wildcard, which rules out columns beside them even if there is only one.</param>
    public List<Column> Bind(IEnumerable<SelectField> fields, bool hadWildcardCall)
    {
        var columns = new List<Column>();
        var aliased = new List<bool>();
        foreach (SelectField field in fields)
        {
            Expression value = schema.Resolve(field.Value);
            bool isTag = value is Variable variable && schema.HoldsTag(variable);
            columns.Add(new Column(field.Alias ?? NameOf(value), value, TypeOf(value), isTag ? ColumnKind.Tag : ColumnKind.Field));
            aliased.Add(field.Alias is not null);
            context.Budget.Take(ColumnBytes + ((long)sizeof(char) * columns[^1].Name.Length)); // each wildcard may add thousands
            if (!value.Walk().Any(part => part is Variable))
            {
                throw new StatementException("a column must contain a field or tag");
            }

            foreach (Variable tag in value is FunctionCall { Name: "top" or "bottom" } ? Calls[^1].Plan.Tags : [])
            {
                columns.Add(new Column(tag.Name, tag, TypeOf(tag), ColumnKind.RankingTag));
                aliased.Add(false);
            }
        }

        CheckCombination(hadWildcardCall);
        HashSet<string> taken = [.. columns.Where((_, i) => aliased[i]).Select(column => column.Name)];
        return [.. columns.Select((column, i) => aliased[i] ? column : column with { Name = Unique(column.Name, taken) })];
    }

    private static string NameOf(Expression expression) => expression switch
    {
        Variable variable => variable.Name,
        FunctionCall call => call.Name,
        Binary => string.Join('_', OperandsOf(expression, []).Select(NameOf).Where(name => name.Length > 0)),
        _ => "",
    };

    private static List<Expression> OperandsOf(Expression expression, List<Expression> found)
    {
        if (expression is Binary binary)
        {
            return OperandsOf(binary.Right, OperandsOf(binary.Left, found));
        }

        found.Add(expression);
        return found;
    }

    private string Unique(string name, HashSet<string> taken)
    {
        string unique = name;
        while (!taken.Add(unique))
        {
            unique = $"{name}_{_suffixes[name] = _suffixes.GetValueOrDefault(name) + 1}";
        }

        return unique;
    }

    private FieldType TypeOf(Expression expression)
    {
        switch (expression)
        {
            case Literal literal:
                return literal.Value.Type;
            case Variable variable:
                if (_inputs.Add(variable))
                {
                    Variables.Add(variable);
                }

                return variable.Type;
            case Binary binary:
                (FieldType left, FieldType right) = (OperandType(binary.Left), OperandType(binary.Right));
                return left == FieldType.None || right == FieldType.None ? FieldTypes.Combine(left, right)
                    : Operators.ResultType(binary.Operator, left, right) is not FieldType.None and var type ? type
                    : throw new StatementException($"type error in {NameOf(binary)}: the operator cannot combine {left.Keyword} and {right.Keyword}");
            case FunctionCall call when MathFunction.Find(call.Name) is { } math:
                Functions.CheckArgumentCount(call, math.Arity, math.Arity);
                return math.ResultType(call.Arguments.Select(TypeOf).ToArray()[0]);
            case FunctionCall call:
                _writtenCalls++;
                var plan = CallPlan.Of(call, windows, areWindowsInherited);
                if (_inputs.Add(call))
                {
                    Calls.Add((call, plan));
                }

                return plan.Type;
            default:
                return FieldType.None;
        }
    }

    private FieldType OperandType(Expression operand) => TypeOf(operand) is var type && schema.IsUnknown(operand) ? FieldType.None : type;

    private void CheckCombination(bool hadWildcardCall)
    {
        if (Calls.Find(call => call.Plan.IsRanking || call.Plan.Reduction?.Name == "distinct").Plan is { } exclusive && _writtenCalls > 1)
        {
            throw new StatementException($"{exclusive.Reduction!.Name}() cannot be combined with other functions");
        }

        if (Variables.Count > 0 && Calls.Count > 0 && (hadWildcardCall || _writtenCalls > 1 || !Calls[0].Plan.IsSelector))
        {
            throw new StatementException("mixing aggregate and non-aggregate columns is not supported: only a single selector, such as max(), allows it");
        }
    }
}
