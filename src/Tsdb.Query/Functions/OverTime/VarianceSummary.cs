using System.Runtime.CompilerServices;
using Tsdb.Model.Samples;
using Tsdb.Query.Functions.Windows;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>The deviations of consecutive values from a reference sample.</summary>
/// <param name="Differences">The sum of the differences.</param>
/// <param name="Squares">The sum of their squares.</param>
internal readonly record struct VarianceSummary(double Differences, double Squares) : IWindowSummary<VarianceSummary>
{
    // Welford's method has an error of 2^-53 of the mean, however small the deviation. Down to this fraction of the mean, the first 9 digits are unaffected.
    private const double SmallestDeviation = 1.0 / (1 << 20);

    // The variance is the mean square minus the squared mean. It falls below this fraction only if the reference is an outlier among thousands of samples.
    private const double SmallestPart = 1.0 / (1 << 10);

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static VarianceSummary Of(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values, Sample reference)
    {
        double differences = 0;
        double squares = 0;
        foreach (double value in values)
        {
            double difference = value - reference.Value;
            differences += difference;
            squares += difference * difference;
        }

        return new VarianceSummary(differences, squares);
    }

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static VarianceSummary Join(VarianceSummary earlier, VarianceSummary later) =>
        new(earlier.Differences + later.Differences, earlier.Squares + later.Squares);

    /// <summary>The population variance of <paramref name="count"/> values; false if rounding, here or in Prometheus, would affect its digits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryGetVariance(int count, double reference, out double variance)
    {
        double difference = Differences / count;
        double square = Squares / count;
        variance = square - (difference * difference);
        double smallest = (reference + difference) * SmallestDeviation;

        // If all differences are 0, the variance is 0. A NaN value or an infinite reference makes it NaN.
        return square == 0 || double.IsNaN(square)
            || (variance > smallest * smallest && variance > square * SmallestPart && double.IsFinite(square));
    }
}
