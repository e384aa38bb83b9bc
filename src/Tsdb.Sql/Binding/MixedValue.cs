using Tsdb.Sql.Catalog;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>A value that has several types in the selected rows, as each reading of it. It exists only during binding: its use chooses a reading.</summary>
/// <param name="Field">The name of the column that it comes from.</param>
/// <param name="Own">The values of the column's type, usually the numbers.</param>
/// <param name="Text">All values as text; null if <paramref name="Own"/> lacks none.</param>
/// <param name="Truth">The values as a condition; null if there are no Booleans.</param>
internal sealed record MixedValue(string Field, Expr Own, Expr? Text, Expr? Truth) : Expr(Own.Type)
{
    /// <summary>True if the column had text before it had other values.</summary>
    public bool BeganAsText { get; init; }

    /// <summary>True for a minimum or maximum. It is that of the numbers, and has its other readings only beside a string or as a condition.</summary>
    public bool IsExtreme { get; init; }

    /// <summary>The reading with the type that the column began with, which no stray value changes.</summary>
    public Expr Original => BeganAsText ? this.AllValues() : Own;

    public override IReadOnlyList<Expr> Children => [.. ((Expr?[])[Own, Text, Truth]).OfType<Expr>()];

    /// <summary>Returns the value of a table's column. Where a name is a tag in some rows and a field in others, each row has its own.</summary>
    public static Expr Of(CatalogColumn named)
    {
        (ColumnRef column, ColumnRef? tag) = (named.Column, named.Tag);
        if (named is { HasOtherValues: false, HasBooleans: false } && (tag is null || column.Type == SqlType.Text))
        {
            return tag is null ? column : new Coalesce([column, tag]);
        }

        Expr all = MixedFields.All.Cast(column, SqlType.Text, isTry: false) ?? column.To(SqlType.Text);
        Expr? text = (tag, named.HasOtherValues) switch
        {
            (not null, _) => new Coalesce([all, tag]),
            (_, true) => all,
            _ => null,
        };
        Expr? truth = column.Type.Kind switch
        {
            SqlKind.Boolean => column,
            _ when !named.HasBooleans => null,
            _ => MixedFields.All.Cast(column, SqlType.Boolean, isTry: true) ?? column.To(SqlType.Boolean),
        };
        Expr own = column.Type.Kind switch
        {
            SqlKind.Text when truth is not null && !named.BeganAsText => truth, // Booleans with a stray word
            not SqlKind.Text when tag is not null => new Coalesce([column, tag.To(column.Type, isTry: true)]),
            _ => column,
        };
        return new MixedValue(named.Name, own, text, truth == column ? own : truth) { BeganAsText = named.BeganAsText };
    }

    /// <summary>Applies a function that returns one of its arguments, such as <c>lag</c>, to each reading of them.</summary>
    public static Expr Lift(Expr[] values, Func<Expr[], Expr> bind)
    {
        MixedValue[] mixed = [.. values.OfType<MixedValue>()];
        if (mixed is not [var first, ..])
        {
            return bind(values);
        }

        bool hasText = Array.Exists(values, value => value is MixedValue { Text: not null } || value.Type == SqlType.Text);
        bool isExtreme = Array.TrueForAll(values, value => value is MixedValue own ? own.IsExtreme : value.Type != SqlType.Text);
        bool hasTruth = Array.TrueForAll(values, value => value is MixedValue { Truth: not null } || value.Type == SqlType.Null);
        return new MixedValue(
            first.Field,
            bind(Array.ConvertAll(values, value => OwnBeside(value, first.Type))),
            hasText ? bind(Array.ConvertAll(values, TextOf)) : null,
            hasTruth ? bind(Array.ConvertAll(values, value => value.ReadAs(SqlType.Boolean))) : null)
        {
            BeganAsText = first.BeganAsText,
            IsExtreme = isExtreme,
        };

        Expr TextOf(Expr value) => (isExtreme ? value.ReadAs(SqlType.Text) : value.AllValues()).To(SqlType.Text);

        static Expr OwnBeside(Expr value, SqlType type) => value.Type == SqlType.Text && type != SqlType.Text ? Constant.Null(type) : value.OwnValues();
    }

    /// <summary>Like <see cref="Lift"/>, unless a plain argument gives the others its type, as in <c>coalesce(v, 0)</c>.</summary>
    /// <remarks>A string does not, or <c>max(coalesce(v, 'none'))</c> would compare numbers as text.</remarks>
    public static Expr Choose(Expr[] values, Func<Expr[], Expr> bind) =>
        Array.Find(values, value => value is not MixedValue && value.Type.Kind is not (SqlKind.Null or SqlKind.Text)) is { } plain
            ? bind(Array.ConvertAll(values, value => value.ReadAs(plain.Type)))
            : Lift(values, bind);

    /// <summary>Like <see cref="Choose"/>, for values of equal rank such as the sides of a union: a plain number hides no word of the others.</summary>
    public static Expr Unite(Expr[] values, Func<Expr[], Expr> bind) =>
        Array.Exists(values, value => value is not MixedValue && value.Type.IsNumber) ? Lift(values, bind) : Choose(values, bind);

    public static Expr AsExtreme(Expr value) => value is MixedValue mixed ? mixed with { IsExtreme = true } : value;

    public override Expr Map(Func<Expr, Expr> map) => new MixedValue(Field, map(Own), Text is null ? null : map(Text), Truth is null ? null : map(Truth))
    {
        BeganAsText = BeganAsText,
        IsExtreme = IsExtreme,
    };
}
