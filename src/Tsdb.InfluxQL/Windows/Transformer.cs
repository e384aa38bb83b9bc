using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;

namespace Tsdb.InfluxQL.Windows;

/// <summary>The functions of a point and its predecessors in output order. They skip nulls.</summary>
/// <param name="steps">The functions, innermost first.</param>
/// <param name="charge">Charges the bytes of a moving window.</param>
internal sealed class Transformer(IReadOnlyList<CallStep> steps, Action<long> charge)
{
    private readonly (Func<Point, FieldValue> Next, bool OmitsNegative)[] _steps =
        [.. steps.Select(step => (Create(step, charge), step.Name.StartsWith("non_negative", StringComparison.Ordinal)))];

    /// <summary>Returns the result for the next row, if it has one. Only <c>elapsed</c> takes strings, and ignores them.</summary>
    public Point? Next(long timeNs, in ColumnVector values, int row) =>
        Next(new Point(timeNs, values.TypeAt(row) == FieldType.Text ? FieldValue.From("") : values[row]));

    /// <summary>Replaces the points by the results, of which there are never more.</summary>
    public void Apply(List<Point> points)
    {
        int count = 0;
        for (int i = 0; i < points.Count; i++)
        {
            if (Next(points[i]) is { } result)
            {
                points[count++] = result;
            }
        }

        points.RemoveRange(count, points.Count - count);
    }

    private Point? Next(Point point)
    {
        foreach ((Func<Point, FieldValue> next, bool omitsNegative) in _steps)
        {
            if (point.Value.IsNull || next(point) is not { IsNull: false } result || (omitsNegative && result.AsDouble() < 0))
            {
                return null;
            }

            point = new Point(point.TimeNs, result);
        }

        return point;
    }

    private static Func<Point, FieldValue> Create(CallStep step, Action<long> charge) => step.Name switch
    {
        "cumulative_sum" => CumulativeSum(),
        "moving_average" => MovingAverage(step.Size, charge),
        "elapsed" => OfPairs(skipsEqualTimes: false, (a, b) => FieldValue.From(unchecked(b.TimeNs - a.TimeNs) / step.Size)),
        "difference" or "non_negative_difference" => OfPairs(skipsEqualTimes: true, (a, b) => Difference(a.Value, b.Value)),
        _ => OfPairs(
            skipsEqualTimes: true, (a, b) => FieldValue.From(Difference(a.Value, b.Value).AsDouble() / (Integral.Span(a.TimeNs, b.TimeNs) / step.Size))),
    };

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

    private static Func<Point, FieldValue> MovingAverage(long length, Action<long> charge)
    {
        var window = new Queue<double>();
        double sum = 0;
        return point =>
        {
            sum -= window.Count == length ? window.Dequeue() : 0;
            if (window.Count == window.Capacity)
            {
                charge((long)sizeof(double) * window.Count); // it doubles
            }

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
