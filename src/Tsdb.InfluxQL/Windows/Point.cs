using Tsdb.Model.Schema;
using Tsdb.Tables.Scanning;

namespace Tsdb.InfluxQL.Windows;

/// <summary>An input or result of a function.</summary>
/// <param name="TimeNs">The time.</param>
/// <param name="Value">The value.</param>
/// <param name="Series">The series of an input, or of the point that a selector has picked.</param>
internal readonly record struct Point(long TimeNs, FieldValue Value, SourceSeries? Series = null)
{
    public static int ByTime(Point a, Point b) => a.TimeNs != b.TimeNs ? a.TimeNs.CompareTo(b.TimeNs) : SourceSeries.Compare(a.Series!, b.Series!);
}
