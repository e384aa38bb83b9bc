using System.Runtime.CompilerServices;
using Tsdb.Model.Schema;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Expressions;

/// <summary>A typed expression with explicit casts. Expressions are deterministic, and equal if their structure is.</summary>
internal abstract record Expr(SqlType Type)
{
    public virtual IReadOnlyList<Expr> Children => [];

    /// <summary>Returns a copy with each child replaced.</summary>
    public virtual Expr Map(Func<Expr, Expr> map) => this;

    /// <summary>Replaces the outermost subexpressions for which a function returns another.</summary>
    public Expr Replace(Func<Expr, Expr?> replacement)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        return replacement(this) ?? Map(child => child.Replace(replacement));
    }

    public IEnumerable<Expr> SelfAndDescendants()
    {
        var pending = new Stack<Expr>([this]);
        while (pending.TryPop(out Expr? next))
        {
            yield return next;
            foreach (Expr child in next.Children.Reverse())
            {
                pending.Push(child);
            }
        }
    }

    public IEnumerable<ColumnRef> Columns() => SelfAndDescendants().OfType<ColumnRef>().Distinct();

    /// <summary>Returns the conditions that must all be true for this one to be.</summary>
    public IReadOnlyList<Expr> Conjuncts() => this is Logical { IsAnd: true } all ? [.. all.Operands.SelectMany(operand => operand.Conjuncts())] : [this];

    /// <summary>The inverse of <see cref="Conjuncts"/>; null for no conditions.</summary>
    public static Expr? And(IEnumerable<Expr> conditions) => conditions.ToArray() switch
    {
        [] => null,
        [var only] => only,
        var all => new Logical(IsAnd: true, [.. all]),
    };
}

/// <summary>A column of a plan node. It equals only itself, so rewriting a plan renumbers nothing.</summary>
internal sealed record ColumnRef(string Name, SqlType Type, ColumnRole Role = ColumnRole.Computed) : Expr(Type)
{
    /// <summary>For a scan's field with several types: a further column of that scan for each type, this column's first.</summary>
    public IReadOnlyList<ColumnRef> Variants { get; init; } = [];

    /// <summary>True for one of the <see cref="Variants"/>. The query has chosen its type.</summary>
    public bool IsVariant { get; init; }

    /// <summary>True if a scan's column shows where its field has a staleness marker: it is 1 there, and elsewhere 0 or null.</summary>
    public bool IsStaleness { get; init; }

    public bool Equals(ColumnRef? other) => ReferenceEquals(this, other);

    public override int GetHashCode() => RuntimeHelpers.GetHashCode(this);

    public override string ToString() => Name;
}

internal sealed record Constant(FieldValue Value, SqlType Type) : Expr(Type)
{
    /// <summary>Set for an interval, whose value lacks the months.</summary>
    public SqlInterval? Interval { get; init; }

    /// <summary>True for the text of a parameter that the program passed as a time.</summary>
    public bool IsTimeText { get; init; }

    public static Constant Of(SqlInterval interval) => new(FieldValue.From(interval.FixedNs), SqlType.Duration) { Interval = interval };

    public static Constant Of(bool value) => Of(FieldValue.From(value));

    public static Constant Null(SqlType type) => new(default, type);

    public static Constant Of(FieldValue value) => new(value, SqlType.Of(value.Type));

    public override string ToString() => Value.Type switch { FieldType.None => "NULL", FieldType.Text => $"'{Value}'", _ => Value.ToString() };
}

internal enum Comparator
{
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
}

/// <summary>Compares values of one kind, or a signed with an unsigned integer. NaN equals itself and exceeds all other floats.</summary>
internal sealed record Compare(Comparator Operator, Expr Left, Expr Right) : Expr(SqlType.Boolean)
{
    public static readonly string[] Symbols = ["=", "!=", "<", "<=", ">", ">="];

    public override IReadOnlyList<Expr> Children => [Left, Right];

    public override Expr Map(Func<Expr, Expr> map) => new Compare(Operator, map(Left), map(Right));

    /// <summary>Returns the same condition with the sides exchanged.</summary>
    public Compare Mirror() => new(Operator switch { >= Comparator.Greater => Operator - 2, >= Comparator.Less => Operator + 2, _ => Operator }, Right, Left);

    public override string ToString() => $"{Left} {Symbols[(int)Operator]} {Right}";
}

internal sealed record Logical(bool IsAnd, ValueList<Expr> Operands) : Expr(SqlType.Boolean)
{
    public override IReadOnlyList<Expr> Children => Operands;

    public override Expr Map(Func<Expr, Expr> map) => new Logical(IsAnd, [.. Operands.Select(map)]);

    public override string ToString() => $"({string.Join(IsAnd ? " AND " : " OR ", Operands)})";
}

internal abstract record Unary(Expr Operand, SqlType Type) : Expr(Type)
{
    public override IReadOnlyList<Expr> Children => [Operand];

    public override Expr Map(Func<Expr, Expr> map) => this with { Operand = map(Operand) };
}

internal sealed record Not(Expr Operand) : Unary(Operand, SqlType.Boolean)
{
    public override string ToString() => $"NOT {Operand}";
}

internal sealed record IsNull(Expr Operand) : Unary(Operand, SqlType.Boolean)
{
    public override string ToString() => $"{Operand} IS NULL";
}

/// <summary>Tests for at least one constant of the operand's type. None is null.</summary>
internal sealed record InList(Expr Operand, ValueList<FieldValue> Values) : Unary(Operand, SqlType.Boolean)
{
    public override string ToString() => $"{Operand} IN ({Values})";
}

/// <summary><c>LIKE</c> or a regular expression, as the anchored pattern of a label matcher.</summary>
internal sealed record Matches(Expr Operand, string Pattern) : Unary(Operand, SqlType.Boolean)
{
    public override string ToString() => $"{Operand} ~ '{Pattern}'";
}

internal sealed record Cast(Expr Operand, SqlType Type, bool IsTry = false) : Unary(Operand, Type)
{
    public override string ToString() => $"CAST({Operand} AS {Type})";
}

/// <summary><c>date_bin</c>, its variants, and <c>date_trunc</c>.</summary>
internal sealed record TimeBin(Expr Operand, Bins Bins, bool FillsGaps = false) : Unary(Operand, Operand.Type)
{
    public override string ToString() => $"date_bin({(Bins.Months > 0 ? $"{Bins.Months} months" : $"{Bins.StepNs} ns")}, {Operand})";
}

/// <summary>The result of the first true condition. There is one more result than conditions, for <c>ELSE</c>.</summary>
internal sealed record Case(ValueList<Expr> Conditions, ValueList<Expr> Results) : Expr(Results[0].Type)
{
    public override IReadOnlyList<Expr> Children => [.. Conditions, .. Results];

    public override Expr Map(Func<Expr, Expr> map) => new Case([.. Conditions.Select(map)], [.. Results.Select(map)]);

    public override string ToString() => $"CASE {string.Concat(Conditions.Select((when, i) => $"WHEN {when} THEN {Results[i]} "))}ELSE {Results[^1]} END";
}

internal sealed record Coalesce(ValueList<Expr> Operands) : Expr(Operands[0].Type)
{
    public override IReadOnlyList<Expr> Children => Operands;

    public override Expr Map(Func<Expr, Expr> map) => new Coalesce([.. Operands.Select(map)]);

    public override string ToString() => $"coalesce({Operands})";
}
