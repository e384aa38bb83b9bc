namespace Tsdb.Query.Functions.Trends;

/// <summary>A running double exponential smoothing of a whole series, using the recurrence of <see cref="SmoothingKernel"/>.</summary>
/// <param name="smoothing">The smoothing factor.</param>
/// <param name="trendFactor">The trend factor.</param>
/// <param name="values">The series' values.</param>
/// <param name="averages">Receives the level and trend after each value. Must be as long as the values.</param>
internal ref struct RunningAverage(double smoothing, double trendFactor, ReadOnlySpan<double> values, Span<(double Level, double Trend)> averages)
{
    private const double LargestAverage = 1e290; // below this, no order of addition overflows

    private readonly Span<(double Level, double Trend)> _averages = averages;
    private int _next;
    private double _level;
    private double _trend;

    /// <summary>The series' values.</summary>
    public ReadOnlySpan<double> Values { get; } = values;

    /// <summary>Level and trend after each sample so far.</summary>
    public readonly ReadOnlySpan<(double Level, double Trend)> Averages => _averages;

    /// <summary>The last sample so far whose value differs from the one before it.</summary>
    public int LastChange { get; private set; }

    /// <summary>The last sample at which the average was reset because it or the value was NaN or (nearly) infinite; -1 if none.</summary>
    public int LastBreak { get; private set; } = -1;

    /// <summary>Advances to a sample.</summary>
    public void MoveTo(int last)
    {
        double kept = 1 - smoothing;
        double pull = smoothing * trendFactor;
        for (; _next <= last; _next++)
        {
            double value = Values[_next];
            (_level, _trend) = (
                (smoothing * value) + (kept * _level) + (kept * _trend),
                (pull * value) - (pull * _level) + ((1 - pull) * _trend));
            if (!(Math.Abs(value) + Math.Abs(_level) + Math.Abs(_trend) < LargestAverage))
            {
                (_level, _trend, LastBreak) = (0, 0, _next);
            }

            if (_next > 0 && value != Values[_next - 1])
            {
                LastChange = _next;
            }

            _averages[_next] = (_level, _trend);
        }
    }
}
