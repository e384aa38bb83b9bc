using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Scanning;

namespace Tsdb.Sql.Binding;

/// <summary>Reads the values of a field that lack the type of its column, where a cast or a comparison asks for their type.</summary>
/// <remarks>A row can have a value of each type, since a string does not overwrite a number. The column shows its own, so a cast prefers the others.</remarks>
/// <param name="plain">The columns that stand for a key of their groups. Their other values are not available.</param>
internal sealed class MixedFields(IReadOnlySet<Expr> plain)
{
    /// <summary>Comparisons are null for null, and compare a number with a string as numbers.</summary>
    public enum OperatorKind
    {
        Equality,
        Order,
        Other,
    }

    public static MixedFields All { get; } = new(new HashSet<Expr>());

    /// <summary>Returns a cast of a mixed field that includes its values of the target type; null for any other cast.</summary>
    public Expr? Cast(Expr value, SqlType type, bool isTry)
    {
        if (value is MixedValue)
        {
            Expr reading = type switch
            {
                { IsNumber: true } or { Kind: SqlKind.Boolean } => value.ReadAs(type),
                { Kind: SqlKind.Text } => value.AllValues(),
                _ => value.OriginalValues(),
            };
            return Cast(reading, type, isTry) ?? reading.To(type, isTry);
        }

        IReadOnlyList<ColumnRef> variants = VariantsOf(value);
        if (variants.Count == 0)
        {
            return null;
        }

        if (type == SqlType.Text)
        {
            return new Coalesce([.. variants.Reverse().OrderBy(variant => variant.Type != type).Select(variant => variant.To(type))]);
        }

        if (type.IsNumber && NumberOf(value) is { } number)
        {
            // The other numeric variants are the integers that the column rounds.
            Expr[] numbers = [.. variants.Reverse().Where(variant => variant.Type.IsNumber).Select(variant => variant.To(type, isTry))];
            return numbers.Length > 1 && type != number.Type
                ? NullIfOmitted(new Coalesce([.. numbers]), variants.Last(variant => variant.Type.IsNumber))
                : numbers[^1];
        }

        return variants.FirstOrDefault(variant => variant.Type == type) is { } own ? new Coalesce([own, variants[0].To(type, isTry: true)]) : null;
    }

    public Expr Equal(Expr[] sides) => Apply(sides, each => Coercions.Comparison(Comparator.Equal, each[0], each[1]), OperatorKind.Equality);

    /// <summary>Binds an operator. A mixed field among operands that are all strings, or all Booleans, is read as that type.</summary>
    /// <param name="operands">The operands.</param>
    /// <param name="bind">Binds the operator to operands.</param>
    /// <param name="kind">The kind of the operator.</param>
    public Expr Apply(Expr[] operands, Func<Expr[], Expr> bind, OperatorKind kind)
    {
        int place = Array.FindIndex(operands, operand => operand is MixedValue || VariantsOf(operand).Count > 0);
        if (place < 0)
        {
            return bind(operands);
        }

        Expr field = operands[place];
        Expr[] others = [.. operands.Where((other, i) => i != place && other.Type != SqlType.Null)];
        if (kind == OperatorKind.Order && !field.Type.IsNumber && NumberOf(field) is { } number && others.All(IsNumberText))
        {
            return BindWith(number); // a threshold as below, where the selected rows have only strings
        }

        if (kind == OperatorKind.Equality && Array.TrueForAll(operands, operand => operand is MixedValue { Text: not null, IsExtreme: false }))
        {
            return bind(Array.ConvertAll(operands, Readings.AllValues));
        }

        // Among numbers, true is stored as 1.
        if (field is MixedValue { Type.IsNumber: true, Truth: { } truth } mixed && others is [_, ..] && others.All(IsTruthText))
        {
            return mixed.Text is null ? BindWith(truth) : new Coalesce([BindWith(truth), BindWith(mixed.Text)]);
        }

        if (others.Where(other => other is not MixedValue).Select(other => other.Type).Distinct().ToArray() is not [{ IsNumber: false } type]
            || ReadAs(field, type) is not { } reading)
        {
            return BindWith(field);
        }

        return (kind, field.Type.IsNumber && others.All(IsNumberText)) switch
        {
            (OperatorKind.Order, true) => BindWith(field), // v > '100' is a threshold, which 'error' does not exceed
            (OperatorKind.Equality, true) => // state = '1' also matches 1.0, unless a string has replaced that
                new Coalesce([.. VariantsOf(field.OwnValues()).Where(variant => variant.Type == type).Select(BindWith), BindWith(field), BindWith(reading)]),
            _ => BindWith(reading),
        };

        Expr BindWith(Expr replacement) => bind([.. operands.Select((operand, i) => i == place ? replacement.OwnValues() : operand.ReadAs(replacement.Type))]);
    }

    private static Case NullIfOmitted(Expr cast, ColumnRef wide) => new(
        [new Compare(Comparator.Equal, wide, Constant.Of(FieldValue.From(ScanField.OmittedWide)))], [Constant.Null(cast.Type), cast]);

    private static bool IsTruthText(Expr value) => value is Constant { Type.Kind: SqlKind.Text } text && $"{text.Value}" is "true" or "false";

    private static bool IsNumberText(Expr value) =>
        value is Constant { Type.Kind: SqlKind.Text } && value.To(SqlType.Float64, isTry: true) is Constant { Value.IsNull: false };

    // Returns null if it has no values of that type besides those of its own.
    private Expr? ReadAs(Expr field, SqlType type)
    {
        Expr own = field.OwnValues();
        if (field.ReadAs(type) is var reading && reading != own)
        {
            return reading;
        }

        return type != own.Type && VariantsOf(own).Any(variant => variant.Type == type) ? Cast(own, type, isTry: true) : null;
    }

    private ColumnRef? NumberOf(Expr value) => VariantsOf(value.OwnValues()).FirstOrDefault(variant => variant.Type.IsNumber);

    private IReadOnlyList<ColumnRef> VariantsOf(Expr value) => value is ColumnRef column && !plain.Contains(column) ? column.Variants : [];
}
