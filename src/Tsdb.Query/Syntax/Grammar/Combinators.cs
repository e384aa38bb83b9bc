using System.Runtime.CompilerServices;
using Sprache;
using Tsdb.Query.Syntax.Lexing;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Syntax.Grammar;

/// <summary>Combinators that Sprache lacks, for a grammar in which the first token commits to an alternative.</summary>
internal static class Combinators
{
    /// <summary>Names a rule and optionally declares its FIRST set of tokens.</summary>
    /// <remarks>
    /// The FIRST set makes failure cheap, which matters because every modifier and operator is tried after each operand. Sprache's method of this name
    /// allocates even on success.
    /// </remarks>
    public static Parser<T> Named<T>(this Parser<T> parser, string name, params ReadOnlySpan<TokenKind> first)
    {
        string[] expectations = [name];
        bool[]? begins = first.Length == 0 ? null : Terminals.Table(first);
        return input =>
        {
            var cursor = (QueryInput)input;
            if (begins is not null && !begins[(int)cursor.Token.Kind])
            {
                cursor.Fail();
                return Result.Failure<T>(cursor, Terminals.Unexpected, expectations);
            }

            IResult<T> result = parser(input);
            return result.WasSuccessful || !result.Remainder.Equals(input)
                ? result
                : Result.Failure<T>(cursor, Terminals.Unexpected, expectations);
        };
    }

    /// <summary>Adds Prometheus-style context and expectations to the error when <paramref name="parser"/> fails.</summary>
    /// <param name="parser">The parser.</param>
    /// <param name="context">The construct being parsed, such as "label matching".</param>
    /// <param name="expected">The expected tokens: "identifier or \"}\"".</param>
    public static Parser<T> Within<T>(this Parser<T> parser, string context, string expected)
    {
        string explanation = $" in {context}, expected {expected}";
        return input =>
        {
            IResult<T> result = parser(input);
            if (!result.WasSuccessful)
                ((QueryInput)input).Explain(explanation);
            return result;
        };
    }

    /// <summary>Zero or more repetitions of <paramref name="parser"/>. Fails if a repetition matches only partially.</summary>
    /// <remarks>Sprache's XMany does the same but parses the failing one twice, which doubles with each level of nesting.</remarks>
    public static Parser<IReadOnlyList<T>> Repeated<T>(this Parser<T> parser) => input =>
    {
        List<T>? found = null;
        IInput rest = input;
        while (true)
        {
            IResult<T> result = parser(rest);
            if (result.WasSuccessful)
            {
                (found ??= []).Add(result.Value);
                rest = result.Remainder;
            }
            else if (result.Remainder.Equals(rest))
            {
                return Result.Success<IReadOnlyList<T>>(found ?? (IReadOnlyList<T>)[], rest);
            }
            else
            {
                return Result.Failure<IReadOnlyList<T>>(result.Remainder, result.Message, result.Expectations);
            }
        }
    };

    /// <summary>Commits to the first alternative that consumes the current token.</summary>
    /// <remarks>A chain of Sprache's XOr does the same with a stack frame for each alternative, and the nesting of queries multiplies them.</remarks>
    public static Parser<T> FirstOf<T>(params Parser<T>[] alternatives) => input =>
    {
        IResult<T>? last = null;
        foreach (Parser<T> alternative in alternatives)
        {
            last = alternative(input);
            if (last.WasSuccessful || !last.Remainder.Equals(input))
                return last;
        }

        return last!;
    };

    /// <summary>A forward reference to a possibly recursive rule.</summary>
    /// <remarks>
    /// Like Sprache's Ref, but without memoization, because nothing is parsed twice, and with a stack check: <see cref="SyntaxLimits.MaxNesting"/> bounds the
    /// stack needed, not the stack available.
    /// </remarks>
    public static Parser<T> Nested<T>(Func<Parser<T>> rule) => input =>
    {
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
            throw ((QueryInput)input).Token.Error("the query is nested too deeply for the available stack space");
        return rule()(input);
    };

    /// <summary>A separated list up to a closing token, with an optional trailing separator.</summary>
    /// <param name="item">One item.</param>
    /// <param name="separator">The separator.</param>
    /// <param name="end">The closing token.</param>
    /// <param name="context">The construct being parsed, for the error message.</param>
    /// <param name="afterItem">The tokens expected after an item, for the error message.</param>
    public static Parser<(IReadOnlyList<T> Items, TEnd End)> ListUntil<T, TSeparator, TEnd>(
        this Parser<T> item, Parser<TSeparator> separator, Parser<TEnd> end, string context, string afterItem)
    {
        Parser<bool> more = separator.Select(_ => true).XOr(Parse.Return(false));
        Parser<TEnd> endAfterItem = end.Within(context, afterItem);
        return input =>
        {
            var items = new List<T>();
            IResult<TEnd> closed = end(input);
            while (!closed.WasSuccessful)
            {
                IResult<T> next = item(closed.Remainder);
                if (!next.WasSuccessful)
                    return Result.Failure<(IReadOnlyList<T>, TEnd)>(next.Remainder, next.Message, next.Expectations);
                items.Add(next.Value);
                IResult<bool> separated = more(next.Remainder);
                closed = separated.Value ? end(separated.Remainder) : endAfterItem(separated.Remainder);
                if (!separated.Value && !closed.WasSuccessful)
                    return Result.Failure<(IReadOnlyList<T>, TEnd)>(closed.Remainder, closed.Message, closed.Expectations);
            }

            return Result.Success<(IReadOnlyList<T>, TEnd)>((items, closed.Value), closed.Remainder);
        };
    }

    /// <summary>Throws if <paramref name="findFault"/> reports an error for the parsed value.</summary>
    public static Parser<T> Checked<T>(this Parser<T> parser, Func<T, (TextSpan Span, string Reason)?> findFault) => input =>
    {
        IResult<T> result = parser(input);
        if (result.WasSuccessful && findFault(result.Value) is { } fault)
            throw new QuerySyntaxException(input.Source, fault.Span, fault.Reason);
        return result;
    };
}
