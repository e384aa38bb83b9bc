using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>Reads the values of a field that lack the type of its column, where a cast or a comparison asks for their type.</summary>
/// <param name="plain">The columns that stand for a key of their groups. Their other values are not available.</param>
internal sealed class MixedFields(IReadOnlySet<Expr> plain)
{
    public static MixedFields All { get; } = new(new HashSet<Expr>());

    /// <summary>Returns a cast of a mixed field that includes its values of the target type; null for any other cast.</summary>
    public Expr? Cast(Expr value, SqlType type, bool isTry)
    {
        IReadOnlyList<ColumnRef> variants = VariantsOf(value);
        if (variants.Count == 0)
        {
            return null;
        }

        if (type == SqlType.Text)
        {
            return new Coalesce([.. variants.Select(variant => variant.To(type))]);
        }

        if (type.IsNumber && value.Type.IsNumber)
        {
            return variants[0].To(type, isTry);
        }

        return variants.FirstOrDefault(variant => variant.Type == type) is { } own ? new Coalesce([variants[0].To(type, isTry: true), own]) : null;
    }

    /// <summary>Binds an operator. A mixed field among operands that are all strings, or all Booleans, is read as that type.</summary>
    /// <param name="operands">The operands.</param>
    /// <param name="bind">Binds the operator to operands.</param>
    /// <param name="comparesNumbers">True if the operator is null for null, and compares a number with a string as numbers.</param>
    public Expr Apply(Expr[] operands, Func<Expr[], Expr> bind, bool comparesNumbers)
    {
        int place = Array.FindIndex(operands, operand => VariantsOf(operand).Count > 0);
        if (place < 0)
        {
            return bind(operands);
        }

        Expr field = operands[place];
        Expr[] others = [.. operands.Where((other, i) => i != place && other.Type != SqlType.Null)];
        if (others.Select(other => other.Type).Distinct().ToArray() is not [var type] || type == field.Type
            || VariantsOf(field).FirstOrDefault(variant => variant.Type == type) is not { } own)
        {
            return bind(operands);
        }

        // In state = '1', the numbers are still compared as numbers, so that 1.0 matches.
        return comparesNumbers && field.Type.IsNumber && others.All(IsNumberText)
            ? new Coalesce([BindWith(VariantsOf(field)[0]), BindWith(own)])
            : BindWith(Cast(field, type, isTry: true)!);

        Expr BindWith(Expr replacement) => bind([.. operands[..place], replacement, .. operands[(place + 1)..]]);
    }

    private static bool IsNumberText(Expr value) =>
        value is Constant { Type.Kind: SqlKind.Text } && value.To(SqlType.Float64, isTry: true) is Constant { Value.IsNull: false };

    private IReadOnlyList<ColumnRef> VariantsOf(Expr value) => value is ColumnRef column && !plain.Contains(column) ? column.Variants : [];
}
