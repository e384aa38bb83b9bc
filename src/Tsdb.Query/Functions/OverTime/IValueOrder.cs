using Tsdb.Model.Rollups;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>Which of two values an extreme prefers. Implemented by empty structs.</summary>
internal interface IValueOrder
{
    /// <summary>Where a rollup has the most preferred of its values.</summary>
    static abstract RollupColumn Column { get; }

    /// <summary>Where a rollup has the time of the last value that is as good.</summary>
    static abstract RollupColumn TimeColumn { get; }

    /// <summary>The most preferred of some values; NaN only when all are, of equal zeros the first.</summary>
    static abstract double Best(ReadOnlySpan<double> values);

    /// <summary>The most preferred value of each window [first, end) over numbers of which none is NaN or -0; anything for an empty one.</summary>
    static abstract void BestOfEach(ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> results);

    /// <summary>The same for windows that overlap and never move back; it writes over a scratch as long as the numbers.</summary>
    static abstract void BestOfSliding(
        ReadOnlySpan<double> numbers, ReadOnlySpan<int> first, ReadOnlySpan<int> end, Span<double> scratch, Span<double> results);

    /// <summary>The preferred of two values, as above. Which it is cannot be predicted, so there is no branch.</summary>
    static abstract double Best(double earlier, double later);

    /// <summary>Says whether a value is preferred to another or equals it; never when one is NaN.</summary>
    static abstract bool IsAsGood(double value, double other);
}
