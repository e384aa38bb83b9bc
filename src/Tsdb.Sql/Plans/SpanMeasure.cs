using Tsdb.Sql.Expressions;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Plans;

/// <summary>What a span between two rows contributes to an aggregate.</summary>
internal enum SpanKind
{
    /// <summary>The earlier value times the nanoseconds.</summary>
    Held,

    /// <summary>The area under the line between both values.</summary>
    Linear,

    /// <summary>The difference, or the later value after a reset.</summary>
    Increase,
}

/// <summary>The spans between the consecutive rows of a tag set in which a value is not null.</summary>
/// <param name="Kind">What they contribute.</param>
/// <param name="Value">A float, or for an increase any number.</param>
/// <param name="LimitNs">The longest span, and how long the last value holds; null if the query states none.</param>
internal sealed record SpanMeasure(SpanKind Kind, Expr Value, long? LimitNs)
{
    /// <summary>What a row without a value is, as the number of a <c>PointKind</c>.</summary>
    public required Expr KindOfNull { get; init; }

    /// <summary>The fields that the value reads.</summary>
    public required IReadOnlyList<string> Fields { get; init; }

    /// <summary>The contribution of a piece.</summary>
    public ColumnRef Amount { get; } = new("amount", SqlType.Float64);

    /// <summary>The nanoseconds of a piece.</summary>
    public ColumnRef Length { get; } = new("length", SqlType.Float64);

    /// <summary>How long the last value of a tag set holds.</summary>
    public long HoldNs => LimitNs ?? WallClock.DayNs;

    /// <summary>The points on either side of a time that decide its span. A counter needs two, since the nearer one may be a low reading to skip.</summary>
    public int NeighborCount => Kind == SpanKind.Increase ? 2 : 1;
}
