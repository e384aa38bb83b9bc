using Sprache;
using Tsdb.InfluxQL.Syntax.Lexing;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using static Tsdb.InfluxQL.Syntax.Grammar.Terminals;

namespace Tsdb.InfluxQL.Syntax.Grammar;

/// <summary>The grammar of expressions.</summary>
internal static class Expressions
{
    public static readonly Parser<Expression> Any = input => Chain((TokenInput)input, minPrecedence: 1);

    /// <summary>An expression without comparisons and logical operators outside of parentheses.</summary>
    public static readonly Parser<Expression> Arithmetic = input => Chain((TokenInput)input, BinaryOperator.Add.Precedence);

    private static readonly Parser<(VariableRole Role, FieldType Type)> Cast = Clause("::", AnyToken.Select(CastOf), default);

    private static readonly Parser<Expression> Reference =
        from segments in Identifier.SeparatedBy(".")
        from cast in Cast
        select new Variable(string.Join('.', segments), cast.Role, cast.Type);

    private static readonly Parser<Expression> Star =
        from first in AnyToken
        from cast in Cast
        select cast.Type == FieldType.None ? new Wildcard(cast.Role) : throw first.Error("a wildcard takes only ::field or ::tag");

    private static readonly Parser<IReadOnlyList<Expression>> Arguments =
        from open in Expect("(")
        from arguments in Peek.Then(next => next.Is(")") ? Parse.Return<IReadOnlyList<Expression>>([]) : Any.SeparatedBy(","))
        from close in Expect(")")
        select arguments;

    private static readonly Parser<Expression> Call =
        from name in AnyToken
        from arguments in Arguments
        select new FunctionCall(name.Text.ToLowerInvariant(), arguments);

    private static readonly Parser<Expression> BareDistinct = After("DISTINCT", Reference).Select(field => new FunctionCall("distinct", [field]));

    private static readonly Parser<Expression> Parenthesized =
        from inner in After("(", Any)
        from close in Expect(")")
        select inner;

    private static readonly Parser<Expression> Constant = AnyToken.Select(token => token.Value ?? throw token.Unexpected("a name, string, number or Boolean"));

    private static readonly Parser<Expression> Signed =
        from sign in AnyToken
        from operand in Peek.Then<Token, Expression>(next => next.Is("-") || next.Is("+") ? throw next.Unexpected("a name or number") : Operand)
        select sign.Is("+") ? operand : Negate(operand);

    private static IResult<Expression> Operand(IInput input)
    {
        var at = (TokenInput)input;
        Token token = at.Token;
        Parser<Expression> parser = token.Kind == TokenKind.Identifier || token.Is("DISTINCT")
            ? at.Next.Token.Is("(") ? Call : token.Is("DISTINCT") ? BareDistinct : Reference
            : token.Text switch { "(" => Parenthesized, "*" => Star, "-" or "+" => Signed, _ => Constant };
        return parser(input);
    }

    // Precedence climbing. All operators are left-associative.
    private static IResult<Expression> Chain(TokenInput input, int minPrecedence)
    {
        IResult<Expression> left = Operand(input);
        while ((TokenInput)left.Remainder is var at && OperatorOf(at.Token) is { } op && op.Precedence >= minPrecedence)
        {
            if (op is BinaryOperator.Or or BinaryOperator.And)
            {
                left = Logical(op, left.Value, at);
                continue;
            }

            if (at.Token.Is("IN"))
            {
                left = Membership.After(left.Value, at);
                continue;
            }

            at.CountOperator();
            IResult<Expression> right = op is BinaryOperator.Matches or BinaryOperator.NotMatches ? Regex(at.Next) : Chain(at.Next, op.Precedence + 1);
            left = Result.Success<Expression>(ForBothForms(new Binary(op, AsOperand(left.Value), AsOperand(right.Value))), right.Remainder);
        }

        return left;
    }

