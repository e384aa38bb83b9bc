using Tsdb.Model.Rollups;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>Which of two values an extreme prefers. Implemented by empty structs.</summary>
internal interface IValueOrder
{
    /// <summary>The rollup column that holds the extreme value.</summary>
    static abstract RollupColumn Column { get; }

    /// <summary>The rollup column that holds the time of its last occurrence.</summary>
    static abstract RollupColumn TimeColumn { get; }

    /// <summary>The most preferred of some values; NaN only when all are, of equal zeros the first.</summary>
    static abstract double Best(ReadOnlySpan<double> values);

    /// <summary>The most preferred value of each window [first, end) over numbers of which none is NaN or -0; anything for an empty one.</summary>
    static abstract void BestOfEach(ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> results);

    /// <summary>The same for overlapping, non-decreasing windows. The scratch span must be as long as the input.</summary>
    static abstract void BestOfSliding(
        ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> scratch, Span<double> results);

    /// <summary>The preferred of two values. Branchless, because the outcome is unpredictable.</summary>
    static abstract double Best(double earlier, double later);

    /// <summary>Returns true if a value is preferred or equal to another; false if either is NaN.</summary>
    static abstract bool IsAsGood(double value, double other);
}
