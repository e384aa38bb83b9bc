using Tsdb.Model.Samples;
using Tsdb.Query.Functions.Windows;

namespace Tsdb.Query.Functions.Trends;

/// <summary><c>predict_linear</c>: the value of the least-squares line a given number of seconds after the step.</summary>
internal readonly struct PredictLinearKernel : ISlidingKernel<TrendSummary>
{
    /// <inheritdoc/>
    public static bool TryEvaluate(in SampleWindow window, out double result)
    {
        result = 0;
        if (window.Values.Length < 2)
        {
            return false;
        }

        (double slope, double intercept) = LinearRegression.Of(window, window.StepMs);
        result = (slope * window.Parameter) + intercept;
        return true;
    }

    /// <inheritdoc/>
    public static bool TryEvaluate(in SampleWindow window, TrendSummary summary, Sample reference, out double result)
    {
        result = 0;
        return window.Values.Length > 1
            && LinearRegression.TryOf(window, summary, reference, window.StepMs, out TrendLine line)
            && line.TryGetValue(window.Parameter, out result);
    }
}
