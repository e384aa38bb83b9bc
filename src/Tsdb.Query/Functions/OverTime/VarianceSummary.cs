using System.Runtime.CompilerServices;
using Tsdb.Model.Samples;
using Tsdb.Query.Functions.Windows;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>How far neighbouring values are from one of them.</summary>
/// <param name="Differences">The sum of the differences.</param>
/// <param name="Squares">The sum of their squares.</param>
internal readonly record struct VarianceSummary(double Differences, double Squares) : IWindowSummary<VarianceSummary>
{
    // Rounding costs Welford's method a 2^-53rd of the mean, however small the deviation. Down to this part of the mean nobody sees it within the
    // first nine digits.
    private const double SmallestDeviation = 1.0 / (1 << 20);

    // The variance is what the mean square has beyond the square of the mean. It is smaller only when the reference lies far away from thousands of
    // others.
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

    /// <summary>
    /// The population variance of <paramref name="count"/> values; false when rounding decides its digits, Prometheus' own or that of these sums.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryGetVariance(int count, double reference, out double variance)
    {
        double difference = Differences / count;
        double square = Squares / count;
        variance = square - (difference * difference);
        double smallest = (reference + difference) * SmallestDeviation;

        // Without any difference there is no variance, and with a NaN it is NaN, as it is with an infinite reference.
        return square == 0 || double.IsNaN(square)
            || (variance > smallest * smallest && variance > square * SmallestPart && double.IsFinite(square));
    }
}
