using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Functions;

/// <summary>Decides which casts are implicit.</summary>
internal static class Coercions
{
    /// <summary>Casts an expression; a constant at once. A timestamp stays the same instant in any zone.</summary>
    public static Expr To(this Expr value, SqlType type, bool isTry = false) => value switch
    {
        Constant { Interval.Months: not 0 } => throw new StatementException("an interval of months has no fixed length: it can only shift or bin a time"),
        _ when value.Type == type => value,
        _ when value.Type == SqlType.Null => Constant.Null(type),
        Constant { Value.Type: FieldType.Text } text when type == SqlType.Duration && IntervalText.Parse(text.Value.AsString()) is { } interval =>
            Constant.Of(interval),
        _ when !Casts.Exists(value.Type, type) => throw new StatementException($"cannot cast {value.Type} to {type}"),
        Constant { Value.IsNull: true } => Constant.Null(type),
        Constant constant => new Constant(Casts.Convert(constant.Value, value.Type, type, isTry), type),
        { Type.Kind: SqlKind.Timestamp } when type.Kind == SqlKind.Timestamp => TimeFunctions.InZone(value, type),
        _ => new Cast(value, type, isTry),
    };

    public static Expr AsCondition(this Expr value) => value.Type.Kind is SqlKind.Boolean or SqlKind.Null
        ? value.To(SqlType.Boolean)
        : throw new StatementException($"a condition must be Boolean, not {value.Type}");

    /// <summary>Returns the type that holds all values, or a fallback if all are NULL. A constant string takes the type of the others.</summary>
    public static SqlType Common(IReadOnlyList<Expr> values, SqlType fallback)
    {
        SqlType type = values.Where(value => value is not Constant { Type.Kind: SqlKind.Text }).Select(value => value.Type).Aggregate(SqlType.Null, Common);
        if (type != SqlType.Null)
        {
            return type;
        }

        return values.Any(value => value.Type == SqlType.Text) ? SqlType.Text : fallback;
    }

    public static ValueList<Expr> Unify(IReadOnlyList<Expr> values)
    {
        SqlType type = Common(values, SqlType.Null);
        return [.. values.Select(value => value.To(type))];
    }

    /// <summary>Like <see cref="Unify"/>, for the branches of <c>CASE</c> and <c>UNION</c>, where a number beside a string becomes one.</summary>
    public static ValueList<Expr> UnifyBranches(IReadOnlyList<Expr> values) =>
        values.Any(value => value.Type == SqlType.Text) && values.Any(value => value.Type.IsNumber)
            ? [.. values.Select(value => value.To(SqlType.Text))]
            : Unify(values);

    public static Compare Comparison(Comparator comparator, Expr left, Expr right)
    {
        if (left is Constant && (right is not Constant || (left.Type == SqlType.Text && IsTemporal(right))))
        {
            return Comparison(new Compare(comparator, left, right).Mirror().Operator, right, left);
        }

        // An open bound, such as the year 9999, is later than every time. Null still compares as null.
        if (IsTemporal(left) && right is Constant { Value.Type: FieldType.Text } text && TimeText.SideOfRange(text.Value.AsString()) is not 0 and int side)
        {
            return WithOpenBound(comparator, left, isEarliest: side < 0);
        }

        // A constant takes the other side's type where it can, so that a scan can use the condition.
        if (right is Constant { Value.IsNull: false })
        {
            right = (left.Type.Kind, right.Type.Kind) switch
            {
                (SqlKind.Timestamp, SqlKind.Timestamp) or (SqlKind.Int64 or SqlKind.Float64, SqlKind.Duration) => right.To(left.Type),
                (SqlKind.Int64 or SqlKind.UInt64, SqlKind.Int64 or SqlKind.UInt64 or SqlKind.Text)
                    when right.To(left.Type, isTry: true) is Constant { Value.IsNull: false } exact => exact,
                (SqlKind.Int64 or SqlKind.UInt64, SqlKind.Text) => right.To(SqlType.Float64),
                _ => right,
            };
        }

        bool needsNoCast = (left.Type.IsInteger && right.Type.IsInteger) || (left.Type.Kind, right.Type.Kind) is (SqlKind.Timestamp, SqlKind.Timestamp);
        ValueList<Expr> sides = needsNoCast ? [left, right] : Unify([left, right]);
        return new Compare(comparator, sides[0], sides[1].To(sides[1].Type));
    }

    /// <summary>Returns the type in which a function reads several times: a date or a string among them is in the zone of the others.</summary>
    public static SqlType CommonTime(IEnumerable<Expr> values) =>
        values.Select(value => value.Type).Where(type => type.Kind == SqlKind.Timestamp).Aggregate(SqlType.Timestamp, Common);

    private static Compare WithOpenBound(Comparator comparator, Expr time, bool isEarliest)
    {
        bool holds = comparator == Comparator.NotEqual || (comparator != Comparator.Equal && (comparator >= Comparator.Greater) == isEarliest);
        (Comparator always, Comparator never, long boundNs) = isEarliest
            ? (Comparator.GreaterOrEqual, Comparator.Less, long.MinValue)
            : (Comparator.LessOrEqual, Comparator.Greater, long.MaxValue);
        return new Compare(holds ? always : never, time, new Constant(FieldValue.From(boundNs), time.Type));
    }

    private static bool IsTemporal(Expr value) => value.Type.Kind is SqlKind.Timestamp or SqlKind.Date;

    private static SqlType Common(SqlType left, SqlType right) => (left.Kind, right.Kind) switch
    {
        _ when left == right => left,
        _ when left.Kind > right.Kind => Common(right, left),
        (SqlKind.Null, _) or (SqlKind.Int64 or SqlKind.UInt64, SqlKind.Float64) or (SqlKind.Text, SqlKind.Timestamp or SqlKind.Date) => right,
        (SqlKind.Int64, SqlKind.UInt64) or (SqlKind.Timestamp, SqlKind.Date) => left,
        (SqlKind.Timestamp, SqlKind.Timestamp) => left.NamedZone is null && right.Zone is not null ? right : left,
        _ => throw new StatementException($"cannot compare or combine {left} with {right}: add a cast"),
    };
}
