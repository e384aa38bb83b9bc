using Tsdb.Sql.Evaluation;

namespace Tsdb.Sql.Rows;

/// <summary>Adjacent rows. The end is exclusive, and not before the start.</summary>
internal readonly record struct RowRange(int Start, int End)
{
    public int Count => End - Start;

    /// <summary>True if this range overlaps another, and neither of its ends is earlier.</summary>
    public bool Continues(RowRange previous) => Start >= previous.Start && Start < previous.End && End >= previous.End;

    /// <summary>Returns the same range within a selection of the rows, given the result of <see cref="NonNull.CountBefore"/>.</summary>
    public RowRange Within(int[] countsBefore) => new(countsBefore[Start], countsBefore[End]);
}
