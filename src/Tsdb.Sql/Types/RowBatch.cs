using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Types;

/// <summary>Rows in columns, valid until the next batch is taken from the same operator.</summary>
/// <param name="Count">The number of rows; at least 1.</param>
/// <param name="Columns">The columns, each with all rows, even if it is constant. There may be none.</param>
/// <param name="Constants">A bit for each of the first 64 columns that is known to have the same value in all rows.</param>
internal readonly record struct RowBatch(int Count, ColumnVector[] Columns, ulong Constants = 0)
{
    public static ulong BitOf(int column) => column < 64 ? 1UL << column : 0;

    public bool IsConstant(int column) => (Constants & BitOf(column)) != 0;

    /// <summary>Returns some of the columns.</summary>
    public RowBatch Select(int[] positions)
    {
        var columns = new ColumnVector[positions.Length];
        ulong constants = 0;
        for (int i = 0; i < columns.Length; i++)
        {
            columns[i] = Columns[positions[i]];
            constants |= IsConstant(positions[i]) ? BitOf(i) : 0;
        }

        return new RowBatch(Count, columns, constants);
    }

    public RowBatch Slice(int start, int count) =>
        count == Count ? this : new(count, Array.ConvertAll(Columns, column => column.Slice(start, count)), Constants);
}
