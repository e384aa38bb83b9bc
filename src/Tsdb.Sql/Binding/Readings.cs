using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>Chooses the reading of a <see cref="MixedValue"/> that a use calls for. Any other value stays as it is.</summary>
internal static class Readings
{
    /// <summary>For an operation that means only the values of the column's type, such as a sum.</summary>
    public static Expr OwnValues(this Expr value) => value is MixedValue mixed ? mixed.Own : value;

    /// <summary>For an operation that means all values, such as a count. Only text can show both 840 and 'unavailable'.</summary>
    public static Expr AllValues(this Expr value) => value is MixedValue { Text: { } text, IsExtreme: false } ? text : value.OwnValues();

    /// <summary>For an operation that takes several types, such as <c>to_timestamp</c>.</summary>
    public static Expr OriginalValues(this Expr value) => value is MixedValue mixed ? mixed.Original : value;

    /// <summary>For a use beside a value of some type.</summary>
    public static Expr ReadAs(this Expr value, SqlType type) => value switch
    {
        MixedValue { Truth: { } truth } when type == SqlType.Boolean || (type.IsNumber && value.Type == SqlType.Text) => truth,
        MixedValue { Text: { } text } when type == SqlType.Text => text,
        _ => value.OwnValues(),
    };

    /// <summary>For grouping: derives each reading from the one that is shown, so that values which look the same are one group.</summary>
    /// <remarks>The last values of two sensors may both be 'unavailable', while their last numbers differ.</remarks>
    public static Expr AsKey(this Expr value)
    {
        if (value is not MixedValue mixed)
        {
            return value;
        }

        Expr own = mixed.AllValues().To(mixed.Type, isTry: true);
        return mixed with
        {
            Own = own,
            Text = mixed.Text is { } text ? mixed.AllValues().To(text.Type) : null,
            Truth = mixed.Truth is { } truth ? own.To(truth.Type, isTry: true) : null,
        };
    }

    /// <summary>Returns the keys that sort the numbers by their size, and the words after them in either direction.</summary>
    public static SortKey[] Expand(this SortKey key) => key.Value is MixedValue { Own: { Type.IsNumber: true } number, Text: { } text, IsExtreme: false }
        ?
        [
            new SortKey(new Logical(IsAnd: true, [new IsNull(number), new Not(new IsNull(text))]), IsDescending: false, NullsFirst: false),
            key with { Value = number },
            key with { Value = text },
        ]
        : [key with { Value = key.Value.AllValues() }];

    /// <summary>Returns a query's rows with one reading of each of its mixed columns.</summary>
    public static Relation WithReadings(this Relation query, Func<NamedValue, MixedValue, Expr> choose)
    {
        NamedValue[] fields =
            [.. query.Fields.Select(field => field with { Value = field.Value.Replace(part => part is MixedValue mixed ? choose(field, mixed) : null) })];
        IEnumerable<ColumnRef> columns = fields.SelectMany(field => field.Value.SelfAndDescendants().OfType<ColumnRef>());
        return fields.SequenceEqual(query.Fields)
            ? query
            : new Relation(new ProjectPlan(query.Plan, [.. columns.Select(column => new Projection(column, column))]), fields);
    }
}
