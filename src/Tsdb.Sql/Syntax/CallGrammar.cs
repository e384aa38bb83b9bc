using Sprache;
using Tsdb.Model.Schema;
using static Tsdb.Sql.Syntax.OperatorGrammar;
using static Tsdb.Sql.Syntax.Terminals;

namespace Tsdb.Sql.Syntax;

/// <summary>Parses function calls and their windows.</summary>
internal static class CallGrammar
{
    public static readonly Parser<OrderItem[]> OrderBy = After("order", After("by", (
        from value in Expression
        from direction in Key("asc", "desc").OrNull()
        from nulls in After("nulls", Key("first", "last")).OrNull()
        select new OrderItem(value, direction?.Text == "desc", (nulls ?? direction)?.Text is "first" or "desc")).Commas()));

    private static readonly Parser<FrameEdge> FrameEnd = OneOf(
        "the end of a frame",
        Key("current").Before("row").Select(at => new FrameEdge(at, null)),
        After("unbounded", Key("preceding", "following")).Select(at => new FrameEdge(at, null)),
        Term.Then(distance => Key("preceding", "following").Select(at => new FrameEdge(at, distance))));

    private static readonly Parser<FrameClause> WindowFrame = Key("rows", "range").Then(unit => OneOf(
        "a frame",
        from start in After("between", FrameEnd) from end in After("and", FrameEnd) select new FrameClause(unit, start, end),
        FrameEnd.Select(start => new FrameClause(unit, start, null))));

    public static readonly Parser<WindowClause> Window = OneOf("a window", Identifier.Select(name => new WindowClause(name)), (
        from name in Identifier.Except(Key("partition", "order", "rows", "range", "groups")).OrNull()
        from partition in After("partition", After("by", Expression.Commas())).OrNull()
        from order in OrderBy.OrNull()
        from frame in WindowFrame.OrNull()
        select new WindowClause(name, partition, order, frame)).InParentheses());

    private static readonly Parser<Token?> NullTreatment = KeyBefore("nulls", "ignore", "respect").Before("nulls").OrNull();

    private static readonly Parser<Node> Ordinary =
        from at in Identifier.Before("(")
        from quantifier in Key("distinct", "all").OrNull()
        from arguments in Expression.Commas().OrNull()
        from early in NullTreatment
        from order in OrderBy.OrNull().Before(")")
        from within in KeyBefore("group", "within").Then(_ => After("group", OrderBy.InParentheses())).OrNull()
        from filter in KeyBefore("(", "filter").Then(_ => After("where", Expression).InParentheses()).OrNull()
        from late in NullTreatment
        from over in After("over", Window).OrNull()
        select new FunctionNode(at, arguments ?? [])
        {
            IsDistinct = quantifier?.Text == "distinct",
            IgnoresNulls = (early ?? late)?.Text == "ignore",
            OrderBy = order,
            WithinGroup = within,
            Filter = filter,
            Over = over,
        };

    private static readonly Parser<Node> Extract =
        from at in AnyName.Before("(")
        from part in OneOf("a date part", AnyName, Quoted)
        from time in After("from", Expression).Before(")")
        select new FunctionNode(at, OperandGrammar.TextOf(part), time) { Name = "date_part" };

    private static readonly Parser<Node> Position =
        from at in AnyName.Before("(")
        from first in Term
        from separator in Key("in", ",")
        from second in Expression.Before(")")
        select new FunctionNode(at, separator.Text == "in" ? [second, first] : [first, second]) { Name = "strpos" };

    private static readonly Parser<Node> Substring =
        from at in AnyName.Before("(")
        from text in Expression
        from start in Choose(next => next.Keyword == "for" ? Parse.Return(new LiteralNode(at, FieldValue.From(1L))) : Key("from", ",").Then(_ => Expression))
        from length in Key("for", ",").Then(_ => Expression).OrNull().Before(")")
        select new FunctionNode(at, length is null ? [text, start] : [text, start, length]) { Name = "substr" };

    private static readonly Parser<Node> Trim =
        from at in AnyName.Before("(")
        from side in Key("both", "leading", "trailing").OrNull()
        from first in Expression.Commas().OrNull()
        from text in After("from", Expression).OrNull().Before(")")
        select new FunctionNode(at, text is null ? first ?? [] : [text, .. first ?? []])
        {
            Name = side?.Text switch { "leading" => "ltrim", "trailing" => "rtrim", _ => "btrim" },
        };

    public static Parser<Node> At(Token name) => name.Text switch
    {
        "extract" => Extract,
        "position" => Position,
        "substring" or "substr" => Substring,
        "trim" => Trim,
        _ => Ordinary,
    };

    // Without the next word, these are aliases.
    private static Parser<Token> KeyBefore(string next, params string[] words) => Take(at => words.Contains(at.Keyword) && at.Next.Keyword == next, "");
}
