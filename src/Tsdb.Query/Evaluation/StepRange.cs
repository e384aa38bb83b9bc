namespace Tsdb.Query.Evaluation;

/// <summary>Consecutive steps of a grid. Work is limited to those of a series' lifetime, which may be a small part of the query's range.</summary>
/// <param name="First">The first step.</param>
/// <param name="End">The step after the last.</param>
internal readonly record struct StepRange(int First, int End)
{
    public int Count => End - First;

    /// <summary>Returns the shortest range that has these steps, and those of another range that is not empty.</summary>
    public StepRange Union(StepRange other) => Count == 0 ? other : new(Math.Min(First, other.First), Math.Max(End, other.End));

    /// <summary>Returns the items of these steps, given one item per step of the grid.</summary>
    public Span<T> Of<T>(Span<T> all) => all[First..End];

    /// <inheritdoc cref="Of{T}(Span{T})"/>
    public ReadOnlySpan<T> Of<T>(ReadOnlySpan<T> all) => all[First..End];
}
