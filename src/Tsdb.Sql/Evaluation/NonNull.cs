using Tsdb.Sql.Functions;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Evaluation;

/// <summary>Selects rows that have values.</summary>
internal static class NonNull
{
    /// <summary>Lists the rows in which no column is null, in a buffer with one element per row.</summary>
    public static Span<int> List(ReadOnlySpan<ColumnVector> columns, Span<int> rows) => Keep(columns, Kernels.Sequence(rows));

    /// <summary>Shortens a list of rows to those in which no column is null.</summary>
    public static Span<int> Keep(ReadOnlySpan<ColumnVector> columns, Span<int> rows)
    {
        foreach (ColumnVector column in columns)
        {
            if (column.MayHaveNulls)
            {
                int count = 0;
                foreach (int row in rows)
                {
                    rows[count] = row;
                    count += column.IsNull(row) ? 0 : 1;
                }

                rows = rows[..count];
            }
        }

        return rows;
    }

    /// <summary>Returns, for each row and for the end, how many of some ascending rows precede it.</summary>
    public static int[] CountBefore(ReadOnlySpan<int> listed, int rowCount, BatchMemory memory)
    {
        int[] counts = [];
        memory.Reserve(ref counts, rowCount + 1L);
        for (int row = 0, count = 0; row <= rowCount; row++)
        {
            counts[row] = count;
            count += count < listed.Length && listed[count] == row ? 1 : 0;
        }

        return counts;
    }
}
