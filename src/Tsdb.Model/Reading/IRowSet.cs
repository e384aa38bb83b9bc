using Tsdb.Model.Time;

namespace Tsdb.Model.Reading;

/// <summary>A range of time, and the numbers of the pieces that have its rows. One without pieces must be read series by series.</summary>
internal readonly record struct RowPeriod(TimeRange Range, int FirstPiece, int PieceCount)
{
    public bool IsBySeries => PieceCount == 0;
}

/// <summary>The rows of a <see cref="RowQuery"/>, in pieces of a few thousand. Safe for concurrent use. Dispose it to release the blocks.</summary>
/// <remarks>Within a period, rows are sorted by tags and then by time, across its pieces. Each row is in one piece, with its latest values.</remarks>
internal interface IRowSet : IDisposable
{
    /// <summary>Ascending and disjoint. There are no rows between them.</summary>
    IReadOnlyList<RowPeriod> Periods { get; }

    /// <summary>Returns bounds of the times in a piece, and about how many rows it has, without reading it.</summary>
    (TimeRange Range, int RowCount) Describe(int piece);

    /// <summary>Opens a reader for one thread.</summary>
    IRowReader OpenReader();
}
