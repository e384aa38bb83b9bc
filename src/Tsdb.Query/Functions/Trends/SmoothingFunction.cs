using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Trends;

/// <summary><c>double_exponential_smoothing</c> over overlapping windows, in a single pass.</summary>
/// <remarks>
/// The level and trend after a sample are a linear function of their previous values. Two averages over the same samples with different initial states
/// therefore differ by the initial difference times a power of a fixed matrix, so each window's average can be derived from one running average of the whole
/// series.
/// </remarks>
internal sealed class SmoothingFunction : RangeFunction
{
    private const double SmallestPart = 1.0 / (1 << 18); // a result below this fraction of its terms has lost significant digits

    private readonly WindowFunction<SmoothingKernel> _direct = new();
    private readonly SeriesScratch<(double Level, double Trend)> _averages = new(); // the running average after each sample
    private readonly SeriesScratch<(double Level, double Trend)> _weights = new();  // the effect of an initial difference on the level, by sample distance
    private int _weightCount;

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output)
    {
        double smoothing = parameters.First[0];
        double trendFactor = parameters.Second[0];
        bool areFactors = smoothing is > 0 and < 1 && trendFactor is > 0 and < 1;
        if (!series.HasOverlaps || !areFactors || parameters.First.ContainsAnyExcept(smoothing) || parameters.Second.ContainsAnyExcept(trendFactor))
        {
            _direct.Evaluate(series, windows, parameters, output);
            return;
        }

        SampleWindow samples = SampleWindow.Over(series.Samples);
        ReadOnlySpan<int> first = series.Bounds.First;
        ReadOnlySpan<int> end = series.Bounds.End;
        ReadOnlySpan<(double, double)> weights = WeightsOf(series, smoothing, trendFactor);
        var running = new RunningAverage(smoothing, trendFactor, samples.Values, _averages.Of(samples.Values.Length, series.Budget));
        for (int step = series.Bounds.Steps.First; step < series.Bounds.Steps.End; step++)
        {
            int last = end[step] - 1;
            if (first[step] >= last)
            {
                continue;
            }

            running.MoveTo(last);
            if (!TryEvaluate(running, first[step], last, weights[last - first[step]], out double result))
            {
                series.Visit(last - first[step]);
                SmoothingKernel.TryEvaluate(samples.At(first[step], end[step], step, windows, parameters), out result);
            }

            output.Set(step, result);
        }
    }

    private static bool TryEvaluate(in RunningAverage running, int first, int last, (double Level, double Trend) weight, out double result)
    {
        ReadOnlySpan<double> values = running.Values;
        result = values[last];
        if (running.LastBreak >= first || running.LastChange <= first)
        {
            return running.LastBreak < first; // a constant is its own average
        }

        (double level, double trend) = running.Averages[first];
        level = weight.Level * (values[first] - level);
        trend = weight.Trend * (values[first + 1] - values[first] - trend);
        double average = running.Averages[last].Level;
        result = average + level + trend;
        return Math.Abs(result) > (Math.Abs(average) + Math.Abs(level) + Math.Abs(trend)) * SmallestPart;
    }

    private ReadOnlySpan<(double Level, double Trend)> WeightsOf(RangeSeries series, double smoothing, double trendFactor)
    {
        Span<(double Level, double Trend)> weights = _weights.Of(series.Samples.Count, series.Budget);
        if (_weightCount < weights.Length)
        {
            (double level, double trend) = (1, 0);
            foreach (ref (double, double) weight in weights)
            {
                weight = (level, trend);
                double kept = (1 - smoothing) * level;
                (level, trend) = (kept - (trendFactor * smoothing * trend), kept + ((1 - (trendFactor * smoothing)) * trend));
            }

            _weightCount = weights.Length;
        }

        return weights;
    }
}
