using Sprache;
using static Tsdb.Sql.Syntax.Terminals;

namespace Tsdb.Sql.Syntax;

/// <summary>Parses operators by precedence climbing, with DataFusion's levels.</summary>
internal static class OperatorGrammar
{
    public static readonly Parser<Node> Expression = Above(Level.None);

    /// <summary>An expression that stops before <c>IN</c>, <c>AND</c> and comparisons.</summary>
    public static readonly Parser<Node> Term = Above(Level.Comparison);

    private enum Level
    {
        None,
        Or,
        And,
        Is,
        Like,
        Comparison,
        BitOr,
        Shift,
        BitAnd,
        Sum,
        Product,
        Zone,
        Postfix,
    }

    private static Parser<Node> Above(Level level) => Choose(Prefix).Chain((left, at) => LevelOf(at) > level ? After(at.Keyword, Infix(left, at)) : null);

    private static Parser<Node> Prefix(Token at) => at.Keyword switch
    {
        "not" => After("not", Above(Level.And)).Select(operand => new OperatorNode(at, "not", operand)),
        "-" when at.Next.Kind == TokenKind.Number && at.Next.Next.Keyword != "::" => After("-", OperandGrammar.Number("-")),
        "-" or "+" => After(at.Keyword, Above(Level.Product)).Select(operand => new OperatorNode(at, at.Keyword, operand)),
        _ => OperandGrammar.At(at),
    };

    private static Level LevelOf(Token at) => at.Keyword switch
    {
        "or" => Level.Or,
        "and" => Level.And,
        "is" => Level.Is,
        "not" when at.Next.Keyword is "like" or "ilike" or "in" or "between" or "similar" => LevelOf(at.Next),
        "like" or "ilike" or "similar" => Level.Like,
        "=" or "==" or "!=" or "<>" or "<" or "<=" or ">" or ">=" or "<=>" or "in" or "between" => Level.Comparison,
        "~" or "~*" or "!~" or "!~*" or "~~" or "~~*" or "!~~" or "!~~*" => Level.Comparison,
        "|" => Level.BitOr,
        "<<" or ">>" => Level.Shift,
        "&" => Level.BitAnd,
        "+" or "-" => Level.Sum,
        "*" or "/" or "%" or "||" => Level.Product,
        "at" when at.Next.Keyword == "time" => Level.Zone,
        "::" or "[" or "." => Level.Postfix,
        _ => Level.None,
    };

    // Parses what follows the operator's first token.
    private static Parser<Node> Infix(Node left, Token at) => at.Keyword switch
    {
        "and" or "or" => Above(LevelOf(at)).SeparatedBy(at.Keyword).Select(rest => new OperatorNode(at, at.Keyword, [left, .. rest])),
        "not" => After(at.Next.Keyword, Infix(left, at.Next)).Select(test => new OperatorNode(at, "not", test)),
        "is" =>
            from negation in Key("not").OrNull()
            from test in OneOf(
                "NULL, TRUE, FALSE or DISTINCT FROM",
                Key("null", "unknown", "true", "false").Select(word => new OperatorNode(at, $"is {word.Text}", left)),
                After("distinct", After("from", Above(Level.Is))).Select(right => new OperatorNode(at, "is distinct from", left, right)))
            select negation is null ? test : new OperatorNode(at, "not", test),
        "between" => from low in Term from high in After("and", Term) select new OperatorNode(at, "between", left, low, high),
        "in" when at.Next.OpensQuery || at.Next.Kind == TokenKind.Parameter =>
            OperandGrammar.At(at.Next).Select(items => new OperatorNode(at, "in", left, items)),
        "in" => Expression.Commas().InParentheses().Select(items => new OperatorNode(at, "in", [left, .. items])),
        "like" or "ilike" =>
            from pattern in Term
            from escape in After("escape", Term).OrNull()
            select new OperatorNode(at, at.Keyword, escape is null ? [left, pattern] : [left, pattern, escape]),
        "similar" => throw at.Unsupported("SIMILAR TO"),
        "at" => After("time", After("zone", Above(Level.Zone))).Select(zone => new OperatorNode(at, "at time zone", left, zone)),
        "::" => OperandGrammar.DataType.Select(type => new CastNode(at, left, type)),
        "[" => Expression.Before("]").Select(member => new OperatorNode(at, "[", left, member)),
        "." => AnyName.Select(member => new OperatorNode(at, "[", left, OperandGrammar.TextOf(member))),
        _ => Above(LevelOf(at)).Select(right => new OperatorNode(at, at.Keyword switch { "==" => "=", "<>" => "!=", var same => same }, left, right)),
    };
}
