using Tsdb.Sql.Evaluation;
using Tsdb.Sql.Rows;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Windows;

/// <summary>Finds the nth row of any range in constant time, optionally counting only the rows that have a value.</summary>
/// <remarks>
/// Take the values (a, null, b, null), of which rows 0 and 2 are not null. One value precedes row 1, and two precede the end. So the range from row 1 to the
/// end has only the second value, which is in row 2.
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
