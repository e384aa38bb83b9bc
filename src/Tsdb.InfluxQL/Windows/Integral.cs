using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Time;

namespace Tsdb.InfluxQL.Windows;

/// <summary>The area under the points of each window that has some, by the trapezoidal rule. They arrive in ascending time.</summary>
/// <remarks>A gap is split at the end of its first window; the rest counts for the next point's.</remarks>
/// <param name="windows">The windows; null for one result at time 0.</param>
/// <param name="unitNs">The unit of time.</param>
/// <param name="neededCount">The number of leading windows that are needed.</param>
/// <param name="context">The statement's context.</param>
internal sealed class Integral(Windowing? windows, long unitNs, int neededCount, StatementContext context) : OrderedCall(neededCount, context)
{
    private bool _hasPoints;
    private Window _window;
    private long _timeNs;
    private double _value;
    private double _area;

    /// <summary>The distance of two times in nanoseconds, which may exceed a signed integer.</summary>
    public static double Span(long aNs, long bNs) => unchecked((ulong)(Math.Max(aNs, bNs) - Math.Min(aNs, bNs)));

    public override void Add(ReadOnlySpan<long> timesNs, in ColumnVector values)
    {
        for (int row = 0; row < timesNs.Length && !IsComplete; row++)
        {
            if (!values.IsNull(row))
            {
                Add(timesNs[row], values.NumberAt(row));
            }
        }
    }

    public override List<Point> Results(bool isDescending)
    {
        if (_hasPoints && !IsComplete && (windows is null || _timeNs != _window.StartNs))
        {
            Emit(new Point(_window.StartNs, FieldValue.From(_area)));
        }

        if (isDescending)
        {
            Points.Reverse();
        }

        return Points;
    }

    private void Add(long timeNs, double value)
    {
        if (!_hasPoints)
        {
            (_hasPoints, _timeNs, _value) = (true, timeNs, value);
            _window = windows?.Of(timeNs) ?? new Window(0, long.MaxValue);
        }

        if (windows is not null && timeNs >= _window.EndNs)
        {
            Advance(_window.EndNs, _value + ((value - _value) / Span(_timeNs, timeNs) * Span(_timeNs, _window.EndNs)));
            Emit(new Point(_window.StartNs, FieldValue.From(_area)));
            (_window, _area) = (windows.Of(timeNs), 0);
        }

        Advance(timeNs, value);
    }

    private void Advance(long timeNs, double value)
    {
        _area += 0.5 * (_value + value) * (Span(_timeNs, timeNs) / unitNs);
        (_timeNs, _value) = (timeNs, value);
    }
}
