using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Tables.Time;

namespace Tsdb.InfluxQL.Syntax.Tree;

/// <summary>An expression. Expressions of the same structure are equal.</summary>
internal abstract record Expression
{
    /// <summary>This expression and all that it contains, parents first.</summary>
    public IEnumerable<Expression> Walk()
    {
        var pending = new Stack<Expression>([this]);
        while (pending.TryPop(out Expression? next))
        {
            yield return next;
            if (next is Binary binary)
            {
                pending.Push(binary.Right);
                pending.Push(binary.Left);
            }
            else if (next is FunctionCall call)
            {
                for (int i = call.Arguments.Count - 1; i >= 0; i--)
                {
                    pending.Push(call.Arguments[i]);
                }
            }
        }
    }
}

internal enum VariableRole
{
    Any,
    Field,
    Tag,
}

/// <summary>A field or tag. Role and type are those of the cast until analysis resolves them; a missing field then has no type.</summary>
internal sealed record Variable(string Name, VariableRole Role = VariableRole.Any, FieldType Type = FieldType.None) : Expression
{
    public bool IsTime => Name.Equals("time", StringComparison.OrdinalIgnoreCase);

    /// <summary>True if the type is one of several that the field has, and not a cast. A value that does not fit it is not converted.</summary>
    public bool IsInferred { get; init; }
}

internal sealed record Literal(FieldValue Value) : Expression
{
    /// <summary>A second stored form of a parameter; see <see cref="BoundScalar.WidenedName"/>.</summary>
    public FieldValue? Widened { get; init; }
}

/// <summary>A fixed length, or a number of calendar months.</summary>
internal sealed record DurationLiteral(long Nanoseconds, int Months = 0) : Expression
{
    public WindowLength Length => new(Nanoseconds, Months);

    public bool IsParameter { get; init; }
}

/// <summary>A regular expression, with an anchored pattern that matches the same strings.</summary>
internal sealed record RegexLiteral(RegexPattern Pattern) : Expression
{
    public bool IsMatch(string text) => Pattern.IsMatch(System.Text.Encoding.UTF8.GetBytes(text));
}

internal sealed record Wildcard(VariableRole Role) : Expression;

internal sealed record Binary(BinaryOperator Operator, Expression Left, Expression Right) : Expression;

/// <summary>A call. The name is in lower case.</summary>
internal sealed record FunctionCall(string Name, IReadOnlyList<Expression> Arguments) : Expression
{
    public bool Equals(FunctionCall? other) => other is not null && Name == other.Name && Arguments.SequenceEqual(other.Arguments);

    public override int GetHashCode() => Arguments.Aggregate(Name.GetHashCode(StringComparison.Ordinal), HashCode.Combine);
}
