using Tsdb.Sql.Evaluation;
using Tsdb.Sql.Rows;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Windows;

/// <summary>Finds the nth row of any range in constant time, optionally counting only the rows that have a value.</summary>
/// <remarks>
/// For the values (a, null, b, null), the rows with a value are (0, 2), and (0, 1, 1, 2, 2) of them precede each row and the end. So the rows from 1
/// to the end hold entries 1 up to 2 of that list, and the first with a value is row 2.
/// </remarks>
internal sealed class NthRowFinder
{
    private readonly int[] _rowsWithValues = [];
    private readonly int[]? _countsBefore; // null if every row counts

    public NthRowFinder(in ColumnVector values, int rowCount, bool ignoresNulls, BatchMemory memory)
    {
        if (ignoresNulls)
        {
            Span<int> rows = NonNull.List([values], memory.Reserve(ref _rowsWithValues, rowCount));
            _countsBefore = NonNull.CountBefore(rows, rowCount, memory);
        }
    }

    /// <summary>Finds the nth row, where 1 is the first and -1 the last. Returns false if the range has too few.</summary>
    public bool TryFind(RowRange range, long n, out int row)
    {
        RowRange counted = _countsBefore is null ? range : range.Within(_countsBefore);
        long position = n < 0 ? counted.End + n : counted.Start + n - 1;
        if (position < counted.Start || position >= counted.End)
        {
            row = 0;
            return false;
        }

        row = _countsBefore is null ? (int)position : _rowsWithValues[position];
        return true;
    }
}
