using Tsdb.Query.Syntax;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Sql.Syntax;

/// <summary>Splits a query into tokens, and checks its length and the nesting of its parentheses.</summary>
internal sealed class Lexer(string text, SyntaxLimits limits)
{
    private static readonly string[] LongSymbols =
        ["!~~*", "!~~", "~~*", "!~*", "<=>", "~~", "!~", "~*", "<=", ">=", "<>", "!=", "==", "=~", "=>", "->", "<<", ">>", "||", "::"];

    private int _start;
    private int _end;

    private ReadOnlySpan<char> Rest => text.AsSpan(_end);

    /// <summary>Returns the first token.</summary>
    public Token Read()
    {
        Token head = Make(TokenKind.Symbol, "");
        head.RequireWithin(text.Length, limits.MaxLength, "characters", nameof(limits.MaxLength));
        var open = new Stack<Token>();
        int count = 0;
        for (Token token = head; !token.AtEnd;)
        {
            token = token.Next = ReadToken();
            token.RequireWithin(++count, limits.MaxTokens, "tokens", nameof(limits.MaxLength));
            if (token.Keyword == "(")
            {
                open.Push(token);
                token.RequireWithin(open.Count, limits.MaxNesting, "levels of nesting", nameof(limits.MaxNesting));
            }
            else if (token.Keyword == ")" && open.TryPop(out Token? opening))
            {
                opening.Closing = token;
            }
        }

        return head.Next;
    }

    private static bool IsWordPart(char c) => char.IsLetterOrDigit(c) || c == '_';

    private Token ReadToken()
    {
        SkipSpace();
        switch (Rest)
        {
            case []:
                return Make(TokenKind.End, "");
            case ['\'', ..]:
                return ReadQuoted(TokenKind.String);
            case ['"' or '`', ..]:
                return ReadQuoted(TokenKind.QuotedName);
            case [>= '0' and <= '9', ..] or ['.', >= '0' and <= '9', ..]:
                return ReadNumber();
            case ['$', var next, ..] when IsWordPart(next):
                _end++;
                return Make(TokenKind.Parameter, Take(IsWordPart));
            case [var first, ..] when IsWordPart(first):
                // As in DataFusion, only ASCII letters are folded.
                return Make(TokenKind.Word, new string([.. Take(IsWordPart).Select(c => char.IsAscii(c) ? char.ToLowerInvariant(c) : c)]));
            default:
                _end += Array.Find(LongSymbols, symbol => Rest.StartsWith(symbol))?.Length ?? (char.IsSurrogatePair(text, _end) ? 2 : 1);
                return Make(TokenKind.Symbol, text[_start.._end]);
        }
    }

    private void SkipSpace()
    {
        do
        {
            _start = _end = text.Length - Rest.TrimStart().Length;
            if (Rest is ['-', '-', ..])
            {
                Take(c => c is not ('\n' or '\r'));
            }

            for (int depth = 0; depth > 0 || Rest is ['/', '*', ..];)
            {
                int change = Rest switch
                {
                    [] => throw Make(TokenKind.End, "").Error("the comment is not closed"),
                    ['/', '*', ..] => 1,
                    ['*', '/', ..] => -1,
                    _ => 0,
                };
                depth += change;
                _end += change == 0 ? 1 : 2;
            }
        }
        while (_end > _start);
    }

    private Token ReadQuoted(TokenKind kind)
    {
        char quote = text[_start];
        while (Rest.StartsWith(quote))
        {
            int closing = text.IndexOf(quote, ++_end);
            _end = closing >= 0 ? closing + 1 : throw Make(kind, "").Error("the quote is not closed");
        }

        Token token = Make(kind, text[(_start + 1)..(_end - 1)].Replace($"{quote}{quote}", $"{quote}", StringComparison.Ordinal));
        token.RequireUnicode(token.Text);
        return token;
    }

    private Token ReadNumber()
    {
        Take(c => char.IsAsciiDigit(c) || c == '.');
        if (Rest is ['e' or 'E', >= '0' and <= '9', ..] or ['e' or 'E', '+' or '-', >= '0' and <= '9', ..])
        {
            _end += 2;
            Take(char.IsAsciiDigit);
        }

        bool hasSuffix = Take(IsWordPart).Length > 0;
        Token number = Make(TokenKind.Number, text[_start.._end]);
        const string Advice = "a length of time is an INTERVAL, as in GROUP BY date_bin(INTERVAL '1 hour', time), "
            + "or in the tolerance of an ASOF JOIN: AND a.time - b.time <= INTERVAL '1 minute'";
        return hasSuffix ? throw number.Error($"{number} is not a number; {Advice}") : number;
    }

    private string Take(Func<char, bool> belongs)
    {
        int start = _end;
        while (_end < text.Length && belongs(text[_end]))
        {
            _end++;
        }

        return text[start.._end];
    }

    private Token Make(TokenKind kind, string value) => new(kind, value, text, new TextSpan(_start, _end));
}
