using NodaTime;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Syntax.Tree;

internal sealed record SelectStatement(
    IReadOnlyList<SelectField> Fields,
    MeasurementSource? Target,
    IReadOnlyList<Source> Sources,
    Expression? Condition,
    IReadOnlyList<Expression> Dimensions,
    Fill Fill,
    Ordering? Order,
    Page Rows,
    Page Series,
    DateTimeZone? Zone) : Statement;

internal sealed record SelectField(Expression Value, string? Alias);

internal abstract record Source;

/// <summary>A measurement, or those that match a pattern. As a target, one with neither name nor pattern is <c>:MEASUREMENT</c>.</summary>
internal sealed record MeasurementSource(string? Database, string? Policy, string? Name, RegexLiteral? Pattern = null) : Source;

internal sealed record SubquerySource(SelectStatement Statement) : Source;

internal enum FillKind
{
    Null,
    None,
    Number,
    Previous,
    Linear,
}

internal readonly record struct Fill(FillKind Kind, FieldValue Number = default);

/// <summary>The <c>ORDER BY</c> clause. Without a column it orders by time.</summary>
internal sealed record Ordering(string? Column, bool IsDescending);

/// <summary>A limit, where 0 is none, and an offset.</summary>
internal readonly record struct Page(int Limit, int Offset)
{
    /// <summary>The number of leading items that the page needs.</summary>
    public int End => Limit == 0 ? int.MaxValue : (int)Math.Min(int.MaxValue, (long)Limit + Offset);

    public IEnumerable<T> Of<T>(IEnumerable<T> items) => items.Take(End).Skip(Offset);
}
