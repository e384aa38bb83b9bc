using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using Tsdb.Model.Rollups;
using Tsdb.Query.Numerics;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>Prefers large values.</summary>
internal readonly struct Largest : IValueOrder
{
    /// <inheritdoc/>
    public static RollupColumn Column => RollupColumn.Max;

    /// <inheritdoc/>
    public static RollupColumn TimeColumn => RollupColumn.MaxAt;

    /// <inheritdoc/>
    public static double Best(ReadOnlySpan<double> values) => Extremes.Max(values);

    /// <inheritdoc/>
    public static void BestOfEach(ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> results) =>
        Extremes.MaxOfEach(numbers, first, end, results);

    /// <inheritdoc/>
    public static void BestOfSliding(
        ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> scratch, Span<double> results) =>
        Extremes.MaxOfSliding(numbers, first, end, scratch, results);

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static double Best(double earlier, double later)
    {
        Vector128<double> known = Vector128.CreateScalarUnsafe(earlier);
        Vector128<double> next = Vector128.CreateScalarUnsafe(later);
        return Vector128.ConditionalSelect(Vector128.GreaterThan(next, known) | ~Vector128.Equals(known, known), next, known).ToScalar();
    }

    /// <inheritdoc/>
    public static bool IsAsGood(double value, double other) => value >= other;
}
