using Tsdb.Model.Time;

namespace Tsdb.Sql.Spans;

/// <summary>The time that <c>WHERE</c> selects.</summary>
/// <remarks><c>time &lt; '12:00'</c> and <c>time &lt;= '12:00'</c> select other rows, but both cut spans at 12:00. No bin gets a piece of 1 ns.</remarks>
/// <param name="Rows">The times of the selected rows.</param>
/// <param name="FromNs">Where spans begin to count.</param>
/// <param name="EndNs">Where they stop counting.</param>
internal readonly record struct SpanRange(TimeRange Rows, long FromNs, long EndNs)
{
    public static SpanRange All => new(TimeRange.All, long.MinValue, long.MaxValue);

    public static SpanRange None => new(TimeRange.None, long.MaxValue, long.MinValue);

    /// <summary>Returns the range from a time on.</summary>
    public static SpanRange From(long timeNs, bool hasItsRow) =>
        new(new TimeRange(Timestamps.AddSaturating(timeNs, hasItsRow ? 0 : 1), long.MaxValue), timeNs, long.MaxValue);

    /// <summary>Returns the range up to a time.</summary>
    public static SpanRange UpTo(long timeNs, bool hasItsRow) =>
        new(new TimeRange(long.MinValue, Timestamps.AddSaturating(timeNs, hasItsRow ? 0 : -1)), long.MinValue, timeNs);

    public SpanRange Intersect(SpanRange other) => new(Rows.Intersect(other.Rows), Math.Max(FromNs, other.FromNs), Math.Min(EndNs, other.EndNs));
}
