using System.Runtime.CompilerServices;
using Tsdb.Model.Schema;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>Names a column without an alias after its expression: <c>avg(cpu.load)</c>. The common forms are DataFusion's.</summary>
internal sealed class ExpressionNames(Relation input)
{
    private const int MaxLength = 1000;

    public string Of(Node node)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        string name = node switch
        {
            LiteralNode { Value.IsNull: true } => "NULL",
            LiteralNode { Value.Type: FieldType.Text } text => $"Utf8(\"{text.Value}\")",
            LiteralNode literal => $"{SqlType.Of(literal.Value.Type)}({literal.Value})",
            NameNode column => input.Find(column)?.ToString() ?? column.ToString(),
            CastNode cast => Of(cast.Operand),
            OperatorNode operation => OfOperator(operation.Name.ToUpperInvariant(), operation.Operands),
            FunctionNode call => OfCall(call),
            CaseNode choice => $"CASE{Optional(" ", choice.Operand)}"
                + string.Concat(choice.Branches.Select(branch => $" WHEN {Of(branch.Condition)} THEN {Of(branch.Result)}"))
                + $"{Optional(" ELSE ", choice.Else)} END",
            SubqueryNode => "subquery",
            _ => node.At.ToString(),
        };
        return name.Length > MaxLength ? name[..MaxLength] : name;
    }

    private string OfOperator(string name, Node[] operands) => (name, operands) switch
    {
        ("[", [var value, LiteralNode member]) => $"{Of(value)}[{member.Value}]",
        ("-", [var value]) => $"(- {Of(value)})",
        ("NOT", [OperatorNode { Name: "is null" } test]) => $"{Of(test.Operands[0])} IS NOT NULL",
        (['I', 'S', ..], [var value]) => $"{Of(value)} {name}",
        (_, [var value]) => $"{name} {Of(value)}",
        ("BETWEEN" or "IN", [var value, .. var rest]) => $"{Of(value)} {name} {string.Join(name == "IN" ? ", " : " AND ", rest.Select(Of))}",
        _ => string.Join($" {name} ", operands.Select(Of)),
    };

    private string OfCall(FunctionNode call) =>
        $"{(call.Name == "mean" ? "avg" : call.Name)}({(call.IsDistinct ? "DISTINCT " : "")}{string.Join(',', call.Arguments.Select(Of))})"
        + (call.Filter is null ? "" : $" FILTER (WHERE {Of(call.Filter)})")
        + (call.OrderBy is null ? "" : $" ORDER BY [{string.Join(", ", call.OrderBy.Select(OfKey))}]");

    private string OfKey(OrderItem key) => $"{Of(key.Value)} {(key.IsDescending ? "DESC" : "ASC")} NULLS {(key.NullsFirst ? "FIRST" : "LAST")}";

    private string Optional(string prefix, Node? node) => node is null ? "" : prefix + Of(node);
}
