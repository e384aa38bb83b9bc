using Tsdb.Model.Schema;
using Tsdb.Tables.Time;

namespace Tsdb.InfluxQL.Windows;

/// <summary>The area under the points, by the trapezoidal rule.</summary>
internal static class Integral
{
    /// <summary>Returns the area in each window that has points. A gap is split at the end of its first window; the rest counts for the next point's.</summary>
    /// <param name="points">At least one point, in ascending time.</param>
    /// <param name="windows">The windows; null for one result at time 0.</param>
    /// <param name="unitNs">The unit of time.</param>
    public static List<Point> Of(List<Point> points, Windowing? windows, long unitNs)
    {
        var results = new List<Point>();
        (long timeNs, double value, double area) = (points[0].TimeNs, points[0].Value.AsDouble(), 0);
        Window window = windows?.Of(timeNs) ?? new Window(0, long.MaxValue);
        foreach (Point point in points)
        {
            double next = point.Value.AsDouble();
            if (point.TimeNs >= window.EndNs)
            {
                Advance(window.EndNs, value + ((next - value) / Span(timeNs, point.TimeNs) * Span(timeNs, window.EndNs)));
                results.Add(new Point(window.StartNs, FieldValue.From(area)));
                (window, area) = (windows!.Of(point.TimeNs), 0);
            }

            Advance(point.TimeNs, next);
        }

        if (windows is null || timeNs != window.StartNs)
        {
            results.Add(new Point(window.StartNs, FieldValue.From(area)));
        }

        return results;

        void Advance(long toNs, double to)
        {
            area += 0.5 * (value + to) * (Span(timeNs, toNs) / unitNs);
            (timeNs, value) = (toNs, to);
        }
    }

    /// <summary>The distance of two times in nanoseconds, which may exceed a signed integer.</summary>
    public static double Span(long aNs, long bNs) => unchecked((ulong)(Math.Max(aNs, bNs) - Math.Min(aNs, bNs)));
}