    // A field equals a single-precision parameter if it has either of its stored forms.
    private static Binary ForBothForms(Binary binary)
    {
        Binary? other = binary switch
        {
            { Operator.IsComparison: false } => null,
            { Left: Variable { IsTime: false }, Right: Literal { Widened: { } widened } } => binary with { Right = new Literal(widened) },
            { Right: Variable { IsTime: false }, Left: Literal { Widened: { } widened } } => binary with { Left = new Literal(widened) },
            _ => null,
        };
        bool includesEqual = binary.Operator is BinaryOperator.Equal or BinaryOperator.LessOrEqual or BinaryOperator.GreaterOrEqual;
        return other is null ? binary : new Binary(includesEqual ? BinaryOperator.Or : BinaryOperator.And, binary, other);
    }

    // Records store a duration as nanoseconds. In an expression of time, that integer means the same.
    private static Expression AsOperand(Expression operand) =>
        operand is DurationLiteral { IsParameter: true, Months: 0 } duration ? new Literal(FieldValue.From(duration.Nanoseconds)) : operand;

    private static IResult<Expression> Logical(BinaryOperator op, Expression first, TokenInput at)
    {
        var chain = new LogicalChain(op);
        chain.Add(first);
        while (OperatorOf(at.Token) == op)
        {
            at.CountOperator();
            IResult<Expression> operand = Chain(at.Next, op.Precedence + 1);
            at = (TokenInput)operand.Remainder;
            if (chain.Add(operand.Value))
            {
                at.UncountOperators(2); // the logical operator and the comparison
            }
        }

        return Result.Success(chain.Build(), at);
    }

    private static BinaryOperator? OperatorOf(Token token) => token.Kind != TokenKind.Fixed ? null : token.Text switch
    {
        "OR" => BinaryOperator.Or,
        "AND" => BinaryOperator.And,
        "=" or "IN" => BinaryOperator.Equal,
        "!=" or "<>" => BinaryOperator.NotEqual,
        "<" => BinaryOperator.Less,
        "<=" => BinaryOperator.LessOrEqual,
        ">" => BinaryOperator.Greater,
        ">=" => BinaryOperator.GreaterOrEqual,
        "=~" => BinaryOperator.Matches,
        "!~" => BinaryOperator.NotMatches,
        "+" => BinaryOperator.Add,
        "-" => BinaryOperator.Subtract,
        "|" => BinaryOperator.BitwiseOr,
        "^" => BinaryOperator.BitwiseXor,
        "*" => BinaryOperator.Multiply,
        "/" => BinaryOperator.Divide,
        "%" => BinaryOperator.Modulo,
        "&" => BinaryOperator.BitwiseAnd,
        _ => null,
    };

    private static (VariableRole, FieldType) CastOf(Token token) => token.Text.ToUpperInvariant() switch
    {
        "TAG" => (VariableRole.Tag, FieldType.None),
        "FIELD" => (VariableRole.Field, FieldType.None),
        "FLOAT" => (VariableRole.Field, FieldType.Float64),
        "INTEGER" => (VariableRole.Field, FieldType.Signed64),
        "UNSIGNED" => (VariableRole.Field, FieldType.Unsigned64),
        "STRING" => (VariableRole.Field, FieldType.Text),
        "BOOLEAN" => (VariableRole.Field, FieldType.Bool),
        _ => throw token.Unexpected("float, integer, unsigned, string, boolean, field or tag"),
    };

    private static Expression Negate(Expression operand) => operand switch
    {
        Literal { Value: { Type: FieldType.Signed64 } value } => new Literal(FieldValue.From(unchecked(-value.AsInt64()))),
        Literal { Value: { Type: FieldType.Unsigned64 } value } when value.AsUInt64() == 1UL << 63 => new Literal(FieldValue.From(long.MinValue)),
        Literal { Value: { IsNumber: true } value } => new Literal(FieldValue.From(-value.AsDouble())),
        DurationLiteral duration => duration with { Nanoseconds = -duration.Nanoseconds, Months = -duration.Months },
        _ => new Binary(BinaryOperator.Multiply, new Literal(FieldValue.From(-1L)), operand),
    };
}
