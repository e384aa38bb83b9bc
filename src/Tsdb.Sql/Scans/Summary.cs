using Tsdb.Sql.Expressions;

namespace Tsdb.Sql.Scans;

internal enum SummaryKind
{
    Count,
    Sum,
    Avg,
    Min,
    Max,
    First,
    Last,
}

/// <summary>An aggregate of one field.</summary>
/// <param name="Column">The result.</param>
/// <param name="Kind">The function.</param>
/// <param name="Field">The field; null to count rows.</param>
/// <param name="SelectsTime">True for the time of the selected value.</param>
internal sealed record Summary(ColumnRef Column, SummaryKind Kind, ColumnRef? Field, bool SelectsTime = false)
{
    public bool IsAtEnd => Kind is SummaryKind.First or SummaryKind.Last;

    public bool TakesStatistics => !IsAtEnd && !SelectsTime;

    public override string ToString() => $"{Kind.ToString().ToLowerInvariant()}({Field?.Name ?? "*"}){(SelectsTime ? ".time" : "")}";
}
