using Tsdb.Model.Rollups;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>The ordering that defines a minimum or maximum. Implemented by empty structs.</summary>
internal interface IValueOrder
{
    /// <summary>The rollup column that holds the extreme value.</summary>
    static abstract RollupColumn Column { get; }

    /// <summary>The rollup column that holds the time of its last occurrence.</summary>
    static abstract RollupColumn TimeColumn { get; }

    /// <summary>The extreme value. NaN only if all values are NaN; the first zero wins a tie between -0 and 0.</summary>
    static abstract double Best(ReadOnlySpan<double> values);

    /// <summary>The extreme of each window [first, end). The input must not contain NaN or -0. The result for an empty window is undefined.</summary>
    static abstract void BestOfEach(ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> results);

    /// <summary>The same for overlapping, non-decreasing windows. The scratch span must be as long as the input.</summary>
    static abstract void BestOfSliding(
        ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> scratch, Span<double> results);

    /// <summary>The preferred of two values. Branchless, because the outcome is unpredictable.</summary>
    static abstract double Best(double earlier, double later);

    /// <summary>Returns true if a value is preferred or equal to another; false if either is NaN.</summary>
    static abstract bool IsAsGood(double value, double other);
}
