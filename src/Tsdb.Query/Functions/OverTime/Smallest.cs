using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using Tsdb.Model.Rollups;
using Tsdb.Query.Numerics;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>Prefers small values.</summary>
internal readonly struct Smallest : IValueOrder
{
    /// <inheritdoc/>
    public static RollupColumn Column => RollupColumn.Min;

    /// <inheritdoc/>
    public static RollupColumn TimeColumn => RollupColumn.MinAt;

    /// <inheritdoc/>
    public static double Best(ReadOnlySpan<double> values) => Extremes.Min(values);

    /// <inheritdoc/>
    public static void BestOfEach(ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> results) =>
        Extremes.MinOfEach(numbers, first, end, results);

    /// <inheritdoc/>
    public static void BestOfSliding(
        ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> scratch, Span<double> results) =>
        Extremes.MinOfSliding(numbers, first, end, scratch, results);

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static double Best(double earlier, double later)
    {
        Vector128<double> known = Vector128.CreateScalarUnsafe(earlier);
        Vector128<double> next = Vector128.CreateScalarUnsafe(later);
        return Vector128.ConditionalSelect(Vector128.LessThan(next, known) | ~Vector128.Equals(known, known), next, known).ToScalar();
    }

    /// <inheritdoc/>
    public static bool IsAsGood(double value, double other) => value <= other;
}
