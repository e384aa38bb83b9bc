using Tsdb.Model.Schema;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Syntax;

/// <summary>An expression as written, with the token at which its errors are reported.</summary>
internal abstract record Node(Token At)
{
    /// <summary>Returns the operands or arguments from which its value is computed. A subquery has none.</summary>
    public IEnumerable<Node> Parts() => this switch
    {
        OperatorNode operation => operation.Operands,
        CastNode cast => [cast.Operand],
        FunctionNode call => call.Arguments,
        CaseNode choice =>
            new[] { choice.Operand, choice.Else }.OfType<Node>().Concat(choice.Branches.SelectMany(when => new[] { when.Condition, when.Result })),
        _ => [],
    };
}

internal sealed record LiteralNode(Token At, FieldValue Value) : Node(At);

internal sealed record ParameterNode(Token At) : Node(At);

internal sealed record NameNode(Token At, string? Table, string Name) : Node(At)
{
    public override string ToString() => Table is null ? Name : $"{Table}.{Name}";
}

internal sealed record StarNode(Token At, string? Table = null, Token[]? Excluded = null) : Node(At);

/// <summary>An operator, named by its symbol or its words in lower case.</summary>
internal sealed record OperatorNode(Token At, string Name, params Node[] Operands) : Node(At);

/// <summary>A type, with the decimal places of <c>numeric(p, s)</c> or <c>timestamp(p)</c>.</summary>
internal sealed record TypeName(SqlType Type, Node? Scale = null)
{
    public bool IsDecimal { get; init; }
}

internal sealed record CastNode(Token At, Node Operand, TypeName Target, bool IsTry = false) : Node(At);

internal sealed record WhenClause(Node Condition, Node Result);

internal sealed record CaseNode(Token At, Node? Operand, WhenClause[] Branches, Node? Else) : Node(At);

internal sealed record SubqueryNode(Token At, QueryNode Query) : Node(At);

internal sealed record FunctionNode(Token At, params Node[] Arguments) : Node(At)
{
    public string Name { get; init; } = At.Text;

    public bool IsDistinct { get; init; }

    public bool IgnoresNulls { get; init; }

    public OrderItem[]? OrderBy { get; init; }

    public OrderItem[]? WithinGroup { get; init; }

    public Node? Filter { get; init; }

    public WindowClause? Over { get; init; }

    public bool IsPlain => this is { IsDistinct: false, IgnoresNulls: false, OrderBy: null, WithinGroup: null, Filter: null, Over: null };
}

internal sealed record OrderItem(Node Value, bool IsDescending, bool NullsFirst);

internal sealed record WindowClause(Token? Base, Node[]? PartitionBy = null, OrderItem[]? OrderBy = null, FrameClause? Frame = null);

internal sealed record FrameClause(Token Unit, FrameEdge Start, FrameEdge? End);

/// <summary><c>CURRENT</c>, <c>PRECEDING</c> or <c>FOLLOWING</c>, which is unbounded without a distance.</summary>
internal sealed record FrameEdge(Token Direction, Node? Distance);
