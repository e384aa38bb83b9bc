using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Windows;

/// <summary>The functions of a point and its predecessors in output order. They skip nulls.</summary>
internal static class Transformations
{
    /// <summary>Replaces the points by the results, of which there are never more.</summary>
    public static void Apply(CallStep step, List<Point> points)
    {
        Func<Point, FieldValue> next = step.Name switch
        {
            "cumulative_sum" => CumulativeSum(),
            "moving_average" => MovingAverage(step.Size),
            "elapsed" => OfPairs(skipsEqualTimes: false, (a, b) => FieldValue.From(unchecked(b.TimeNs - a.TimeNs) / step.Size)),
            "difference" or "non_negative_difference" => OfPairs(skipsEqualTimes: true, (a, b) => Difference(a.Value, b.Value)),
            _ => OfPairs(
                skipsEqualTimes: true, (a, b) => FieldValue.From(Difference(a.Value, b.Value).AsDouble() / (Integral.Span(a.TimeNs, b.TimeNs) / step.Size))),
        };
        bool omitsNegative = step.Name.StartsWith("non_negative", StringComparison.Ordinal);
        int count = 0;
        for (int i = 0; i < points.Count; i++)
        {
            if (!points[i].Value.IsNull && next(points[i]) is { IsNull: false } result && !(omitsNegative && result.AsDouble() < 0))
            {
                points[count++] = new Point(points[i].TimeNs, result);
            }
        }

        points.RemoveRange(count, points.Count - count);
    }

    // A decrease of an unsigned value is negative rather than wrapped around, so that the reset of a counter is recognized.
    private static FieldValue Difference(FieldValue from, FieldValue to) =>
        (from.Type, to.Type) is (FieldType.Unsigned64, FieldType.Unsigned64) && to.AsUInt64() < from.AsUInt64()
            ? FieldValue.From(long.CreateSaturating((Int128)to.AsUInt64() - from.AsUInt64()))
            : Operators.Apply(BinaryOperator.Subtract, to, from);

    private static Func<Point, FieldValue> CumulativeSum()
    {
        FieldValue sum = default;
        return point => sum = SumReducer.Plus(sum, point.Value);
    }

    private static Func<Point, FieldValue> MovingAverage(long length)
    {
        var window = new Queue<double>();
        double sum = 0;
        return point =>
        {
            sum -= window.Count == length ? window.Dequeue() : 0;
            window.Enqueue(point.Value.AsDouble());
            sum += point.Value.AsDouble();
            return window.Count == length ? FieldValue.From(sum / length) : default;
        };
    }

    private static Func<Point, FieldValue> OfPairs(bool skipsEqualTimes, Func<Point, Point, FieldValue> compute)
    {
        Point previous = default;
        return point =>
        {
            if (!previous.Value.IsNull && skipsEqualTimes && point.TimeNs == previous.TimeNs)
            {
                return default;
            }

            FieldValue result = previous.Value.IsNull ? default : compute(previous, point);
            previous = point;
            return result;
        };
    }
}
