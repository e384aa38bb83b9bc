using Sprache;
using Tsdb.Query.Syntax.Lexing;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Syntax.Grammar;

/// <summary>The argument of an <c>@</c> modifier.</summary>
/// <param name="Point">The time that the selector is pinned to.</param>
/// <param name="Seconds">The literal timestamp; 0 for <c>start()</c> and <c>end()</c>.</param>
/// <param name="End">The index after its last code unit.</param>
internal readonly record struct AtArgument(AtPoint Point, double Seconds, int End)
{
    /// <summary>A number of seconds since the Unix epoch, <c>start()</c> or <c>end()</c>.</summary>
    public static readonly Parser<AtArgument> Rule = Signs.SignedValue.Select(number => new AtArgument(AtPoint.Timestamp, number.Value, number.End))
        .XOr(
            from name in Terminals.Token(TokenKind.Start, TokenKind.End)
            from open in Terminals.LeftParen
            from close in Terminals.RightParen
            select new AtArgument(name.Kind == TokenKind.Start ? AtPoint.Start : AtPoint.End, 0, close.End))
        .Within("@", "timestamp")
        .Named("timestamp");
}
